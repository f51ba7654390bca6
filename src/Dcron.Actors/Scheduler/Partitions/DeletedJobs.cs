namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// A partition's deleted jobs that can be restored. It keeps the latest for each name and label set, so that one team's
/// deletion does not replace another's. They are stored apart from live jobs, derived from events, and included in
/// snapshots. Over the size limit, the oldest entries of the label that uses the most space are dropped.
/// </summary>
/// <param name="retention">The retention period. It also applies to jobs deleted under a previous setting.</param>
internal sealed class DeletedJobs(TimeSpan retention)
{
    public const int MaxBytes = 16 * 1024 * 1024;

    private const int EvictionHeadroom = MaxBytes / 20;

    // All entries of a name must fit in one message.
    private const int MaxPredecessors = 8;
    private const int MaxPredecessorBytes = 512 * 1024;

    // Latest first.
    private readonly SortedDictionary<JobId, List<DeletedJob>> jobs = [];
    private readonly SortedSet<(DateTimeOffset At, JobId Name)> oldest = [];
    private int bytes;

    /// <param name="before">The job before the event. Null if it did not exist.</param>
    public void Apply(JobState? before, JobEvent e)
    {
        // Ephemeral jobs delete themselves after running, so they are not kept.
        if (e is JobEvent.Deleted && before is { Deleted: false, Definition.Ephemeral: false })
            Add(DeletedJob.FromState(before, e.At));
        else if (e is JobEvent.Put { Restored: true } put)
            Remove(e.Job, one =>
                one.ReadLabels().SetEquals(put.Definition.Labels.Select(label => new JobLabel(label.Key, label.Value)))
            );
    }

    public void Add(DeletedJob job)
    {
        Remove(job.Name, one => one.At == job.At || one.ReadLabels().SetEquals(job.ReadLabels()));
        if (!jobs.TryGetValue(job.Name, out var entries))
            jobs[job.Name] = entries = [];
        entries.Insert(entries.Count(one => one.At > job.At), job with { KeptFor = retention });
        oldest.Add((job.At, job.Name));
        bytes += job.Bytes;
        // Evict the second-newest entry, so that repeated deletions cannot push out the entry of the name's previous
        // owner.
        while (entries.Count > MaxPredecessors + 1 || entries.Skip(1).Sum(one => one.Bytes) > MaxPredecessorBytes)
            Remove((entries[1].At, job.Name));
        while (job.At - oldest.Min.At > retention)
            Remove(oldest.Min);
        if (bytes > MaxBytes)
            MakeRoom();
    }

    public DeletedJob? Find(JobId job, DateTimeOffset now) =>
        jobs.TryGetValue(job, out var entries) ? Combine(entries, now) : null;

    /// <summary>Returns a page sorted by name, with only the last definition of each job.</summary>
    public (ImmutableArray<DeletedJob> Jobs, bool More) ListAfter(JobId? after, int limit, DateTimeOffset now)
    {
        var page = ImmutableArray.CreateBuilder<DeletedJob>();
        foreach (var (name, entries) in jobs)
        {
            if (limit == 0)
                break;
            if (
                (after is { } last && name <= last)
                || Combine(entries.Select(one => one with { Definitions = one.Definitions[..1] }), now) is not { } job
            )
                continue;
            if (page.Count == limit)
                return (page.DrainToImmutable(), true);
            page.Add(job);
        }

        return (page.DrainToImmutable(), false);
    }

    /// <summary>
    /// One entry per deletion, oldest first, so that a release that keeps one per name ends up with the latest.
    /// </summary>
    public ImmutableArray<DeletedJob> Snapshot(DateTimeOffset now) =>
        [.. oldest.Select(key => jobs[key.Name].First(one => one.At == key.At)).Where(job => !IsExpired(job, now))];

    // Frees extra space, because each call has to read the labels of every entry.
    private void MakeRoom()
    {
        var entries = oldest
            .Select(key => jobs[key.Name].First(one => one.At == key.At))
            .Select(job => (Job: job, Labels: job.ReadLabels()))
            .ToList();
        foreach (
            var (job, _) in LargestShare(entries).Concat(entries).TakeWhile(_ => bytes > MaxBytes - EvictionHeadroom)
        )
            Remove((job.At, job.Name));
    }

    // Narrows the entries repeatedly while one label (or the unlabelled group) uses more than half of their space.
    // Labels identify teams.
    private static List<(DeletedJob Job, HashSet<JobLabel> Labels)> LargestShare(
        List<(DeletedJob Job, HashSet<JobLabel> Labels)> entries
    )
    {
        var total = entries.Sum(entry => entry.Job.Bytes);
        var shares = entries
            .SelectMany(entry => entry.Labels.DefaultIfEmpty(), (entry, label) => (entry, label))
            .GroupBy(one => one.label, one => one.entry);
        var largest = shares
            .Where(share => share.Count() < entries.Count)
            .MaxBy(share => share.Sum(entry => entry.Job.Bytes))
            ?.ToList();
        return largest?.Sum(entry => entry.Job.Bytes) > Math.Max(total / 2, EvictionHeadroom)
            ? LargestShare(largest)
            : entries;
    }

    private DeletedJob? Combine(IEnumerable<DeletedJob> entries, DateTimeOffset now) =>
        entries.Where(one => !IsExpired(one, now)).ToImmutableArray() is [var latest, .. var earlier]
            ? latest with
            {
                Predecessors = earlier,
            }
            : null;

    private bool IsExpired(DeletedJob job, DateTimeOffset now) => now - job.At > retention;

    private void Remove((DateTimeOffset At, JobId Name) key) => Remove(key.Name, one => one.At == key.At);

    private void Remove(JobId name, Predicate<DeletedJob> which)
    {
        if (!jobs.TryGetValue(name, out var entries))
            return;
        foreach (var removed in entries.FindAll(which))
        {
            entries.Remove(removed);
            oldest.Remove((removed.At, name));
            bytes -= removed.Bytes;
        }

        if (entries.Count == 0)
            jobs.Remove(name);
    }
}

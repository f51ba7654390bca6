namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// A partition's deleted jobs that can be restored. It keeps the latest for each name and label set, so that one team's
/// deletion does not replace another's. They are stored apart from live jobs, derived from events, and included in
/// snapshots. Over the size limit, the oldest entries of the label that uses the most space are dropped.
/// </summary>
/// <param name="retention">The retention period. It also applies to jobs deleted under a previous setting.</param>
internal sealed class DeletedJobs(TimeSpan retention)
{
    public const int MaxTotalBytes = 16 * 1024 * 1024;

    private const int EvictionHeadroomBytes = MaxTotalBytes / 20;

    // All entries of a name must fit in one message.
    private const int MaxEarlierDeletionsPerName = 8;
    private const int MaxEarlierDeletionBytesPerName = 512 * 1024;

    // Latest first.
    private readonly SortedDictionary<JobId, List<DeletedJob>> deletionsByName = [];
    private readonly SortedSet<(DateTimeOffset At, JobId Name)> deletionsByTime = [];
    private int totalBytes;

    // The catch-up after a swap from cron needs recent deletion times, even if nothing can be restored.
    private TimeSpan StoragePeriod => retention > CronSwaps.MaxDuration ? retention : CronSwaps.MaxDuration;

    /// <param name="before">The job before the event. Null if it did not exist.</param>
    public void Apply(JobState? before, JobEvent e)
    {
        // Ephemeral jobs delete themselves after running, so they are not kept.
        if (e is JobEvent.Deleted deleted && before is { Deleted: false, Definition.Ephemeral: false })
            Add(DeletedJob.FromState(deleted.DiscardsOutcomes ? WithoutOutcomes(before) : before, e.At));
        else if (e is JobEvent.Put { IsRestoredFromTrash: true } put)
            RemoveRestored(put.Definition);
    }

    private void RemoveRestored(JobDefinition job) =>
        Remove(job.Name, one =>
            one.ReadLabels().SetEquals(job.Labels.Select(label => new JobLabel(label.Key, label.Value)))
        );

    public void Add(DeletedJob job)
    {
        Remove(job.Name, one => one.DeletedAt == job.DeletedAt || one.ReadLabels().SetEquals(job.ReadLabels()));
        if (!deletionsByName.TryGetValue(job.Name, out var entries))
            deletionsByName[job.Name] = entries = [];
        entries.Insert(entries.Count(one => one.DeletedAt > job.DeletedAt), job with { RetentionPeriod = retention });
        deletionsByTime.Add((job.DeletedAt, job.Name));
        totalBytes += job.EstimatedBytes;
        // Evict the second-newest entry, so that repeated deletions cannot push out the entry of the name's previous
        // owner.
        while (
            entries.Count > MaxEarlierDeletionsPerName + 1
            || entries.Skip(1).Sum(one => one.EstimatedBytes) > MaxEarlierDeletionBytesPerName
        )
            Remove((entries[1].DeletedAt, job.Name));
        while (job.DeletedAt - deletionsByTime.Min.At > StoragePeriod)
            Remove(deletionsByTime.Min);
        if (totalBytes > MaxTotalBytes)
            EvictToSizeLimit();
    }

    public DeletedJob? Find(JobId job, DateTimeOffset now) =>
        deletionsByName.TryGetValue(job, out var entries) ? CombineUnexpiredDeletions(entries, now) : null;

    /// <summary>The time of the name's latest deletion, whether or not that job can still be restored.</summary>
    public DateTimeOffset? FindDeletionTime(JobId job) => deletionsByName.GetValueOrDefault(job)?[0].DeletedAt;

    /// <summary>Returns a page sorted by name, with only the last definition of each job.</summary>
    public (ImmutableArray<DeletedJob> Jobs, bool More) ListAfter(JobId? after, int limit, DateTimeOffset now)
    {
        var page = ImmutableArray.CreateBuilder<DeletedJob>();
        foreach (var (name, entries) in deletionsByName)
        {
            if (limit == 0)
                break;
            if (after is { } last && name <= last)
                continue;
            var trimmed = entries.Select(one => one with { Definitions = one.Definitions[..1] });
            if (CombineUnexpiredDeletions(trimmed, now) is not { } job)
                continue;
            if (page.Count == limit)
                return (page.DrainToImmutable(), true);
            page.Add(job);
        }

        return (page.DrainToImmutable(), false);
    }

    /// <summary>One entry per deletion, oldest first, so that a release that keeps one per name ends up with the
    /// latest.</summary>
    public ImmutableArray<DeletedJob> Snapshot(DateTimeOffset now) =>
        [.. OldestFirst.Where(job => now - job.DeletedAt <= StoragePeriod)];

    private IEnumerable<DeletedJob> OldestFirst =>
        deletionsByTime.Select(key => deletionsByName[key.Name].First(one => one.DeletedAt == key.At));

    // Evicts to well below the limit, so that it is rarely called: each call has to read the labels of every entry.
    private void EvictToSizeLimit()
    {
        var entries = OldestFirst.Select(job => (Job: job, Labels: job.ReadLabels())).ToList();
        var candidates = SelectEntriesOfDominantLabel(entries).Concat(entries);
        foreach (var (job, _) in candidates.TakeWhile(_ => totalBytes > MaxTotalBytes - EvictionHeadroomBytes))
            Remove((job.DeletedAt, job.Name));
    }

    // Narrows the entries repeatedly while one label (or the unlabelled group) uses more than half of their space.
    // Labels identify teams.
    private static List<(DeletedJob Job, HashSet<JobLabel> Labels)> SelectEntriesOfDominantLabel(
        List<(DeletedJob Job, HashSet<JobLabel> Labels)> entries
    )
    {
        var total = entries.Sum(entry => entry.Job.EstimatedBytes);
        var shares = entries
            .SelectMany(entry => entry.Labels.DefaultIfEmpty(), (entry, label) => (entry, label))
            .GroupBy(one => one.label, one => one.entry);
        var largest = shares
            .Where(share => share.Count() < entries.Count)
            .MaxBy(share => share.Sum(entry => entry.Job.EstimatedBytes))
            ?.ToList();
        return largest?.Sum(entry => entry.Job.EstimatedBytes) > Math.Max(total / 2, EvictionHeadroomBytes)
            ? SelectEntriesOfDominantLabel(largest)
            : entries;
    }

    private DeletedJob? CombineUnexpiredDeletions(IEnumerable<DeletedJob> entries, DateTimeOffset now)
    {
        var unexpired = entries.Where(one => !IsExpired(one, now)).ToImmutableArray();
        return unexpired is [var latest, .. var earlier] ? latest with { Predecessors = earlier } : null;
    }

    private bool IsExpired(DeletedJob job, DateTimeOffset now) => now - job.DeletedAt > retention;

    private void Remove((DateTimeOffset At, JobId Name) key) => Remove(key.Name, one => one.DeletedAt == key.At);

    public void Remove(JobId name, Predicate<DeletedJob> which)
    {
        if (!deletionsByName.TryGetValue(name, out var entries))
            return;
        foreach (var removed in entries.FindAll(which))
        {
            entries.Remove(removed);
            deletionsByTime.Remove((removed.DeletedAt, name));
            totalBytes -= removed.EstimatedBytes;
        }

        if (entries.Count == 0)
            deletionsByName.Remove(name);
    }

    private static JobState WithoutOutcomes(JobState job) => job with { Last = [], Counters = Counters.None };
}

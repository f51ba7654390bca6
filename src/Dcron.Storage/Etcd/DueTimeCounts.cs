using System.Runtime.InteropServices;

namespace Dcron.Storage.Etcd;

/// <summary>What the timeline and the run report need of each job's due times. A single successful attempt is one
/// number. Any other due time has a <see cref="DueTimeDetail"/>, which each change replaces by an unread one.</summary>
internal sealed class DueTimeCounts
{
    private const int PeriodBits = 10;
    private const int SecondMask = (1 << PeriodBits) - 1;
    private const int HasDetail = int.MinValue;
    private const int MaxUnusedNames = 100_000;

    private readonly Lock gate = new();
    private readonly List<JobId> jobs = [];
    private readonly Dictionary<string, int> numbersByJob = [];

    // The inner key is a job's number, followed by the second within the period.
    private readonly SortedList<long, Dictionary<int, int>> latenessByPeriod = [];
    private readonly Dictionary<(int Job, long Due), DueTimeDetail> details = [];

    public int DetailCount
    {
        get
        {
            lock (gate)
                return details.Count;
        }
    }

    /// <summary>Names are never removed, so short-lived jobs eventually call for a new instance.</summary>
    public bool HasManyUnusedNames
    {
        get
        {
            lock (gate)
                return jobs.Count > MaxUnusedNames + latenessByPeriod.Values.Sum(period => period.Count);
        }
    }

    public void Apply(EtcdIndexEntry entry, bool isDeleted)
    {
        if (!entry.IsAttempt)
            return;
        Span<char> name = stackalloc char[JobId.MaxLength];
        name = name[..Encoding.UTF8.GetChars(entry.Job, name)];
        var due = entry.DueUnixSeconds;
        lock (gate)
        {
            var job = GetOrAddJob(name);
            if (!latenessByPeriod.TryGetValue(due >> PeriodBits, out var period))
                latenessByPeriod[due >> PeriodBits] = period = [];
            ref var lateness = ref CollectionsMarshal.GetValueRefOrAddDefault(period, GetKey(job, due), out var exists);
            if (isDeleted && lateness != HasDetail)
                Remove(job, due);
            else if (
                !exists
                && entry
                    is {
                        HasExecutionSuffix: false,
                        Outcome: Outcome.Succeeded,
                        StartDelayMs: > HasDetail and <= int.MaxValue and { } late
                    }
            )
                lateness = (int)late;
            else
            {
                lateness = HasDetail;
                var changes = details.GetValueOrDefault((job, due))?.ChangeCount ?? 0;
                details[(job, due)] = new(
                    ExecutionId.Scheduled(jobs[job], DateTimeOffset.FromUnixTimeSeconds(due)),
                    changes + 1
                );
            }
        }
    }

    /// <summary>Passes on the single successes of a range, each job's oldest first, and returns the other due times.</summary>
    public List<DueTimeDetail> Read(long from, long through, Action<JobId, long, int> addSuccess)
    {
        List<DueTimeDetail> others = [];
        lock (gate)
            foreach (
                var (number, period) in latenessByPeriod.Where(one =>
                    one.Key >= from >> PeriodBits && one.Key <= through >> PeriodBits
                )
            )
            {
                var (keys, lateness) = (period.Keys.ToArray(), period.Values.ToArray());
                Array.Sort(keys, lateness);
                for (var i = 0; i < keys.Length; i++)
                {
                    var (job, due) = (keys[i] >> PeriodBits, (number << PeriodBits) + (keys[i] & SecondMask));
                    if (due < from || due > through)
                        continue;
                    if (lateness[i] == HasDetail)
                        others.Add(details[(job, due)]);
                    else
                        addSuccess(jobs[job], due, lateness[i]);
                }
            }
        return others;
    }

    public DueTimeDetail? FindDetail(ExecutionId id)
    {
        lock (gate)
            return numbersByJob.TryGetValue(id.Job.Value, out var job)
                ? details.GetValueOrDefault((job, id.Due.ToUnixTimeSeconds()))
                : null;
    }

    /// <summary>Drops the due times that were found empty, and returns the unread ones.</summary>
    public List<DueTimeDetail> PruneAndListUnread()
    {
        lock (gate)
        {
            foreach (var (key, detail) in details)
                if (detail.Content is { AttemptCount: 0 })
                    Remove(key.Job, key.Due);
            return [.. details.Values.Where(detail => detail.Content is null)];
        }
    }

    private static int GetKey(int job, long due) => checked(job * (SecondMask + 1)) + (int)(due & SecondMask);

    private int GetOrAddJob(ReadOnlySpan<char> name)
    {
        if (numbersByJob.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out var number))
            return number;
        jobs.Add(JobId.Parse(name.ToString()));
        return numbersByJob[jobs[^1].Value] = jobs.Count - 1;
    }

    private void Remove(int job, long due)
    {
        details.Remove((job, due));
        var period = latenessByPeriod[due >> PeriodBits];
        period.Remove(GetKey(job, due));
        // Rare jobs keep a period alive long after the frequent ones were trimmed.
        if (period.Count == 0)
            latenessByPeriod.Remove(due >> PeriodBits);
        else if (period.Count < period.Capacity / 4)
            period.TrimExcess();
    }
}

using Dcron.Core.Definitions;

namespace Dcron.Core.Jobs;

/// <summary>The due times of many jobs in one range, computed once for all jobs that are due at the same times. Not
/// thread-safe.</summary>
public sealed class SharedDueTimes(DateTimeOffset after, DateTimeOffset through)
{
    // These limits bound memory use.
    private const int MaxDueTimesPerJob = 500_000;
    private const int MaxTotalDueTimes = 8_000_000;

    private readonly Dictionary<JobDefinition, long[]?> dueTimesCache = new(new DueTimesComparer());
    private int computedDueTimeCount;

    /// <summary>Like <see cref="DueTimes.Between"/>, in Unix seconds. Null if there are too many, or a calendar may
    /// move them.</summary>
    public long[]? GetDueTimes(JobDefinition job)
    {
        if (job.OnExcluded != OnExcluded.Skip)
            return null;
        if (dueTimesCache.TryGetValue(job, out var shared))
            return shared;
        if (computedDueTimeCount > MaxTotalDueTimes)
            return null;

        var found = new List<long>();
        foreach (var due in DueTimes.Between(job, after, through).Take(MaxDueTimesPerJob + 1))
            found.Add(due.ToUnixTimeSeconds());
        computedDueTimeCount += found.Count;
        return dueTimesCache[job] = found.Count > MaxDueTimesPerJob ? null : [.. found];
    }

    /// <summary>Treats jobs as equal if they have the same due times, ignoring calendars.</summary>
    internal sealed class DueTimesComparer : IEqualityComparer<JobDefinition>
    {
        public bool Equals(JobDefinition? x, JobDefinition? y) =>
            x!.StartsAt == y!.StartsAt && x.ExpiresAt == y.ExpiresAt && x.Schedule.HasSameDueTimesAs(y.Schedule);

        public int GetHashCode(JobDefinition job) =>
            HashCode.Combine(
                job.Schedule.GetDueTimesHashCode(),
                job.StartsAt?.UtcTicks ?? 0,
                job.ExpiresAt?.UtcTicks ?? 0
            );
    }
}

using Dcron.Core.Definitions;

namespace Dcron.Core.Jobs;

/// <summary>Enumerates a job's due times between two instants.</summary>
public static class DueTimes
{
    /// <summary>
    /// Due times after <paramref name="after"/> and through <paramref name="through"/>, oldest first.
    /// </summary>
    public static IEnumerable<DateTimeOffset> Between(JobDefinition job, DateTimeOffset after, DateTimeOffset through)
    {
        while (job.NextDue(after) is { } due && due <= through)
        {
            yield return due;
            after = due;
        }
    }

    /// <summary>Like <see cref="Between"/>, without the due times that a calendar excludes.</summary>
    public static IEnumerable<DateTimeOffset> RunnableBetween(
        JobDefinition job,
        DateTimeOffset after,
        DateTimeOffset through
    ) => EnumerateWithExclusionGaps(job, after, through).OfType<DateTimeOffset>();

    /// <summary>Detects a stuck run. One due time passing while a run is running or waiting is a normal overlap, but
    /// three mean that the run is stuck.</summary>
    public static bool HaveThreeDueTimesPassed(JobDefinition job, DateTimeOffset since, DateTimeOffset now) =>
        RunnableBetween(job, since, now).Skip(2).Any();

    /// <summary>The first due time that no calendar excludes, or null. It is called for every run, so without calendars
    /// it allocates nothing.</summary>
    public static DateTimeOffset? FirstRunnable(JobDefinition job, DateTimeOffset after, DateTimeOffset through)
    {
        var first = job.Exclusions is null
            ? job.NextDue(after)
            : EnumerateWithExclusionGaps(job, after, through).FirstOrDefault(due => due is not null);
        return first <= through ? first : null;
    }

    /// <summary>Yields each runnable due time, and a null for each excluded period, so that callers can bound their
    /// work.</summary>
    public static IEnumerable<DateTimeOffset?> EnumerateWithExclusionGaps(
        JobDefinition job,
        DateTimeOffset after,
        DateTimeOffset through
    )
    {
        while (job.NextDue(after) is { } due && due <= through)
        {
            var (excluded, until) = job.ExclusionAt(due);
            yield return excluded is null ? due : null;
            // An exclusion lasts until the end of its day or window, so skip ahead.
            after = excluded is null ? due : until.AddTicks(-1);
        }
    }

    /// <summary>
    /// Up to <paramref name="most"/> upcoming runnable due times, and up to as many excluded ones before the last of
    /// them. The search stops after <see cref="MaxExcludedPeriods"/> excluded days or windows.
    /// </summary>
    public static (ImmutableArray<DateTimeOffset> Run, ImmutableArray<ExcludedDue> Excluded) GetUpcoming(
        JobDefinition job,
        DateTimeOffset after,
        int most
    )
    {
        var run = ImmutableArray.CreateBuilder<DateTimeOffset>(most);
        ImmutableArray<ExcludedDue> excluded = [];
        for (var stretches = 0; stretches < MaxExcludedPeriods && run.Count < most && job.NextDue(after) is { } due; )
        {
            var (reason, until) = job.ExclusionAt(due);
            after = due;
            if (reason is null)
                run.Add(due);
            else if (excluded.Length < most)
                excluded = excluded.Add(new ExcludedDue(due, reason));
            else
            {
                after = until.AddTicks(-1);
                stretches++;
            }
        }

        return (run.DrainToImmutable(), excluded);
    }

    private const int MaxExcludedPeriods = 800;

    /// <summary>
    /// Up to <paramref name="most"/> of the latest runnable due times in the range, oldest first. It searches backwards
    /// in growing steps, so that a long outage of a frequent job stays cheap.
    /// </summary>
    public static IReadOnlyList<DateTimeOffset> LatestRunnable(
        JobDefinition job,
        DateTimeOffset after,
        DateTimeOffset through,
        int most,
        Func<DateTimeOffset, bool>? counts = null
    ) =>
        SearchBackwards(after, through, most, from =>
            RunnableBetween(job, from, through).Where(due => counts?.Invoke(due) ?? true)
        );

    /// <summary>The latest due times in the range, including those that a calendar excludes.</summary>
    public static IReadOnlyList<DateTimeOffset> LatestBetween(
        JobDefinition job,
        DateTimeOffset after,
        DateTimeOffset through,
        int most
    ) => SearchBackwards(after, through, most, from => Between(job, from, through));

    private static List<DateTimeOffset> SearchBackwards(
        DateTimeOffset after,
        DateTimeOffset through,
        int most,
        Func<DateTimeOffset, IEnumerable<DateTimeOffset>> since
    )
    {
        for (var step = TimeSpan.FromMinutes(1); ; step *= 4)
        {
            var whole = through - after <= step;
            var found = since(whole ? after : through - step).ToList();
            if (whole || found.Count >= most)
                return found.Count <= most ? found : found.GetRange(found.Count - most, most);
        }
    }
}

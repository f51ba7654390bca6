using Dcron.Core.Definitions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Jobs;

/// <summary>The number of upcoming due times in each step of a period, based on the current schedules.</summary>
/// <param name="OmittedJobCount">Jobs are omitted if they would exceed <see cref="MaxDueTimes"/>.</param>
public sealed record DueTimeHistogram(ImmutableArray<int> CountsPerStep, int OmittedJobCount)
{
    /// <summary>The maximum number of due times to examine. Jobs with identical due times count only once.</summary>
    public const int MaxDueTimes = 1_000_000;

    // The number of excluded days or windows to skip in search of a job's first due time.
    private const int MaxExcludedPeriods = 1000;

    /// <summary>Counts the due times, except those that a calendar or a pause excludes.</summary>
    /// <param name="jobs">The jobs, bound to their calendars with <see cref="JobDefinition.BindCalendars"/>.</param>
    /// <param name="from">The start of the first step.</param>
    /// <param name="now">Due times up to this instant are not counted.</param>
    /// <exception cref="OperationCanceledException">The caller cancelled the computation.</exception>
    public static DueTimeHistogram Compute(
        IEnumerable<(JobDefinition Job, Pause? Pause)> jobs,
        DateTimeOffset from,
        TimeSpan step,
        int steps,
        DateTimeOffset now,
        int maxDueTimes = MaxDueTimes,
        CancellationToken cancel = default
    )
    {
        var end = from + (step * steps);
        var jobsBySchedule =
            new Dictionary<(Schedule, DateTimeOffset?, DateTimeOffset First), (JobDefinition Job, int Count)>();
        var firsts = new Dictionary<JobDefinition, DateTimeOffset?>(new SharedDueTimes.DueTimesComparer());
        var counts = new int[steps];
        var stepIndexes = new List<int>();
        var looked = 0;
        var leftOut = 0;
        foreach (var (job, pause) in jobs)
        {
            cancel.ThrowIfCancellationRequested();
            if (pause is { Until: null })
                continue;
            var after = Instants.Later(Instants.Later(now, from.AddTicks(-1)), pause?.Until?.AddTicks(-1) ?? now);
            if (after >= end)
                continue;
            var isPlain = pause is null && job.AppliedCalendars.IsEmpty;
            if (!isPlain || !firsts.TryGetValue(job, out var found))
            {
                found = EnumerateBounded(job, after, end).FirstOrDefault(due => due is not null);
                if (isPlain)
                    firsts[job] = found;
            }

            if (found is not { } first)
                continue;
            if (!job.AppliedCalendars.IsEmpty)
            {
                Count(job, first, 1);
                continue;
            }

            // Jobs with the same schedule and time zone can differ only in their hashed 'H' fields. The key includes
            // the first due time to tell such jobs apart.
            var key = (job.Schedule, job.ExpiresAt, first);
            jobsBySchedule[key] = (job, jobsBySchedule.TryGetValue(key, out var others) ? others.Count + 1 : 1);
        }

        foreach (var (key, (job, count)) in jobsBySchedule)
            Count(job, key.First, count);
        return new DueTimeHistogram([.. counts], leftOut);

        void Count(JobDefinition job, DateTimeOffset first, int jobsAlike)
        {
            // Count all of a job's due times or none, because a partial count would look like the end of its schedule.
            stepIndexes.Clear();
            foreach (var look in DueTimes.EnumerateWithExclusionGaps(job, first.AddTicks(-1), end.AddTicks(-1)))
            {
                cancel.ThrowIfCancellationRequested();
                if (looked++ >= maxDueTimes)
                {
                    leftOut += jobsAlike;
                    return;
                }

                if (look is { } due)
                    stepIndexes.Add((int)((due - from).Ticks / step.Ticks));
            }

            foreach (var index in stepIndexes)
                counts[index] += jobsAlike;
        }
    }

    /// <summary>The jobs with a future due time in the range, each listed once, earliest first. The end of the range is
    /// exclusive.</summary>
    public static ImmutableArray<JobDue> FindJobsDue(
        IEnumerable<(JobDefinition Job, Pause? Pause)> jobs,
        DateTimeOffset from,
        DateTimeOffset to,
        DateTimeOffset now,
        int most,
        CancellationToken cancel = default
    )
    {
        var found = new List<JobDue>();
        foreach (var (job, pause) in jobs)
        {
            cancel.ThrowIfCancellationRequested();
            if (pause is { Until: null })
                continue;
            var after = Instants.Later(Instants.Later(now, from.AddTicks(-1)), pause?.Until?.AddTicks(-1) ?? now);
            var due = EnumerateBounded(job, after, to).OfType<DateTimeOffset>().Take(JobDue.MaxDueTimeCount).ToList();
            if (due.Count > 0)
                found.Add(new JobDue(job.Name, due[0], due.Count));
        }

        return [.. found.OrderBy(d => d.FirstDueTime).ThenBy(d => d.Job).Take(most)];
    }

    private static IEnumerable<DateTimeOffset?> EnumerateBounded(
        JobDefinition job,
        DateTimeOffset after,
        DateTimeOffset end
    ) => DueTimes.EnumerateWithExclusionGaps(job, after, end.AddTicks(-1)).Take(MaxExcludedPeriods);
}

/// <summary>A job that is due within a time range.</summary>
/// <param name="DueTimeCount">The number of due times, capped at <see cref="MaxDueTimeCount"/>.</param>
public sealed record JobDue(JobId Job, DateTimeOffset FirstDueTime, int DueTimeCount)
{
    public const int MaxDueTimeCount = 100;
}

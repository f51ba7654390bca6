using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Health;

/// <summary>Decides when an intended wait becomes a problem: its queue grows, stands still, or takes a day.</summary>
public static class WaitRules
{
    private const int MaxArrivalsWithoutProgress = 3;

    private static readonly TimeSpan MinStandstill = TimeSpan.FromMinutes(10),
        MaxWait = TimeSpan.FromDays(1);

    /// <summary>How long one run of the job may keep others waiting.</summary>
    public static TimeSpan GetMaxStandstill(JobState job)
    {
        var usual = job.Counters.Durations.Samples == 0 ? job.Definition.Timeout : 2 * job.Counters.Durations.Longest;
        return (job.Definition.Expect.RunsAtMost?.Fixed ?? usual) is { } limit && limit > MinStandstill
            ? limit
            : MinStandstill;
    }

    /// <summary>For an attempt that waits for a concurrency limit, a node or a busy executor.</summary>
    internal static bool HasWaitedTooLong(
        JobState job,
        OpenAttempt attempt,
        DateTimeOffset ready,
        IOutcomeContext context
    )
    {
        var moved = Instants.Later(ready, GetEndedRuns(job).FirstOrDefault()?.At ?? ready);
        if (DueTimes.HaveThreeDueTimesPassed(job.Definition, moved, context.Now))
            return true;
        var waited = context.Now - ready;
        if (waited <= (job.Definition.Expect.StartsWithin ?? MinStandstill))
            return false;
        // Without a deadline, nothing is running, and pending retries hold the slots.
        var isStuck =
            WaitsForLimit(job, attempt, context) && !(context.Now <= context.GetSlotDeadline(job.Definition, ready));
        return isStuck || waited > MaxWait;
    }

    internal static bool WaitsForLimit(JobState job, OpenAttempt attempt, IOutcomeContext context) =>
        attempt.Phase == AttemptPhase.Unplaced
        && context.HasConcurrencyLimit(job.Definition)
        && context.GetMaxWaitForEligibleNode(job) == TimeSpan.Zero;

    /// <summary>Checks the runs that wait for an earlier run of the same job.</summary>
    internal static JobProblem? CheckOwnQueue(JobState job, IOutcomeContext context, DateTimeOffset cutoff)
    {
        // No single run waits long if the next one replaces it or is skipped. Both are open while that happens.
        if (
            job.Open is [{ Attempts: [var first, ..] } run, ..]
            && first.StartAt <= context.Now
            && AllWaitForLimit(job, context)
            && OverlapStreak.Describe(job.Last) is not null
        )
            return new(MissReason.LimitFull, $"its runs do not start: {context.GetWaitReason(job, run, first)}");
        return job.Open is [_, _, ..] or [{ Attempts.Length: > 1 }] ? CheckPendingAttempts(job, context, cutoff) : null;
    }

    private static bool AllWaitForLimit(JobState job, IOutcomeContext context)
    {
        foreach (var open in job.Open)
        foreach (var attempt in open.Attempts)
            if (attempt.Phase != AttemptPhase.Unplaced)
                return false;
        return WaitsForLimit(job, job.Open[0].Attempts[0], context);
    }

    private static JobProblem? CheckPendingAttempts(JobState job, IOutcomeContext context, DateTimeOffset cutoff)
    {
        var pending = job
            .Open.SelectMany(open => open.Attempts.Where(one => !OutcomeCheck.WaitsForOwnNode(job, open, one, context)))
            .Where(one => !one.IsFinished && context.FindStartTime(one.Id) is null)
            .ToList();
        var retry = pending.Find(one => one.Id.Number > 1 && one.StartAt > context.Now);
        // A job with a cooldown is due more often than it runs, so it must also have had time for three runs.
        if (
            job.Definition.Overlap is OverlapPolicy.Skip or OverlapPolicy.Queue
            && retry?.PlannedAt is { } failed
            && cutoff - failed >= MaxArrivalsWithoutProgress * job.Definition.Cooldown
            && DueTimes.HaveThreeDueTimesPassed(job.Definition, failed, cutoff)
        )
            return new(
                MissReason.Hung,
                $"later runs wait for the retry of {retry.Id.Execution} at {Instants.Format(retry.StartAt)}"
            )
            {
                Since = failed,
            };

        var waiting = pending.FindAll(one => one.StartAt <= cutoff);
        if (waiting.MinBy(one => one.StartAt) is not { } first)
            return null;
        // Catch-up runs, backfills and manual runs arrive at once, so only due times of the schedule show growth.
        var arrivals = waiting.Select(one => one.Id.Execution).Where(id => id.Suffix.Length == 0).Distinct().ToList();
        var ended = GetEndedRuns(job).ToList();
        if (arrivals.Count >= MaxArrivalsWithoutProgress && IsFallingBehind(ended))
            return new(MissReason.QueueFull, "its queue is growing, because runs become due faster than they finish");

        var open = job.FindOpenExecution(first.Id.Execution)!;
        var ready = Instants.Later(first.StartAt, first.PlannedAt ?? first.StartAt);
        var moved = Instants.Later(ready, ended.FirstOrDefault()?.At ?? ready);
        var isStuck =
            arrivals.Count(id => id.Due > moved) >= MaxArrivalsWithoutProgress
            || context.Now - moved > (job.Definition.Expect.StartsWithin ?? GetMaxStandstill(job))
            || context.Now - moved > MaxWait;
        if (!isStuck || !OutcomeCheck.WaitsForEarlierRun(job, open, first, context))
            return null;
        var why = context.GetWaitReason(job, open, first) is [_, ..] known ? known : "another run has not finished";
        return new(MissReason.Hung, $"the run due at {Instants.Format(open.Due)} has not started: {why}")
        {
            Since = moved,
        };
    }

    private static IEnumerable<LastOutcome> GetEndedRuns(JobState job) =>
        job.Last.Where(end => end.Outcome != Outcome.Skipped);

    // All of these runs were queued at the same time, and the latest ended later after its due time than the first.
    private static bool IsFallingBehind(List<LastOutcome> ended) =>
        ended is [var latest, _, _, _, var first]
        && ended.TrueForAll(end => end.Execution.Suffix.Length == 0)
        && first.At > latest.Execution.Due
        && latest.Execution.Due > first.Execution.Due
        && latest.At - latest.Execution.Due > first.At - first.Execution.Due;
}

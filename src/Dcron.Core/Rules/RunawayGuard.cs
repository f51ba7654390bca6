using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>Pauses a job that runs far more often than its schedule allows, whatever the cause. Catch-ups are already
/// bounded and do not count, nor do backfills, forced runs or retries.</summary>
public static class RunawayGuard
{
    public const string PauseAuthor = Definitions.Pause.RunawayGuardAuthor;

    internal static void PauseIfRunaway(Decision decision)
    {
        if (decision.State is { Deleted: false } job && WhyOverLimit(job, decision.Context, job.Rate) is { } reason)
            Pause(decision, reason);
    }

    /// <summary>Checks a requested run against the rate limit, and pauses the job if the run would exceed it.</summary>
    /// <returns>The reason for refusing the run, or null if it is allowed.</returns>
    internal static string? EnforceLimitOnRequestedRun(Decision decision)
    {
        var job = decision.Job;
        if (job.Pause is { By: PauseAuthor } pause)
            return $"the {PauseAuthor} has paused it: {pause.Reason}";
        var rate = job.Rate.GetWindowAt(decision.Now);
        if (WhyOverLimit(job, decision.Context, rate with { Count = rate.Count + 1 }) is not { } reason)
            return null;
        Pause(decision, reason);
        return $"the {PauseAuthor} stops it: {reason}";
    }

    private static void Pause(Decision decision, string reason)
    {
        // If the job already has its own pause, keep it, because it is more informative than the runaway guard's pause.
        if (decision.Job.Pause is { Rule: null })
            return;
        var paused = new JobEvent.Paused(decision.Job.Name, decision.Now, reason) { By = PauseAuthor };
        Pauses.PauseAndRevokeAttempts(decision, paused);
    }

    private static string? WhyOverLimit(JobState job, PlanningContext context, JobRate rate) =>
        IsOverLimit(job, context, rate.Count, out var limit)
            ? $"{rate.Count} executions in the minute from {Instants.Format(rate.Since)}, more than the {limit} that its schedule and dcron.scheduler.runaway allow; resume it when the cause is found"
            : null;

    private static bool IsOverLimit(JobState job, PlanningContext context, int count, out int limit)
    {
        limit = context.RunawayLimits.MinLimitPerMinute;
        if (limit == 0 || count <= limit)
            return false;

        // Evaluate the schedule only above the minimum limit, and stop once it has enough due times to allow the count.
        var factor = context.RunawayLimits.ScheduleRateMultiplier;
        var enough = (count + factor - 1) / factor;
        var from = job.Rate.Since - MisfirePolicy.MisfireThreshold;
        var through = context.PlanningHorizon;
        limit = Math.Max(limit, factor * DueTimes.Between(job.Definition, from, through).Take(enough).Count());
        return count > limit;
    }
}

/// <summary>The limit on a job's executions per minute.</summary>
/// <param name="ScheduleRateMultiplier">The allowed multiple of the schedule's number of due times.</param>
/// <param name="MinLimitPerMinute">The number that is allowed regardless of the schedule. 0 disables the guard.</param>
public sealed record RunawayLimits(int ScheduleRateMultiplier, int MinLimitPerMinute)
{
    public static readonly RunawayLimits Disabled = new(1, 0);
}

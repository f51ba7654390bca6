using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>
/// The guard against a job that fires far beyond its own rate, whatever makes it: it is paused, and says so. What a catch-up runs is
/// bounded already and does not count, nor do backfills, runs that are forced, nor retries, which belong to an execution.
/// </summary>
public static class Runaway
{
    /// <summary>Who such a pause is by.</summary>
    public const string By = Definitions.Pause.ByRunawayGuard;

    /// <summary>Pauses the job if it is a runaway.</summary>
    internal static void Guard(Decision decision)
    {
        if (decision.State is { Deleted: false } job && WhyOver(job, decision.Context, job.Rate) is { } reason) Pause(decision, reason);
    }

    /// <summary>Whether the job may be run now, as somebody asks; if that makes it a runaway, it is paused.</summary>
    /// <returns>Why not; null: it may.</returns>
    internal static string? Refuse(Decision decision)
    {
        var job = decision.Job;
        if (job.Pause is { By: By } pause) return $"the {By} has paused it: {pause.Reason}";
        var rate = job.Rate.At(decision.Now);
        if (WhyOver(job, decision.Context, rate with { Count = rate.Count + 1 }) is not { } reason) return null;
        Pause(decision, reason);
        return $"the {By} stops it: {reason}";
    }

    private static void Pause(Decision decision, string reason)
    {
        // A pause of its own holds it already, and is not replaced by one that says less.
        if (decision.Job.Pause is { Rule: null }) return;
        Pauses.Hold(decision, new JobEvent.Paused(decision.Job.Name, decision.Now, reason) { By = By });
    }

    private static string? WhyOver(JobState job, PlanningContext context, JobRate rate) => IsOver(job, context, rate.Count, out var limit)
        ? $"{rate.Count} executions in the minute from {Instants.Text(rate.Since)}, more than the {limit} that its schedule and dcron.scheduler.runaway allow; resume it when the cause is found"
        : null;

    private static bool IsOver(JobState job, PlanningContext context, int count, out int limit)
    {
        limit = context.Runaway.Floor;
        if (limit == 0 || count <= limit) return false;

        // Its schedule has to be asked only now, and only for as many due times as would allow what there is.
        var factor = context.Runaway.Factor;
        var enough = (count + factor - 1) / factor;
        var (from, through) = (job.Rate.Since - MisfirePolicy.Threshold, context.Horizon);
        limit = Math.Max(limit, factor * DueTimes.Between(job.Definition, from, through).Take(enough).Count());
        return count > limit;
    }
}

/// <summary>How much beyond its own rate a job is allowed in one minute.</summary>
/// <param name="Factor">Times the due times of its schedule.</param>
/// <param name="Floor">However few those are, this many; 0: there is no guard.</param>
public sealed record RunawayLimits(int Factor, int Floor)
{
    public static readonly RunawayLimits Off = new(1, 0);
}

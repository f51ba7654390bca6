using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>The rules for due times that pass while apt replaces cron, when neither cron nor the node runs the
/// crontabs.</summary>
public static class CronSwaps
{
    /// <summary>A longer gap is an outage, which a line does not catch up on.</summary>
    public static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(3);

    /// <summary>Opens a catch-up for each unplanned due time up to now. An ordinary run would become a misfire if the
    /// node or its executor starts slowly.</summary>
    public static void CatchUp(Decision decision, DateTimeOffset cronStoppedAt)
    {
        if (decision.Now - cronStoppedAt >= MaxDuration || decision.State is not { Deleted: false, IsRevoking: false })
            return;
        Rollbacks.DiscardPossiblyStartedWork(decision);
        while (decision.Job is { Pause: null, NextDue: { } due } job && due <= decision.Now)
        {
            if (job.Definition.WhyExcluded(due) is not null)
                Planning.TrySkipCalendarExclusion(decision, due);
            else if (HasCatchUp(job) && OverlapRules.GetOverlapSkipReason(job) is { } overlap)
                Planning.SkipDueTime(decision, due, overlap);
            else if (!ZoneRuleChanges.TrySkipRepeat(decision, due))
                Planning.TryPlanWithoutNode(decision, ExecutionId.Scheduled(job.Name, due), Trigger.CatchUp);
        }

        // The overlap policy is applied to the first catch-up when it is placed.
        bool HasCatchUp(JobState job) => job.Open.Any(open => open.Due > cronStoppedAt);
    }

    /// <summary>The job of a <c>once</c> line can outlast a return to cron, and then orders a recent due time as soon
    /// as the node is back. Only recent ones count, so that a clock that is set back does not stop the line.</summary>
    public static bool MayHaveRunUnderCron(ExecutionId id, DateTimeOffset? cronRanUntil) =>
        string.IsNullOrEmpty(id.Suffix) && id.Due <= cronRanUntil && cronRanUntil - id.Due < MaxDuration;

    /// <summary>Skips the catch-ups of a node that stopped before its executor was ready, if it has rebooted or was
    /// down for long. They would otherwise start however late.</summary>
    public static void SkipExpiredCatchUps(Decision decision, bool hasRebooted, string cause)
    {
        if (decision.State is not { } job)
            return;
        // These catch-ups wait for an earlier run, as any queued run does.
        if (!hasRebooted && job.Definition.Overlap == OverlapPolicy.Queue && job.HasAttemptInPhase(AttemptPhase.Armed))
            return;
        var reason = Misfires.FormatSkipReason(job.Definition.Misfire, cause);
        var expired =
            from open in job.Open
            where open.Trigger == Trigger.CatchUp && (hasRebooted || decision.Now - open.Due >= MaxDuration)
            from attempt in open.Attempts.Unplaced
            where PendingPlacement.HasPlaceholderNode(attempt.Id)
            select attempt.Id;
        foreach (var id in expired)
            PendingPlacement.Skip(decision, id, reason);
    }
}

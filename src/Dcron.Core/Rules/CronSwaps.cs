namespace Dcron.Core.Rules;

/// <summary>The rules for due times that pass while apt replaces cron, when neither cron nor the node runs the
/// crontabs.</summary>
public static class CronSwaps
{
    /// <summary>A longer gap is an outage, so the misfire policy applies. The limit also bounds how long a missing job
    /// is taken as proof that its <c>once</c> line has not run.</summary>
    public static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(3);

    public static bool IsRecent(DateTimeOffset cronStoppedAt, DateTimeOffset now) =>
        cronStoppedAt <= now && now - cronStoppedAt < MaxDuration;

    /// <summary>Opens a catch-up for each unplanned due time up to now. An ordinary run would become a misfire if the
    /// node or its executor starts slowly.</summary>
    public static void CatchUp(Decision decision, DateTimeOffset cronStoppedAt)
    {
        if (!IsRecent(cronStoppedAt, decision.Now) || decision.State is not { Deleted: false, IsRevoking: false })
            return;
        Rollbacks.DiscardPossiblyStartedWork(decision);
        while (decision.Job is { Pause: null, NextDue: { } due } job && due <= decision.Now)
        {
            if (job.Definition.WhyExcluded(due) is not null)
                Planning.TrySkipCalendarExclusion(decision, due);
            else if (!ZoneRuleChanges.TrySkipRepeat(decision, due))
                Planning.TryPlanWithoutNode(decision, ExecutionId.Scheduled(job.Name, due), Trigger.CatchUp);
        }
    }
}

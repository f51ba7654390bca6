using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Rules;

/// <summary>Additional rules for a node that plans its own per-node crontab lines.</summary>
public static class LocalJobs
{
    /// <summary>As in cron, a clock jump longer than this is treated as a clock correction, and nothing is caught
    /// up.</summary>
    private static readonly TimeSpan MaxClockJumpForCatchUp = TimeSpan.FromHours(3);

    /// <summary>Skips all due times up to now, including those that are less than a minute late.</summary>
    /// <param name="through">Skips only up to this earlier time.</param>
    public static void SkipOverdueDueTimes(Decision decision, string cause, DateTimeOffset? through = null)
    {
        if (decision.State is { Pause: null, Deleted: false } job)
            SkipThrough(decision, through ?? decision.Now, Misfires.FormatSkipReason(job.Definition.Misfire, cause));
    }

    /// <summary>Skips all due times up to now as unrecorded. The saved state may be outdated, so an earlier process may
    /// have run any of them.</summary>
    public static void SkipUnrecordedDueTimes(Decision decision)
    {
        if (decision.State is { Pause: null, Deleted: false } job)
            SkipThrough(decision, decision.Now, StoredReason.FormatUnrecorded(job.Definition.Crontab!.Nodes[0]));
    }

    private static void SkipThrough(Decision decision, DateTimeOffset through, string reason) =>
        Planning.SkipDueTimesThrough(decision, JobState.TruncateToSecond(through), reason, unintended: true);

    /// <summary>Ends an attempt as lost. It is used for attempts that were still open in an outdated saved
    /// state.</summary>
    public static void MarkUnrecordedAttemptLost(Decision decision, AttemptId id)
    {
        if (decision.State?.Definition.Crontab is not { Nodes: [var node] })
            return;
        var lost = new AttemptResult(Outcome.Lost, null, StoredReason.FormatUnrecorded(node), null, decision.Now);
        AttemptResultRules.FinishAttempt(decision, id, lost);
    }

    /// <summary>Catches up after the clock jumped forward or the machine was suspended. As in cron, a line with fixed
    /// times runs once.</summary>
    public static void CatchUpAfterClockJump(Decision decision, TimeSpan jump, string cause)
    {
        if (decision.State is not { Pause: null, Deleted: false, IsRevoking: false } job)
            return;
        if (jump > MaxClockJumpForCatchUp || !HasFixedTimesOfDay(job.Definition.Schedule))
            return;
        var latest = DueTimes.LatestRunnable(job.Definition, job.Cursor, JobState.TruncateToSecond(decision.Now), 1);
        if (latest is not [var due] || job.IsPlanned(due))
            return;
        var reason = Misfires.FormatSkipReason(job.Definition.Misfire, cause);
        Planning.SkipDueTimesThrough(decision, Planning.SecondBefore(due), reason, unintended: true);
        Planning.TryPlanDueTime(decision, due, Trigger.CatchUp);
    }

    /// <summary>Applies the pause of the job's mirror (its copy on the scheduler), or resumes the job if the mirror is
    /// not paused.</summary>
    public static void SyncPauseFromMirror(Decision decision, Pause? pause)
    {
        if (decision.State is not { Deleted: false } job)
            return;
        if (pause is null || pause.Until <= decision.Now)
            Pauses.Resume(decision);
        else
            Pauses.Pause(decision, new JobCommand.Pause(job.Name, pause.Reason) { By = pause.By, Until = pause.Until });
    }

    /// <summary>Applies a manual run (under the same ID) or a kill from the job's mirror (its copy on the scheduler).
    /// Repeating the call has no further effect.</summary>
    public static void SyncExecution(Decision decision, OpenExecution wanted)
    {
        var id = wanted.Id;
        if (
            wanted.IsManual
            && decision.State is { Deleted: false } job
            && job.FindOpenExecution(id) is null
            && !job.RecentRuns.Any(run => run.Execution == id)
        )
        {
            var command = new JobCommand.Run(id.Job, id.Suffix) { Force = wanted.Forced, By = wanted.By };
            ManualRuns.Run(decision, command, id.Due);
            // The user already has the execution's ID, so a refusal must become its outcome.
            if (decision.Reply is JobReply.Refused refused)
            {
                PendingPlacement.PlanUnplacedExecution(decision, id, wanted.Trigger, decision.Now);
                var skipped = new AttemptResult(Outcome.Skipped, null, refused.Reason, null, decision.Now);
                AttemptResultRules.FinishAttempt(decision, decision.Job.FindOpenExecution(id)!.Attempts[0].Id, skipped);
            }
        }

        SyncKill(decision, wanted);
    }

    /// <summary>Applies only a kill from the job's mirror, and never starts the execution.</summary>
    public static void SyncKill(Decision decision, OpenExecution wanted)
    {
        if (wanted.KillReason is { } reason)
            Kills.Kill(decision, wanted.Id, reason);
    }

    private static bool HasFixedTimesOfDay(Schedule schedule) =>
        schedule is CronSchedule { HasWildcardMinuteOrHour: false }
        || (schedule is UnionSchedule union && union.Parts.All(HasFixedTimesOfDay));
}

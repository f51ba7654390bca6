using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>The scheduler's rules for a per-node crontab line. The node plans and runs the line, and the scheduler's
/// job is a mirror that records the node's reports. A mirror's attempts are on <see cref="Incarnation.LocalPlanner"/>,
/// so they are never sent to an executor.</summary>
public static class MirrorJobRules
{
    /// <summary>A node runs or skips each due time within this period, unless the line is paused there.</summary>
    private static readonly TimeSpan NodeRunOrSkipTimeout = 2 * MisfirePolicy.MisfireThreshold;

    /// <param name="nodeClock">The node's time when it reported.</param>
    public static void RecordNodeReport(Decision decision, LocalRun run, DateTimeOffset nodeClock)
    {
        var reported = run.Execution;
        var id = run.Execution.Id;
        if (decision.State is not { } job || reported.Attempts.IsEmpty)
            return;
        if (job.FindOpenExecution(id) is null)
        {
            if (job.Deleted || IsResultAlreadyRecorded(job, run, nodeClock) || HasEndedEarlier(job, run))
                return;
            var first = ToPlannedAttempt(job, reported.Attempts[0]);
            var planned = new JobEvent.ExecutionPlanned(id.Job, first.StartAt, id, reported.Trigger, [first]);
            decision.Emit(planned with { IgnoresOverlapPolicy = reported.Forced, RequestedBy = reported.By });
        }

        foreach (var attempt in reported.Attempts)
        {
            var attemptId = new AttemptId(id, GetNodeName(job), attempt.Id.Number);
            var known = decision.Job.FindOpenExecution(id)!.Attempts.FirstOrDefault(one => one.Id == attemptId);
            var plannedAt = attempt.PlannedAt ?? attempt.StartAt;
            if (known is null)
                decision.Emit(new JobEvent.AttemptPlanned(id.Job, plannedAt, id, ToPlannedAttempt(job, attempt)));
            if (attempt.Result is { } result && known?.IsFinished != true)
                decision.Emit(new JobEvent.AttemptFinished(id.Job, result.FinishedAt, attemptId, result));
        }

        if (run.FinalOutcome is { } end)
            decision.Emit(new JobEvent.ExecutionEnded(id.Job, end.At, id, end.Outcome, end.Reason));
    }

    public static void RecordNodeReport(Decision decision, SkipRecord skip) =>
        SkipDueTimes(decision, skip.After, skip.Through, skip.Reason, skip.At);

    /// <summary>Creates skips for the due times that a node's report leaves out. Without them, later results would
    /// silently move the cursor past those due times.</summary>
    public static IEnumerable<SkipRecord> CreateSkipsForReportGaps(
        JobState job,
        IEnumerable<SkipRecord> skips,
        IEnumerable<LocalRun> runs
    )
    {
        var reported = runs.Select(run => run.Execution)
            .Where(open => open.IsScheduled)
            .Select(open => (After: Planning.SecondBefore(open.Due), Through: open.Due))
            .Concat(skips.Select(skip => (skip.After, skip.Through)));
        var cursor = job.Cursor;
        var schedule = job.Definition.Schedule;
        foreach (var (after, through) in reported.OrderBy(span => span.After))
        {
            if (after > cursor && job.Definition.NextDue(cursor) <= after)
            {
                var reason = StoredReason.FormatUnrecorded(GetNodeName(job));
                yield return new SkipRecord(job.Name, cursor, after, reason, schedule.Text, schedule.TimeZone, after);
            }
            cursor = Instants.Later(cursor, through);
        }
    }

    /// <summary>Ends the executions that the node no longer knows as lost. A node forgets its executions if, for
    /// example, its data directory is lost.</summary>
    public static void EndExecutionsUnknownToNode(
        Decision decision,
        Func<OpenExecution, bool> isUnknown,
        DateTimeOffset at
    )
    {
        foreach (var open in (decision.State?.Open ?? []).Where(isUnknown))
        {
            var isRolledBack =
                decision.Context.LatestStoreRollback is { } rollback
                && open.Due <= rollback.At
                && decision.Now - rollback.At < NodeRunOrSkipTimeout;
            var reason = isRolledBack
                ? Rollbacks.MayHaveRunReason
                : $"node {GetNodeName(decision.Job)} has reported no result";
            var lost = new AttemptResult(Outcome.Lost, null, reason, null, at);
            foreach (var attempt in open.Attempts.Where(one => !one.IsFinished))
                decision.Emit(new JobEvent.AttemptFinished(open.Id.Job, at, attempt.Id, lost));
            decision.Emit(new JobEvent.ExecutionEnded(open.Id.Job, at, open.Id, lost.Outcome, lost.Reason));
        }
    }

    /// <summary>Skips old due times that are missing from a complete report.</summary>
    public static void SkipUnreportedDueTimes(Decision decision, DateTimeOffset nodeClock, bool isPausedOnNode)
    {
        var through = JobState.TruncateToSecond(Instants.Earlier(nodeClock, decision.Now) - NodeRunOrSkipTimeout);
        // A node does not repeat acknowledged results, so waiting for those that a rollback lost would look like a stall.
        if (decision.Context.LatestStoreRollback is { } rollback)
            through = Instants.Later(
                through,
                JobState.TruncateToSecond(Instants.Earlier(rollback.At, Planning.SecondBefore(nodeClock)))
            );
        if (decision.State is not { Pause: null } job || !(job.Definition.NextDue(job.Cursor) <= through))
            return;
        var reason = isPausedOnNode
            ? $"the job was paused on node {GetNodeName(job)}"
            : StoredReason.FormatUnrecorded(GetNodeName(job));
        SkipDueTimes(decision, job.Cursor, through, reason, decision.Now);
    }

    /// <summary>A manual run expires, so that it does not start when the node returns days later.</summary>
    public static bool ShouldSendManualRun(OpenExecution open, DateTimeOffset now) =>
        open.IsManual && !Misfires.IsMisfire(open.Due, now);

    private static void SkipDueTimes(
        Decision decision,
        DateTimeOffset after,
        DateTimeOffset through,
        string reason,
        DateTimeOffset at
    )
    {
        if (decision.State is not { Deleted: false } job || through <= job.Cursor)
            return;
        // A node with an outdated state also skips due times that it has reported, and the rest may hold none.
        if (after < job.Cursor && !(job.Definition.NextDue(job.Cursor) <= through))
            return;
        if (
            decision.Context.LatestStoreRollback is { } rollback
            && reason == StoredReason.FormatUnrecorded(GetNodeName(job))
            && job.Definition.NextDue(job.Cursor) <= rollback.At
        )
            reason = Rollbacks.MayHaveRunReason;
        var skipped = new JobEvent.DueTimesSkipped(job.Name, at, Instants.Later(after, job.Cursor), through, reason);
        decision.Emit(skipped with { IsUnintended = !StoredReason.IsIntendedSkip(reason) });
    }

    // Results arrive in order, so one older than the latest is a duplicate, unless the node's clock was reset.
    private static bool IsResultAlreadyRecorded(JobState job, LocalRun run, DateTimeOffset nodeClock) =>
        job.Last.Any(last => last.Execution == run.Execution.Id)
        || (
            job.Last is [var latest, ..]
            && run.FinalOutcome?.At < latest.At
            && latest.At <= nodeClock + MisfirePolicy.MisfireThreshold
        );

    // A manual run begins on the scheduler, so one that is not open there has ended.
    private static bool HasEndedEarlier(JobState job, LocalRun run) =>
        run.MayHaveEndedEarlier
        && (run.Execution.IsScheduled ? run.Execution.Due <= job.Cursor : run.Execution.IsManual);

    private static PlannedAttempt ToPlannedAttempt(JobState job, OpenAttempt attempt) =>
        new(GetNodeName(job), Incarnation.LocalPlanner, attempt.Id.Number, attempt.StartAt);

    private static string GetNodeName(JobState job) => job.Definition.Crontab!.Nodes[0];
}

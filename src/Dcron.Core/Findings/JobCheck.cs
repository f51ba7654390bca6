using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Findings;

/// <summary>Decides which findings of a job begin and end. It is idempotent, so a new scheduler can safely check every
/// job again.</summary>
internal sealed class JobCheck(JobAlertFacts job, IFindingLog log, DateTimeOffset now)
{
    private RunTimes? RunOverDefaultLimit =>
        job.RunTimings.FirstOrDefault(run => run.Outcome is null && GetDurationBreachReason(run) is not null);

    /// <param name="seen">Results up to this time are in the log.</param>
    /// <param name="floor">Results and deadlines up to this time were checked, or predate alerting.</param>
    public void Run(DateTimeOffset seen, DateTimeOffset floor)
    {
        log.Withdraw(IsForRemovedSla, "its SLA was removed");
        log.End(open => open.Execution.Length > 0 && IsFromEarlierBoot(ExecutionId.Parse(open.Execution)), now);
        // A job restored from the trash keeps its outcomes, but its findings were withdrawn when it was deleted.
        var failure = job.Definition.IsLocal || seen >= job.CreatedAt ? null : RunFailure.FindLatest(job.LastOutcomes);
        if (failure?.Result.At < job.CreatedAt && MeetsAlertThreshold(failure))
            log.ApplyResult(job.CreatedAt, () => log.Open(failure.ToFinding()));
        CheckOngoingProblem();
        if (!job.HasReportBacklog(now))
            CheckResults(Instants.Later(seen, floor));
        CheckSla(Instants.Later(job.UpdatedAt, floor));
        // Only a resume ends it: after a manual success or an operator's own pause, the job still does not run.
        if (job.AutomaticPause is { } pause)
            Report(JobFindings.FromRuns(job.Name, AlertKind.Paused, $"{pause.By}: {pause.Reason}", pause.At));
        else if (!job.IsPaused)
            log.End(open => open.Kind == AlertKind.Paused, now);
    }

    private void Report(Finding finding, RunTimes? run = null)
    {
        log.Update(finding with { Execution = run?.Id });
        log.Open(finding with { Execution = run?.Id });
    }

    private bool IsFromEarlierBoot(ExecutionId run) =>
        JobFindings.IsFromEarlierBoot(job.Definition, run, job.UnfinishedExecutionIds);

    // The default duration limit needs no SLA.
    private bool IsForRemovedSla(IOpenFinding open) =>
        !SlaRules.IsAlertKindApplicable(job.Definition.Expect, open.Kind)
        && open is not ({ Reason: MissReason.Hung } or { Kind: AlertKind.TooLong, IsFromEarlierRelease: true });

    private string? GetDurationBreachReason(RunTimes run) =>
        DefaultDurationLimit.GetBreachReason(job.Definition, job.DurationStatistics, run.Duration, now);

    private void CheckOngoingProblem()
    {
        var hasMissed =
            OverlapStreak.Describe(job.LastOutcomes) is not null
            || RunFailure.FindLatest(job.LastOutcomes)?.Result.Outcome == Outcome.Skipped;
        if (job.CurrentProblem is { } problem)
            Report(JobFindings.FromProblem(job.Name, problem) with { Since = now });
        else if (job.IsPaused)
            log.Withdraw(open => open.IsOngoing, "the job was paused");
        else if (hasMissed)
            log.AwaitSuccess(IsOver);
        else
            log.End(IsOver, now);

        // The advice to kill a hung run must not outlast that run, or it would hit the next one.
        bool IsOver(IOpenFinding open) =>
            open.IsOngoing
            && (job.IsProblemDetectionComplete || (open.Reason == MissReason.Hung && job.IsHangRuledOut));
    }

    private void CheckResults(DateTimeOffset seen)
    {
        var ends = job
            .RecentFailures.Where(one => !IsAmongLastOutcomes(one.Result) && !IsReplacedByCatchUpRun(one))
            .Concat(job.EarlyFailures)
            .Select(one => (End: one.Result, Failure: (RunFailure?)one))
            .Concat(job.LastOutcomes.Reverse().Select(end => (End: end, Failure: RunFailure.FromOutcome(end))))
            .Where(x => x.Failure is null ? RunFailure.IsHealthy(x.End) : !IsFromEarlierBoot(x.End.Execution))
            .Where(x => !(job.MayBeKeepAlive && StoredReason.IsNodeShutdown(x.End.Reason)))
            .OrderBy(x => x.End.At)
            .ToList();
        // For a per-node line, the node uploads the results of a whole outage at once. Only missed due times and the
        // latest result count, even if that result predates the line's job.
        var latest = ends.FindLastIndex(x => !StoredReason.IsUnmetCondition(x.End.Reason));
        foreach (var (index, (end, failure)) in ends.Index())
        {
            if (job.Definition.IsLocal ? index < latest && failure?.HasExecution != false : end.At < job.CreatedAt)
                continue;
            if (failure is not null && !MeetsAlertThreshold(failure))
                continue;
            if (failure is not null && index == latest && end.At >= seen)
                log.ApplyResult(end.At, () => log.Update(failure.ToFinding()));
            // A settled failure is only marked as seen, or it would alert after the next run.
            if (failure?.Kind == AlertKind.Failed && job.AreFailedNodesSettled && end.At > seen)
                log.MarkSeen(end.At);
            else if (failure is not null && end.At > seen)
                log.ApplyResult(end.At, () => log.Open(failure.ToFinding()));
            else if (end.At > seen)
                log.ApplyResult(end.At, () => log.End(open => IsResolvedBy(open, end), end.At, end.Execution));
        }

        if (JobFindings.FromOverlaps(job.LastOutcomes) is { Since: { } at } streak && at > seen)
            log.ApplyResult(at, () => log.Open(streak));
        if (job.AreFailedNodesSettled)
            log.Withdraw(
                open => open.Kind is AlertKind.Failed or AlertKind.Lost,
                "the failed nodes were repaired or retired"
            );
        if (job.AreMissedNodesRetired)
            log.Withdraw(open => open.Reason == MissReason.NodesSkipped, "the skipped nodes were retired");
        else if (JobFindings.FromSkippedNodes(job.LastOutcomes) is { Since: { } ended } partial && ended >= seen)
        {
            log.ApplyResult(ended, () => log.Update(partial));
            if (ended > seen)
                log.ApplyResult(ended, () => log.Open(partial));
        }
    }

    // A result that was built from an event has no ready time.
    private bool IsAmongLastOutcomes(LastOutcome result) =>
        job.LastOutcomes.Any(end => end with { ReadyAt = null } == result);

    // The consecutive failure count is known only for the latest failure. The threshold does not apply to an alert that
    // is already firing.
    private bool MeetsAlertThreshold(RunFailure setback)
    {
        var hasThreshold =
            setback.Kind is (AlertKind.Failed or AlertKind.Lost)
            && job.Definition.Alerts.AfterFailures is not (null or 1);
        if (!hasThreshold || log.IsOpen(setback.Kind) || job.EarlyFailures.Contains(setback))
            return true;
        if (!job.HasReachedFailureThreshold)
            return false;
        var hasLaterResult = job.LastOutcomes.Any(end =>
            end.At > setback.Result.At && end.Outcome is not (Outcome.Skipped or Outcome.Cancelled)
        );
        return !hasLaterResult;
    }

    // After an outage, the misfire policy skips the older due times and runs a later one in their place.
    private bool IsReplacedByCatchUpRun(RunFailure skip) =>
        skip is { SkipReason: MissReason.Misfire, HasExecution: false }
        && job.Definition.Misfire.Policy != CatchUp.Skip
        && job.Definition.NextDue(skip.Result.Execution.Due) <= skip.Result.At;

    private bool IsResolvedBy(IOpenFinding open, LastOutcome success) =>
        open.Kind switch
        {
            _ when open.IsOngoing => false,
            AlertKind.Skipped when open.Reason == MissReason.NodesSkipped && LeavesSkippedNodes(success) => false,
            AlertKind.Failed or AlertKind.Lost when LeavesFailedNodes(success) => false,
            // An unmet condition repairs no failure. It only ends a closed one, or an earlier release's false alarm.
            AlertKind.Failed when success.Outcome != Outcome.Succeeded => open.ClearedAt is not null
                || (open.IsFromEarlierRelease && success.Reason.StartsWith(open.Cause, StringComparison.Ordinal)),
            AlertKind.TooLong when success.Outcome != Outcome.Succeeded => job.DurationStatistics is not null
                && RunOverDefaultLimit is null,
            AlertKind.Failed or AlertKind.Lost or AlertKind.NoNode or AlertKind.Skipped => !IsForEarlierDueTime(
                success,
                open
            ),
            AlertKind.Overdue => success.At >= open.At && !(success.Execution.Due < job.SlaDueTime),
            AlertKind.TooLong when job.Definition.Expect.RunsAtMost is null => success.At >= open.At
                && RunOverDefaultLimit is null
                && !job.UnfinishedExecutionIds.Contains(ExecutionId.Parse(open.Execution)),
            _ => false,
        };

    // Only a run with a suffix can be restricted to some nodes.
    private bool LeavesSkippedNodes(LastOutcome success) =>
        StoredReason.HasSkippedNodes(success.Reason)
        || (!string.IsNullOrEmpty(success.Execution.Suffix) && job.NodesToRepair is { Missed.IsEmpty: false });

    // The alert also outlasts an execution that is known to fail, or its end would notify a second time.
    // The failed nodes are known only as of the latest run, so an earlier one that skipped nodes proves no recovery.
    private bool LeavesFailedNodes(LastOutcome success) =>
        job.Definition.Target.Nodes is null
        && (
            (
                (!string.IsNullOrEmpty(success.Execution.Suffix) || StoredReason.HasSkippedNodes(success.Reason))
                && job.NodesToRepair is { Failed.IsEmpty: false }
            )
            || (
                StoredReason.HasSkippedNodes(success.Reason)
                && job.LastOutcomes.Any(end => end.At > success.At && end.Outcome == Outcome.Succeeded)
            )
            || !job.EarlyFailures.IsEmpty
            || job.LastOutcomes.Any(end =>
                end.At > success.At
                && end.Execution.Due <= success.Execution.Due
                && FailureStreak.IsFailure(end.Outcome)
            )
        );

    // A success for an earlier due time, such as a backfill or an older concurrent run, does not resolve a later
    // failure. Exception: a rerun of a scheduled run ignores later manual runs that failed.
    private bool IsForEarlierDueTime(LastOutcome success, IOpenFinding open)
    {
        var failures = job
            .LastOutcomes.Where(end => end.At >= open.At && end.At <= success.At)
            .Where(end => RunFailure.FromOutcome(end) is not null)
            .Select(end => end.Execution)
            .Concat(open.Execution.Length > 0 ? [ExecutionId.Parse(open.Execution)] : [])
            .ToList();
        var due = success.Execution.Due;
        var isRepair =
            !string.IsNullOrEmpty(success.Execution.Suffix)
            && (failures.Exists(failed => failed.Due == due) || job.Definition.NextDue(due.AddSeconds(-1)) == due);
        return failures.Exists(failed => failed.Due > due && (!isRepair || string.IsNullOrEmpty(failed.Suffix)));
    }

    /// <param name="since">Runs and deadlines up to this time are exempt from the SLA.</param>
    private void CheckSla(DateTimeOffset since)
    {
        var deadline = SlaRules.FindLastDeadline(job.Definition, now);
        if (deadline > since && SlaRules.GetOverdueReason(job) is { } why)
            Report(JobFindings.FromRuns(job.Name, AlertKind.Overdue, why, deadline));
        if (RunOverDefaultLimit is { } slow && GetDurationBreachReason(slow) is { } breach)
            Report(JobFindings.FromRuns(job.Name, AlertKind.TooLong, breach, now, MissReason.Hung), slow);
        foreach (var (kind, run, broken) in SlaRules.EvaluateRuns(job))
        {
            if (broken is null)
                log.End(open => open.Kind == kind && run.FinishedOrObservedAt >= open.At, now, run.Id);
            else if (run.FinishedOrObservedAt > since)
                Report(JobFindings.FromRuns(job.Name, kind, broken, run.FinishedOrObservedAt), run);
        }
    }
}

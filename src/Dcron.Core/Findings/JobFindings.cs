using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Findings;

/// <summary>Determines a job's health. A job has at most one finding, for its most fundamental cause.</summary>
public static class JobFindings
{
    /// <summary>The name of the health check for runs that started, but failed or breached an SLA.</summary>
    public const string FailedRunsCheckName = "jobs";

    private const int MaxFindingsPerCode = 10;

    /// <summary>An intentionally stopped job counts as neither healthy nor failing, regardless of earlier
    /// results.</summary>
    public static bool IsIntentionallyStopped(JobView job, JobProblem? blocker = null) =>
        job is { QuarantineReason: null, Pause.IsAutomatic: false } || blocker?.Reason.IsIntended() == true;

    /// <param name="blocker">The result of <see cref="Rules.JobBlockers.FindBlockingProblem"/>, or null if the nodes are
    /// unknown.</param>
    /// <returns>Null if the job is healthy or was stopped on purpose.</returns>
    public static FailingJob? Evaluate(JobView job, JobProblem? blocker)
    {
        if (IsIntentionallyStopped(job, blocker))
            return null;
        var name = job.Definition.Name;
        if (job.QuarantineReason is { } fault)
            return ForDisplay(job, FromProblem(name, new JobProblem(MissReason.Quarantined, fault)));
        if (job.Pause is { } pause)
            return ForDisplay(job, FromRuns(name, AlertKind.Paused, pause.Reason, at: null));
        if ((blocker ?? job.Problem) is { } problem)
            return ForDisplay(job, FromProblem(name, problem));
        var byLastRun = job.HasClosedAlert ? null : FromLastRun(job);
        if (job.Alerts.IsEmpty)
            return byLastRun;

        // Prefer the alert for the root cause: a failure explains a missed deadline, and a hung run explains the skips
        // that follow it.
        var alert = job.Alerts.MinBy(one => GetAlertPriority(AlertKinds.Parse(one.Kind)))!;
        var kind = AlertKinds.Parse(alert.Kind);
        var hasFailedNodes =
            kind is AlertKind.Failed or AlertKind.Lost && byLastRun?.Finding.Reason == MissReason.NodesSkipped;
        if (hasFailedNodes)
            return ForDisplay(
                job,
                FromRuns(name, kind, $"{byLastRun!.Finding.Cause}; before that, {alert.Cause}", alert.At, alert.Reason)
            );
        if (kind.IsSlaBreach() || byLastRun is null)
            return ForDisplay(job, FromRuns(name, kind, alert.Cause, alert.At, alert.Reason));

        // The alert follows the latest failure within seconds, and adds the error from its output or its summary.
        var hasError =
            alert.Cause.StartsWith(byLastRun.Finding.Cause + ": ", StringComparison.Ordinal)
            || (job.Definition.Target.Nodes != 1 && kind == AlertKind.Failed && byLastRun.Finding.Code.Alert == kind);
        return hasError ? byLastRun with { Finding = byLastRun.Finding with { Cause = alert.Cause } } : byLastRun;
    }

    /// <summary>Keeps a few findings per code and summarizes the rest, because an outage may affect every
    /// job.</summary>
    public static IEnumerable<Finding> LimitPerCode(IEnumerable<Finding> findings) =>
        findings
            .GroupBy(one => (one.CheckName, one.Code.Name, one.Severity))
            .SelectMany(same =>
                same.Take(MaxFindingsPerCode).Concat(SummarizeOmitted([.. same.Skip(MaxFindingsPerCode)]))
            );

    private static IEnumerable<Finding> SummarizeOmitted(List<Finding> rest)
    {
        if (rest is not [var first, ..])
            return [];
        var cause = $"also {first.Code}: {NameList.Summarize([.. rest.Select(one => one.JobName!)])}";
        var summary = new Finding(FindingCode.MoreJobs, cause, "Run 'dcron job list'.");
        return [summary with { CheckName = first.CheckName, Severity = first.Severity }];
    }

    // Alerts are not enough: an alert lags its result by a second or two, and a 0.2.0 scheduler reports none.
    private static FailingJob? FromLastRun(JobView job)
    {
        if (FromOverlaps(job.LastOutcomes) is { } streak)
            return ForDisplay(job, streak) with { StatusText = "overlapping" };
        if (RunFailure.FindLatest(job.LastOutcomes) is not { Result: var last } failure)
            return !job.AreMissedNodesRetired && FromSkippedNodes(job.LastOutcomes) is { } partial
                ? ForDisplay(job, partial)
                : null;
        if (last.Outcome != Outcome.Skipped && job.ConsecutiveFailures < job.Definition.Alerts.AfterFailures)
            return null;
        if (last.Outcome != Outcome.Skipped && job.AreFailedNodesSettled)
            return null;
        if (IsFromEarlierBoot(job.Definition, last.Execution, job.OpenExecutions.Select(open => open.Id)))
            return null;
        var successes = job.Counters.Durations.Samples;
        if (StoredReason.IsNodeShutdown(last.Reason) && LineConditions.MayBeKeepAlive(job.Definition, successes))
            return null;
        var failed = ForDisplay(job, failure.ToFinding() with { Cause = last.Reason });
        return last.Outcome == Outcome.TimedOut ? failed with { StatusText = StatusWords.TimedOut } : failed;
    }

    /// <summary>An <c>@reboot</c> server never succeeds, so its next start supersedes the run that a reboot ended.</summary>
    internal static bool IsFromEarlierBoot(JobDefinition job, ExecutionId run, IEnumerable<ExecutionId> unfinished) =>
        job.Schedule is ClusterStartSchedule && unfinished.Any(open => open.Due > run.Due);

    internal static Finding? FromOverlaps(LastOutcomeList last) =>
        OverlapStreak.Describe(last) is { } streak
            ? new RunFailure(AlertKind.Skipped, last[0] with { Reason = streak }, MissReason.Hung).ToFinding()
            : null;

    /// <summary>Reports a latest run that succeeded without some of its nodes. As for a whole job, overlaps count only
    /// if they repeat.</summary>
    internal static Finding? FromSkippedNodes(LastOutcomeList last)
    {
        if (last.Count == 0 || last[0] is { Outcome: Outcome.Succeeded, Reason: "" })
            return null;
        var partial = last.Where(end => end.Outcome is not (Outcome.Skipped or Outcome.Cancelled))
            .TakeWhile(end => end.Outcome == Outcome.Succeeded && StoredReason.HasSkippedNodes(end.Reason))
            .ToList();
        return
            partial is [var latest, ..]
            && (partial.Count >= OverlapStreak.MinLength || StoredReason.HasMissedNodes(latest.Reason))
            ? new RunFailure(AlertKind.Skipped, latest, MissReason.NodesSkipped).ToFinding()
            : null;
    }

    internal static Finding FromProblem(JobId job, JobProblem problem)
    {
        var found = new Finding(FindingCode.ForReason(problem.Reason).Ongoing, problem.Cause).ForJob(job);
        return found with
        {
            Remedy = problem.Reason.GetRemedy(job.Value),
            Since = problem.Since,
            Reason = problem.Reason,
        };
    }

    internal static Finding FromRuns(
        JobId job,
        AlertKind kind,
        string cause,
        DateTimeOffset? at,
        MissReason reason = default
    )
    {
        if (kind == AlertKind.NoNode)
            reason = MissReason.NoNode;
        if (kind == AlertKind.Lost && StoredReason.Classify(cause) == MissReason.MayHaveRun)
            reason = MissReason.MayHaveRun;
        var remedy = kind switch
        {
            // The line or node is available again, or the job would be blocked. Only the missed run is left to fix.
            _ when reason is MissReason.LineInactive or MissReason.NoNode => MissReason.Misfire.GetRemedy(job.Value),
            _ when reason is MissReason.MayHaveRun or MissReason.NoRecord => MissReason.MayHaveRun.GetRemedy(job.Value),
            AlertKind.Skipped
                when reason == MissReason.Upstream
                    && (StoredReason.FindUpstreamJob(cause) ?? StoredReason.FindUpstreamJobInCause(cause))
                        is { } upstream => $"Repair the upstream job, and run 'dcron rerun {upstream}'.",
            AlertKind.Skipped when StoredReason.HasSkippedNodes(cause) && !StoredReason.HasNodesToRerun(cause) =>
                $"Read 'dcron logs {job}'. If it hangs on those nodes, run 'dcron job kill {job}'.",
            AlertKind.Skipped => reason.GetRemedy(job.Value),
            AlertKind.Lost =>
                $"Check its effects and 'dcron logs {job}', because it may have run. If it is still needed, run 'dcron rerun {job}'.",
            AlertKind.Paused => $"Correct the cause, then run 'dcron job resume {job}'.",
            AlertKind.Late => $"Run 'dcron why {job}' for its start delays.",
            AlertKind.Overdue => $"Run 'dcron why {job}' for its latest due times.",
            AlertKind.TooLong => $"Read 'dcron logs {job}'. If it hangs, run 'dcron job kill {job}'.",
            AlertKind.TooShort => $"Read 'dcron logs {job}'.",
            _ => $"Read 'dcron logs {job}', correct the cause, and run 'dcron rerun {job}'.",
        };
        var isMissed = kind is AlertKind.Skipped or AlertKind.NoNode;
        var code = isMissed ? FindingCode.ForReason(reason).Missed : FindingCode.ForRuns(kind);
        return new Finding(code, cause, remedy) { Since = at, Reason = reason }.ForJob(job);
    }

    private static FailingJob ForDisplay(JobView job, Finding finding) =>
        new(
            job,
            finding with
            {
                Cause = StoredReason.ToDisplayText(finding.Cause),
                // A per-node line cannot repeat a due time.
                Remedy = job.Definition.IsLocal
                    ? finding.Remedy.Replace("'dcron rerun ", "'dcron run ", StringComparison.Ordinal)
                    : finding.Remedy,
            }
        );

    private static int GetAlertPriority(AlertKind kind) =>
        kind switch
        {
            AlertKind.Failed or AlertKind.Lost => 0,
            AlertKind.TooLong => 1,
            AlertKind.NoNode or AlertKind.Skipped => 2,
            _ => 3,
        };
}

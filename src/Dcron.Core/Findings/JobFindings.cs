using Dcron.Core.Alerts;
using Dcron.Core.Jobs;

namespace Dcron.Core.Findings;

/// <summary>Determines a job's health. A job has at most one finding, for its most fundamental cause.</summary>
public static class JobFindings
{
    /// <summary>The code of the finding that summarizes the jobs omitted from a list.</summary>
    public const string OmittedJobsSummaryCode = "more-jobs";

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
        if (job.QuarantineReason is { } fault)
            return FromBlocker(job, new JobProblem(MissReason.Quarantined, fault));
        if (job.Pause is { } pause)
            return FromAlert(job, AlertKind.Paused, pause.Reason, at: null);
        if ((blocker ?? job.Problem) is { } problem)
            return FromBlocker(job, problem);
        var byLastRun = FromLastRun(job);
        if (job.Alerts.IsEmpty)
            return byLastRun;

        // Prefer the alert for the root cause: a failure explains a missed deadline, and a hung run explains the skips
        // that follow it.
        var (alert, kind) = job
            .Alerts.Select(alert => (alert, kind: AlertFormatter.ParseKind(alert.Kind)))
            .MinBy(one => GetAlertPriority(one.kind));
        if (kind.IsSlaBreach() || byLastRun is null)
        {
            var reason = kind == AlertKind.NoNode ? MissReason.NoNode : alert.Reason;
            return kind is AlertKind.NoNode or AlertKind.Skipped
                ? FromMissedRun(job, reason, alert.Cause, alert.At)
                : FromAlert(job, kind, alert.Cause, alert.At);
        }

        // Prefer the last run's cause, because the alert describes only the first of consecutive failures. If both
        // describe the same failure, use the alert's cause, which adds the error text from the output.
        var hasError = alert.Cause.StartsWith(byLastRun.Finding.Cause + ": ", StringComparison.Ordinal);
        return hasError ? byLastRun with { Finding = byLastRun.Finding with { Cause = alert.Cause } } : byLastRun;
    }

    /// <summary>Keeps a few findings per code and summarizes the rest, because an outage may affect every
    /// job.</summary>
    public static IEnumerable<Finding> LimitPerCode(IEnumerable<Finding> findings) =>
        findings
            .GroupBy(one => (one.CheckName, one.Code, one.Severity))
            .SelectMany(same =>
                same.Take(MaxFindingsPerCode).Concat(SummarizeOmitted([.. same.Skip(MaxFindingsPerCode)]))
            );

    private static IEnumerable<Finding> SummarizeOmitted(List<Finding> rest)
    {
        if (rest is not [var first, ..])
            return [];
        var cause = $"also {first.Code}: {NameList.Summarize([.. rest.Select(one => one.JobName!)])}";
        return [new Finding(first.CheckName, OmittedJobsSummaryCode, first.Severity, cause, "Run 'dcron job list'.")];
    }

    // Derives the finding from the job's last run. Alerts are not enough: an alert lags its result by a second or two,
    // and a 0.2.0 scheduler reports no alerts.
    private static FailingJob? FromLastRun(JobView job)
    {
        if (OverlapStreak.Describe(job.LastOutcomes) is { } streak)
            return FromMissedRun(job, MissReason.Hung, streak, job.LastOutcomes[0].At) with
            {
                StatusText = "overlapping",
            };
        if (RunFailure.FindLatestSuccessOrFailure(job.LastOutcomes) is not { Outcome: not Outcome.Succeeded } last)
            return null;
        if (last.Outcome == Outcome.Skipped)
            return FromMissedRun(job, StoredReason.Classify(last.Reason), last.Reason, last.At);
        if (job.ConsecutiveFailures < job.Definition.Alerts.AfterFailures)
            return null;
        var kind = last.Outcome == Outcome.Lost ? AlertKind.Lost : AlertKind.Failed;
        var failed = FromAlert(job, kind, last.Reason, last.At);
        return last.Outcome == Outcome.TimedOut ? failed with { StatusText = "timed out" } : failed;
    }

    // A missing node, a missing upstream job and a slow run stay warnings, as in released versions.
    private static FailingJob FromBlocker(JobView job, JobProblem problem)
    {
        var (check, severity, what) = problem.Reason switch
        {
            MissReason.NoNode => ("targets", Severity.Warning, "cannot run"),
            MissReason.UpstreamMissing => ("parents", Severity.Warning, "cannot run"),
            MissReason.Unreported => ("reports", Severity.Warning, "unreported"),
            MissReason.Hung => ("work", Severity.Warning, "overlapping"),
            MissReason.NotStarted or MissReason.LimitFull => ("work", Severity.Warning, "not starting"),
            _ => ("work", Severity.Critical, "cannot run"),
        };
        var remedy = problem.Reason.GetRemedy(job.Definition.Name.Value);
        var finding = new Finding(check, problem.Reason.ToCode(), severity, problem.Cause, remedy);
        return CreateFailingJob(job, what, finding, problem.Since);
    }

    private static FailingJob FromMissedRun(JobView job, MissReason reason, string cause, DateTimeOffset at)
    {
        // The crontab line or node must be available again, because otherwise the job would have been reported as
        // blocked. Only the missed run is left to fix, so use the remedy for a misfire.
        var remedied = reason is MissReason.LineInactive or MissReason.NoNode ? MissReason.Misfire : reason;
        var remedy = remedied.GetRemedy(job.Definition.Name.Value);
        var finding = new Finding("work", reason.ToCode(), Severity.Warning, cause, remedy);
        return CreateFailingJob(job, "did not run", finding, at);
    }

    private static FailingJob FromAlert(JobView job, AlertKind kind, string cause, DateTimeOffset? at)
    {
        var name = job.Definition.Name;
        var (check, what, remedy) = kind switch
        {
            AlertKind.Paused => ("work", "cannot run", $"Correct the cause, then run 'dcron job resume {name}'."),
            AlertKind.Late => ("work", "missed start time", $"Run 'dcron why {name}' for its start delays."),
            AlertKind.Overdue => (
                FailedRunsCheckName,
                "missed deadline",
                $"Run 'dcron why {name}' for its latest due times."
            ),
            AlertKind.TooLong => (
                FailedRunsCheckName,
                "exceeded max duration",
                $"Read 'dcron logs {name}'. If it hangs, run 'dcron job kill {name}'."
            ),
            AlertKind.TooShort => (FailedRunsCheckName, "finished too quickly", $"Read 'dcron logs {name}'."),
            _ => (
                FailedRunsCheckName,
                kind == AlertKind.Lost ? "lost" : "failed",
                $"Read 'dcron logs {name}', correct the cause, and run the job again."
            ),
        };
        return CreateFailingJob(job, what, new Finding(check, kind.ToName(), Severity.Warning, cause, remedy), at);
    }

    private static FailingJob CreateFailingJob(JobView job, string what, Finding finding, DateTimeOffset? since)
    {
        var cause = StoredReason.ToDisplayText(finding.Cause);
        return new(job, what, finding.ForJob(job.Definition.Name) with { Cause = cause, Since = since });
    }

    private static int GetAlertPriority(AlertKind kind) =>
        kind switch
        {
            AlertKind.Failed or AlertKind.Lost => 0,
            AlertKind.TooLong => 1,
            AlertKind.NoNode or AlertKind.Skipped => 2,
            _ => 3,
        };
}

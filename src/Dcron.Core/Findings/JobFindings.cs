using Dcron.Core.Alerts;
using Dcron.Core.Jobs;

namespace Dcron.Core.Findings;

/// <summary>Determines a job's health. A job has at most one finding, for its most fundamental cause.</summary>
public static class JobFindings
{
    /// <summary>The code of the finding that summarizes the jobs omitted from a list.</summary>
    public const string MoreCode = "more-jobs";

    /// <summary>The check of runs that started, but failed or breached an SLA.</summary>
    public const string RunsCheck = "jobs";

    private const int MaxPerCode = 10;

    /// <summary>An intentionally stopped job counts as neither healthy nor failing, regardless of earlier results.</summary>
    public static bool IsStoppedOnPurpose(JobView job, JobProblem? blocker = null) =>
        job is { Fault: null, Pause.IsAutomatic: false } || blocker?.Reason.IsIntended() == true;

    /// <param name="blocker">The result of <see cref="Rules.JobBlockers.Find"/>, or null if the nodes are unknown.</param>
    /// <returns>Null if the job is healthy or was stopped on purpose.</returns>
    public static FailingJob? Of(JobView job, JobProblem? blocker)
    {
        if (IsStoppedOnPurpose(job, blocker)) return null;
        if (job.Fault is { } fault) return Blocked(job, new JobProblem(MissReason.Quarantined, fault));
        if (job.Pause is { } pause) return OfAlert(job, AlertKind.Paused, pause.Reason, at: null);
        if ((blocker ?? job.Problem) is { } problem) return Blocked(job, problem);
        var byLastRun = ByLastRun(job);
        if (job.Alerts.IsEmpty) return byLastRun;

        // A failure explains a missed deadline, and a hung run explains the skips behind it.
        var (alert, kind) = job.Alerts.Select(alert => (alert, kind: AlertWords.KindOf(alert.Kind))).MinBy(one => Rank(one.kind));
        if (kind.IsSlaBreach() || byLastRun is null)
        {
            var reason = kind == AlertKind.NoNode ? MissReason.NoNode : alert.Reason;
            return kind is AlertKind.NoNode or AlertKind.Skipped ? Missed(job, reason, alert.Cause, alert.At) : OfAlert(job, kind, alert.Cause, alert.At);
        }

        // The alert dates from the first failure of a series, but it is the only source of the error text from the output.
        var hasError = alert.Cause.StartsWith(byLastRun.Finding.Cause + ": ", StringComparison.Ordinal);
        return hasError ? byLastRun with { Finding = byLastRun.Finding with { Cause = alert.Cause } } : byLastRun;
    }

    /// <summary>Keeps a few findings per code and summarizes the rest, because an outage may affect every job.</summary>
    public static IEnumerable<Finding> Limit(IEnumerable<Finding> findings) =>
        findings.GroupBy(one => (one.Check, one.Code, one.Severity)).SelectMany(same => same.Take(MaxPerCode).Concat(More([.. same.Skip(MaxPerCode)])));

    private static IEnumerable<Finding> More(List<Finding> rest) => rest is not [var first, ..] ? [] :
    [
        new Finding(first.Check, MoreCode, first.Severity, $"also {first.Code}: {NameList.Some([.. rest.Select(one => one.Job!)])}", "Run 'dcron job list'."),
    ];

    // Needed because an alert lags its result by a second or two, and a 0.2.0 scheduler reports no alerts.
    private static FailingJob? ByLastRun(JobView job)
    {
        if (OverlapStreak.Describe(job.Last) is { } streak) return Missed(job, MissReason.Hung, streak, job.Last[0].At) with { What = "overlapping" };
        if (Setback.LatestVerdict(job.Last) is not { Outcome: not Outcome.Succeeded } last) return null;
        if (last.Outcome == Outcome.Skipped) return Missed(job, StoredReason.Classify(last.Reason), last.Reason, last.At);
        if (job.ConsecutiveFailures < job.Definition.Alerts.AfterFailures) return null;
        var failed = OfAlert(job, last.Outcome == Outcome.Lost ? AlertKind.Lost : AlertKind.Failed, last.Reason, last.At);
        return last.Outcome == Outcome.TimedOut ? failed with { What = "timed out" } : failed;
    }

    // A missing node, a missing upstream job and a slow run stay warnings, as in released versions.
    private static FailingJob Blocked(JobView job, JobProblem problem)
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
        var finding = new Finding(check, problem.Reason.Code(), severity, problem.Cause, problem.Reason.Remedy(job.Definition.Name.Value));
        return Failing(job, what, finding, problem.Since);
    }

    private static FailingJob Missed(JobView job, MissReason reason, string cause, DateTimeOffset at)
    {
        // The condition itself is over, or the job would be blocked.
        var remedy = (reason is MissReason.LineInactive or MissReason.NoNode ? MissReason.Misfire : reason).Remedy(job.Definition.Name.Value);
        return Failing(job, "did not run", new Finding("work", reason.Code(), Severity.Warning, cause, remedy), at);
    }

    private static FailingJob OfAlert(JobView job, AlertKind kind, string cause, DateTimeOffset? at)
    {
        var name = job.Definition.Name;
        var (check, what, remedy) = kind switch
        {
            AlertKind.Paused => ("work", "cannot run", $"Correct the cause, then run 'dcron job resume {name}'."),
            AlertKind.Late => ("work", "missed start time", $"Run 'dcron why {name}' for its start delays."),
            AlertKind.Overdue => (RunsCheck, "missed deadline", $"Run 'dcron why {name}' for its latest due times."),
            AlertKind.TooLong => (RunsCheck, "exceeded max duration", $"Read 'dcron logs {name}'. If it hangs, run 'dcron job kill {name}'."),
            AlertKind.TooShort => (RunsCheck, "finished too quickly", $"Read 'dcron logs {name}'."),
            _ => (RunsCheck, kind == AlertKind.Lost ? "lost" : "failed", $"Read 'dcron logs {name}', correct the cause, and run the job again."),
        };
        return Failing(job, what, new Finding(check, kind.Word(), Severity.Warning, cause, remedy), at);
    }

    private static FailingJob Failing(JobView job, string what, Finding finding, DateTimeOffset? since) =>
        new(job, what, finding.OfJob(job.Definition.Name) with { Cause = StoredReason.Display(finding.Cause), Since = since });

    private static int Rank(AlertKind kind) =>
        kind switch { AlertKind.Failed or AlertKind.Lost => 0, AlertKind.TooLong => 1, AlertKind.NoNode or AlertKind.Skipped => 2, _ => 3 };
}

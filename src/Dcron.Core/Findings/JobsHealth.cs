using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Core.Findings;

public sealed record FailingJob(JobView Job, Finding Finding)
{
    /// <summary>A short status, such as <c>timed out</c>.</summary>
    public string StatusText { get; init; } = Finding.Code.StatusText;

    public bool FailedAfterStarting => Finding.CheckName == JobFindings.FailedRunsCheckName;

    public bool IsOutcomeUnreported => Finding.Reason == MissReason.Unreported;
}

/// <summary>The status of a set of jobs and their cluster. The first that applies counts.</summary>
public enum OverallStatus
{
    NoScheduler,
    Stalled,
    Unreported,
    Blocked,
    Failing,
    Degraded,
    NoJobs,
    Paused,
    Healthy,
}

/// <summary>The failing jobs of a set, with counts of the paused and healthy ones.</summary>
/// <param name="FailingJobs">Jobs that ran come before jobs that could not run. Within each group, the most recent is
/// first.</param>
public sealed record JobsHealth(int TotalCount, int PausedCount, ImmutableArray<FailingJob> FailingJobs)
{
    public int HealthyCount => TotalCount - PausedCount - FailingJobs.Length;

    public static JobsHealth Evaluate(IEnumerable<JobView> jobs, JobBlockers blockers)
    {
        var total = 0;
        var paused = 0;
        var failing = new List<FailingJob>();
        foreach (var job in jobs)
        {
            total++;
            var blocker = blockers.FindBlockingProblem(job);
            if (JobFindings.IsIntentionallyStopped(job, blocker))
                paused++;
            else if (JobFindings.Evaluate(job, blocker) is { } problem)
                failing.Add(problem);
        }

        var grouped = failing.OrderBy(job => (!job.FailedAfterStarting, job.IsOutcomeUnreported));
        return new JobsHealth(total, paused, [.. grouped.ThenByDescending(job => job.Finding.Since)]);
    }

    /// <param name="problems">The result of <see cref="HealthReport.GetNonJobProblems"/>.</param>
    public OverallStatus GetOverallStatus(ImmutableArray<Finding> problems) =>
        (FailingJobs, problems) switch
        {
            _ when problems.Any(one => one.Code == FindingCode.NoResponse) => OverallStatus.NoScheduler,
            (_, [{ Severity: Severity.Critical }, ..]) => OverallStatus.Stalled,
            ([{ IsOutcomeUnreported: true }, ..], _) => OverallStatus.Unreported,
            ([_, ..], _) when FailingJobs.All(one => one.Finding.Code.BlocksJob) => OverallStatus.Blocked,
            ([_, ..], _) => OverallStatus.Failing,
            (_, [_, ..]) => OverallStatus.Degraded,
            _ when TotalCount == 0 => OverallStatus.NoJobs,
            _ => HealthyCount == 0 ? OverallStatus.Paused : OverallStatus.Healthy,
        };
}

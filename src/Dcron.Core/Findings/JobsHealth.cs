using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Core.Findings;

/// <param name="StatusText">A short status, such as <c>timed out</c>.</param>
public sealed record FailingJob(JobView Job, string StatusText, Finding Finding)
{
    public bool FailedAfterStarting => Finding.CheckName == JobFindings.FailedRunsCheckName;

    public bool IsOutcomeUnreported => Finding.Code == MissReason.Unreported.ToCode();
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
}

using System.Collections.Immutable;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Core.Findings;

/// <param name="What">In a word or three, such as <c>timed out</c>.</param>
public sealed record FailingJob(JobView Job, string What, Finding Finding)
{
    /// <summary>It ran, as opposed to missing a due time.</summary>
    public bool HasRun => Finding.Check == JobFindings.RunsCheck;

    /// <summary>Nobody knows whether it ran.</summary>
    public bool IsUnreported => Finding.Code == MissReason.Unreported.Code();
}

/// <summary>The findings of many jobs, with the number of the others.</summary>
/// <param name="Failing">Failures before what they kept from running, the latest first.</param>
public sealed record JobsHealth(int Total, int Paused, ImmutableArray<FailingJob> Failing)
{
    public int Well => Total - Paused - Failing.Length;

    public static JobsHealth Of(IEnumerable<JobView> jobs, JobBlockers blockers)
    {
        var (total, paused, failing) = (0, 0, new List<FailingJob>());
        foreach (var job in jobs)
        {
            total++;
            var blocker = blockers.Find(job);
            if (JobFindings.IsStoppedOnPurpose(job, blocker)) paused++;
            else if (JobFindings.Of(job, blocker) is { } problem) failing.Add(problem);
        }

        return new JobsHealth(total, paused, [.. failing.OrderBy(job => (!job.HasRun, job.IsUnreported)).ThenByDescending(job => job.Finding.Since)]);
    }
}

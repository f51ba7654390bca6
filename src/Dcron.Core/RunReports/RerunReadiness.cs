using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.RunReports;

/// <summary>Decides when a workflow is ready for the rerun of its next due time. It uses only the jobs' state, so it
/// also sees another node's reruns.</summary>
public static class RerunReadiness
{
    /// <summary>How long to wait for a dependent job to start. The wait is limited because a dependent job that no
    /// longer tracks the due time never starts.</summary>
    public static readonly TimeSpan DependentStartTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Whether every job of the workflow has finished all due times before this one.</summary>
    public static bool IsWorkflowReadyForRerun(IReadOnlyList<JobView> workflow, DateTimeOffset due, DateTimeOffset now)
    {
        var jobs = workflow.ToDictionary(job => job.Definition.Name);
        return !workflow.Any(job =>
            job.OpenExecutions.Any(open => open.Id.Due < due)
            || (job.Pause is null && IsAboutToStart(job, jobs, due, now))
        );
    }

    /// <summary>Whether a rerun would now be skipped, or would kill a running execution.</summary>
    public static bool WouldOverlap(JobView job, DateTimeOffset now) =>
        job.Definition.Overlap is OverlapPolicy.Skip or OverlapPolicy.Replace
        && job.OpenExecutions.Any(open => open.Id.Due <= now);

    // Covers the gap between a parent's end and its dependent job's start, when no execution is open.
    private static bool IsAboutToStart(
        JobView job,
        Dictionary<JobId, JobView> jobs,
        DateTimeOffset before,
        DateTimeOffset now
    )
    {
        if (job.Definition.Schedule is not AfterSchedule after)
            return false;
        if (job.WaitingJoins.Any(join => join.Due < before && join.Missing.IsEmpty))
            return true;
        var ends = after.Jobs.SelectMany(parent =>
            jobs.GetValueOrDefault(parent)?.LastOutcomes.DistinctBy(last => last.Execution.Due) ?? []
        );
        foreach (var same in ends.Where(end => end.Execution.Due < before).GroupBy(end => end.Execution.Due))
        {
            var due = same.Key;
            var at = same.Max(end => end.At);
            var wanted = same.Count(end => after.On == AfterOn.Done || after.IsTriggeredBy(end.Outcome));
            if (now - at > DependentStartTimeout || wanted < (after.Join == AfterJoin.All ? same.Count() : 1))
                continue;
            var results = job.LastOutcomes.Where(last => last.Execution.Due == due);
            if (!results.Any(last => last.Outcome != Outcome.Skipped || last.At >= at))
                return true;
        }

        return false;
    }
}

namespace Dcron.Application.RunReports;

/// <summary>What a job's view shows of its latest failure, without the history.</summary>
public static class LatestFailure
{
    /// <summary>The latest execution that was not skipped, if it failed or missed nodes.</summary>
    public static ExecutionId? Find(JobView job) =>
        FindWaiting(job)
        ?? (
            job.LastOutcomes.FirstOrDefault(last =>
                last.Outcome != Outcome.Skipped || StoredReason.IsMarkedSucceeded(last.Outcome, last.Reason)
            )
                is { } latest
            && (
                FailureStreak.IsFailure(latest.Outcome)
                || (StoredReason.HasNodesToRerun(latest.Reason) && !job.AreMissedNodesRetired)
            )
                ? latest.Execution
                : null
        );

    /// <summary>The latest execution that has failed on some nodes, and waits only for absent ones.</summary>
    public static ExecutionId? FindWaiting(JobView job) =>
        job
            .OpenExecutions.LastOrDefault(open =>
                open.Attempts.Any(attempt => attempt.Result is not null)
                && ExecutionSummaries.Summarize(open.Attempts)
                    is { WorstFailure: not null, IsFinishedOnConnectedNodes: true }
            )
            ?.Id;

    public static bool OffersRerun(JobView job) =>
        job is { Pause: null, Definition.IsLocal: false }
        && (Find(job) is not null || job.Alerts.Any(alert => alert.Reason is MissReason.Misfire or MissReason.NoNode));
}

namespace Dcron.Application.RunReports;

/// <summary>Finds the run that an operator means by rerunning a job or one of its executions.</summary>
internal sealed class FailureFinder(IDcronClient client, WorkflowReader workflows, JobView job)
{
    /// <summary>Prefers a due time to later manual runs, because only its rerun continues the workflow.</summary>
    /// <returns>A run that needs no rerun, or null, if nothing has failed.</returns>
    public async Task<DueFate?> FindLatestAsync(CancellationToken cancel)
    {
        var scheduled = await workflows.FindLatestResultAsync(job, cancel);
        if (
            scheduled is { Fate: Fate.Open }
            || (scheduled is { IsFailure: true } or { HasMissedNodes: true } && !HasManualSuccessSince(scheduled))
        )
            return scheduled;
        var other = LatestFailure.Find(job) is { } id ? await FindOriginalAsync(id, cancel) : null;
        // A repeated request must not move on to a manual run that failed before the rerun.
        if (scheduled is { IsRerun: true } && scheduled.Entry.StartedAt >= other?.Due)
            return scheduled;
        return other ?? scheduled;
    }

    /// <summary>The state of the execution, or of the one that it has rerun.</summary>
    public async Task<DueFate?> FindOriginalAsync(ExecutionId id, CancellationToken cancel)
    {
        var run =
            id.Suffix.Length == 0
                ? null
                : await client.FindExecutionAsync(id, cancel, OutputScope.ForJob(job.Definition));
        return await workflows.GetDueTimeStateAsync(job, run?.InPlaceOf ?? id, cancel);
    }

    public bool HasManualSuccessSince(DueFate failure) =>
        job.LastOutcomes.Any(last =>
            last is { Outcome: Outcome.Succeeded, Execution.Suffix.Length: > 0 }
            && last.Execution.Due > failure.Due
            && !StoredReason.IsMarkedSucceeded(last.Outcome, last.Reason)
        );
}

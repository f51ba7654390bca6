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
            || (
                scheduled is { IsFailure: true } or { HasMissedNodes: true }
                && !await HasManualSuccessSinceAsync(scheduled, cancel)
            )
        )
            return scheduled;
        var other = LatestFailure.Find(job) is { } id ? await FindOriginalAsync(id, cancel) : null;
        // A repeated request must not move on to a manual run that failed before the rerun.
        if (scheduled is { IsRerun: true } && scheduled.Entry.StartedAt >= other?.Due)
            return scheduled;
        if (other is not null || scheduled is { CanRunAgain: true })
            return other ?? scheduled;
        return await FindUnscheduledSkipAsync(cancel) ?? scheduled;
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

    public async Task<bool> HasManualSuccessSinceAsync(DueFate failure, CancellationToken cancel)
    {
        var successes = job.LastOutcomes.Where(last =>
            last is { Outcome: Outcome.Succeeded, Execution.Suffix.Length: > 0 }
            && last.Execution.Due > failure.Due
            && !StoredReason.IsMarkedSucceeded(last.Outcome, last.Reason)
        );
        foreach (var last in successes)
        {
            // A backfill or rerun of a later due time did that due time's work. A trimmed run may have been manual.
            var run = await client.FindExecutionAsync(last.Execution, cancel, OutputScope.ForJob(job.Definition));
            if (run is null || !FillsDueTime(run))
                return true;
        }

        return false;
    }

    private static bool FillsDueTime(ExecutionView run) =>
        run is { Trigger: Trigger.Backfill, InPlaceOf: null }
        || DependencyInbox.FillsDueTime((run.InPlaceOf ?? run.Id).Suffix);

    // A skipped manual run, or a skip in the workflow of one or of a backfill, is no due time of this job's own.
    private async Task<DueFate?> FindUnscheduledSkipAsync(CancellationToken cancel) =>
        job
            .LastOutcomes.TakeWhile(last =>
                last.Outcome == Outcome.Skipped && !StoredReason.IsMarkedSucceeded(last.Outcome, last.Reason)
            )
            .FirstOrDefault(last => !StoredReason.Classify(last.Reason).IsIntended())
            is { Execution: { Suffix.Length: > 0 } skipped }
            ? await FindOriginalAsync(skipped, cancel)
            : null;
}

using Dcron.Application.Access;
using Dcron.Application.Errors;

namespace Dcron.Application.RunReports;

/// <param name="Execution">The execution that records the mark in the history.</param>
/// <param name="IsNew">False if the due time was already marked. It then keeps its first reason.</param>
public sealed record MarkResult(ExecutionId DueTime, ExecutionId Execution, bool IsNew);

/// <summary>Marks a due time that was repaired outside Dcron as succeeded, after checking its current state.</summary>
public sealed class MarkService(GuardedClient client, TimeProvider clock)
{
    /// <param name="id">Any execution of the due time, or the ID that a skipped one would have had.</param>
    /// <returns>Null if the job, execution or due time does not exist.</returns>
    /// <exception cref="RefusalException">The due time cannot be marked.</exception>
    public async Task<MarkResult?> MarkSucceededAsync(ExecutionId id, OperatorNote note, CancellationToken cancel)
    {
        Problem[] missing = string.IsNullOrWhiteSpace(note.Reason)
            ? [new Problem("reason", "is required", "loaded the file manually")]
            : [];
        RefusalException.ThrowIfAny([.. missing, .. note.Validate(clock.GetUtcNow())]);
        if (await client.FindJobForChangeAsync(id.Job, "job.mark-succeeded", cancel) is not { } job)
            return null;
        if (WatchedJobs.WhyMarkSucceededRefused(job.Definition) is { } local)
            throw CreateRejectionError(local);

        var original = (await client.FindExecutionAsync(id, cancel))?.InPlaceOf ?? id;
        if (original.Due > clock.GetUtcNow())
            throw CreateRejectionError($"{id} cannot be marked as succeeded because it is not due yet");
        if (await new WorkflowReader(client, clock).GetDueTimeStateAsync(job, original, cancel) is not { } due)
            return null;
        if (due is { Fate: Fate.Marked, Entry.Execution: { } earlier })
            return new MarkResult(due.RerunTarget, earlier, IsNew: false);
        if (!due.CanBeMarkedSucceeded)
            throw CreateRejectionError($"{id} cannot be marked as succeeded because {DescribeWhyNotMarkable(due)}");

        var failed = due.Entry.Execution ?? due.RerunTarget;
        var run = due.IsRerun ? await client.FindExecutionAsync(failed, cancel) : null;
        var suffix = $"s{StableHash.Compute(failed.ToString()):x16}";
        var mark = new JobCommand.MarkSucceeded(due.RerunTarget, suffix, note.Reason.Trim())
        {
            RequestedBy = note.Author,
            BackfillId = run is { Trigger: Trigger.Backfill, InPlaceOf: null } ? failed.Suffix : "",
            LatestCheckedResultAt = job.LastOutcomes.Max(last => (DateTimeOffset?)last.At),
        };
        var execution = due.RerunTarget with { Suffix = mark.Suffix };
        return await client.SendAsync(mark, cancel) switch
        {
            JobReply.Accepted accepted => new MarkResult(due.RerunTarget, execution, accepted.Change != JobChange.None),
            JobReply.NotFound => null,
            var reply => throw RefusalException.FromReply(reply),
        };
    }

    private static string DescribeWhyNotMarkable(DueFate due) =>
        due.Fate switch
        {
            Fate.Ran => due.IsRerun ? $"its rerun {due.Entry.Execution} already succeeded" : "it already succeeded",
            _ when due is { Fate: Fate.Open } or { Entry.Summary.IsFinished: false } =>
                $"{(due.IsRerun ? "its rerun" : "it")} is still running or queued; wait for it to finish, or kill it",
            Fate.Unknown => "the history has no result for it",
            _ => "the job is paused and may still run it; resume the job first",
        };

    private static RefusalException CreateRejectionError(string reason) =>
        RefusalException.FromReply(new JobReply.Refused(reason));
}

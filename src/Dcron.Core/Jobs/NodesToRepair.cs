namespace Dcron.Core.Jobs;

/// <summary>The nodes on which the latest run of a job for all nodes did not succeed. A run on named nodes changes only
/// their entries, so that its success does not hide the problems of the others.</summary>
/// <param name="Missed">The nodes that were skipped unintentionally.</param>
public sealed record NodesToRepair(ImmutableArray<string> Failed, ImmutableArray<string> Missed)
{
    /// <summary>Null if there is no such node.</summary>
    public static NodesToRepair? Create(ImmutableArray<string> failed, ImmutableArray<string> missed) =>
        failed.IsEmpty && missed.IsEmpty ? null : new(failed, missed);

    /// <summary>The failures that no retry has replaced or will replace.</summary>
    internal static IEnumerable<OpenAttempt> GetFinalFailures(OpenExecution open) =>
        open.Attempts.Where(attempt =>
            attempt.Result is { } result
            && FailureStreak.IsFailure(result.Outcome)
            && open.Attempts.OnNode(attempt.Id.Node)
                .All(other => other.Id.Number <= attempt.Id.Number || other.NeverStarted)
        );

    internal static NodesToRepair? AfterExecution(JobState job, OpenExecution open, Outcome outcome)
    {
        if (job.Definition.Target.Nodes is not null)
            return null;
        if (outcome is Outcome.Skipped or Outcome.Cancelled || job.BelongsToDeletedJob(open))
            return job.NodesToRepair;
        var earlier = open.Overrides is { Nodes.IsEmpty: false } ? job.NodesToRepair : null;
        var missed = open.Attempts.Where(attempt =>
            attempt is { Id.Number: 1, Result.Outcome: Outcome.Skipped }
            && !StoredReason.Classify(attempt.Result.Reason).IsIntended()
        );
        // A failed node that this run skipped, for example because its failures paused it, has not recovered.
        var failed = earlier?.Failed ?? job.NodesToRepair?.Failed.RemoveAll(node => !open.Attempts.OnNode(node).Any());
        return Create(Combine(failed ?? [], GetFinalFailures(open)), Combine(earlier?.Missed ?? [], missed));

        ImmutableArray<string> Combine(ImmutableArray<string> known, IEnumerable<OpenAttempt> added) =>
            [
                .. known
                    .Where(node => open.Attempts.OnNode(node).All(attempt => attempt.NeverStarted))
                    .Union(added.Select(attempt => attempt.Id.Node)),
            ];
    }
}

namespace Dcron.Core.Jobs;

/// <summary>Tracks the nodes that a run on named nodes has repaired. That run, or the failed one, may stay open for an
/// absent node, so the outcomes of executions do not show it.</summary>
public static class RepairedNodes
{
    /// <summary>Whether the job has failed on nodes, all of which have since been repaired or retired.</summary>
    public static bool CoverAllFailures(JobState job, Func<string, bool> isRetired)
    {
        if (job.Definition.Target.Nodes is not null)
            return false;
        var failed = (job.NodesToRepair?.Failed ?? []).Concat(
            job.Open.SelectMany(NodesToRepair.GetFinalFailures).Select(attempt => attempt.Id.Node)
        );
        return failed
            .Select(node => job.RepairedNodeNames?.Contains(node) == true || isRetired(node))
            .DefaultIfEmpty(false)
            .All(isSettled => isSettled);
    }

    internal static ImmutableHashSet<string>? Apply(JobState job, OpenExecution open, JobEvent.AttemptFinished e)
    {
        var (known, node) = (job.RepairedNodeNames, e.Attempt.Node);
        if (job.Definition.Target.Nodes is not null)
            return null;
        var isNamed = open.Overrides is { Nodes.IsEmpty: false };
        if (FailureStreak.IsFailure(e.Result.Outcome))
            known = known?.Remove(node);
        else if (isNamed && e.Result.Outcome == Outcome.Succeeded && !HasLaterFailure(job, open))
            known = (known ?? []).Add(node);
        else if (
            !isNamed
            && job is { NodesToRepair: null, Open: [var oldest, ..] }
            && oldest.Attempts.CountInPhase(AttemptPhase.Ended) == 0
        )
            known = null; // No failure is left that the entries could cover.
        return known is { IsEmpty: false } ? known : null;
    }

    private static bool HasLaterFailure(JobState job, OpenExecution open) =>
        job.Last.Any(end => end.Execution.Due > open.Due && FailureStreak.IsFailure(end.Outcome));
}

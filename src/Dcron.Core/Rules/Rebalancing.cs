using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>Gives a node that has just arrived its share of the attempts that are already armed. Otherwise, after
/// several restarts, the freeze of one node delays most of the cluster's work.</summary>
public static class Rebalancing
{
    /// <summary>With more nodes, none holds a large share.</summary>
    public const int MaxNodes = 20;

    /// <summary>With more open executions in a partition, moving them would itself delay jobs.</summary>
    public const int MaxOpenExecutions = 1000;

    // The time for revoking an attempt and arming it again.
    private static readonly TimeSpan MinNotice = TimeSpan.FromSeconds(1);

    public static ImmutableArray<AttemptId> FindAttemptsToMove(JobState job, PlanningContext context)
    {
        // These attempts must share a node. OverlapRules.GetMoveDeadline moves their job once they have run.
        if (job.Definition.Overlap != OverlapPolicy.Allow && job.Open.Length > 1)
            return [];
        return
        [
            .. from open in job.Open
            from attempt in open.Attempts.Take(1)
            where
                attempt.Phase == AttemptPhase.Armed
                && attempt.StartAt > context.Now + MinNotice
                // An unanswered revocation of an older revision counts as part of an edit, and blocks the job.
                && open.Revision == job.Revision
                // After a store rollback, an attempt that leaves its executor counts as lost.
                && !(attempt.PlannedAt <= context.LatestStoreRollback?.At)
                && !context.HasAttemptStarted(attempt.Id)
                && Targeting.FindNode(context.Nodes, attempt.On) is not null
                && FindNewNode(job, context, open, attempt) is not null
            select attempt.Id,
        ];
    }

    /// <summary>Each attempt moves only after its node has confirmed that it will not start it.</summary>
    public static void Revoke(Decision decision, ImmutableArray<AttemptId> attempts) =>
        decision.Emit(
            new JobEvent.AttemptsRevoked(decision.Job.Name, decision.Now, attempts, "another node has arrived")
        );

    /// <summary>The node that would have got the attempt, had it been available at the time. Null if there is none.</summary>
    internal static NodeInfo? FindNewNode(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        OpenAttempt attempt
    ) =>
        job.Definition is { Target: { Nodes: 1, Place: PlacementPolicy.Random }, Crontab: null }
        && open is { IsScheduled: true, Withdrawn: false, KillReason: null, Attempts.Length: 1 }
        && Placement.ChooseNodes(job, context, open.Id) is [var chosen]
        && chosen.AvailableSince > attempt.PlannedAt
        && chosen.Incarnation != attempt.On
            ? chosen
            : null;
}

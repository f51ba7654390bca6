using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>The rules for unplaced attempts. They wait for earlier executions, then for a concurrency slot, then for an
/// eligible node.</summary>
public static class PendingPlacement
{
    /// <summary>The placeholder node of an execution that has not been placed yet.</summary>
    internal static readonly NodeInfo PlaceholderNode = new(
        "",
        default,
        ImmutableSortedDictionary<string, string>.Empty
    );

    /// <summary>Whether the attempt has never had a node.</summary>
    internal static bool HasPlaceholderNode(AttemptId id) => id.Node == PlaceholderNode.Name;

    internal static void PlanUnplacedExecution(
        Decision decision,
        ExecutionId id,
        Trigger trigger,
        DateTimeOffset startAt
    ) =>
        PlanUnplacedExecution(
            decision,
            Planning.CreatePlannedEvent(decision.Job, decision.Now, id, trigger, [PlaceholderNode], startAt)
        );

    /// <param name="planned">Must have one attempt, on <see cref="PlaceholderNode"/>.</param>
    internal static void PlanUnplacedExecution(Decision decision, JobEvent.ExecutionPlanned planned)
    {
        decision.Emit(planned);
        var attempt = new AttemptId(planned.Execution, PlaceholderNode.Name, 1);
        decision.Emit(new JobEvent.AttemptMoved(planned.Job, decision.Now, attempt, null));
    }

    internal static void PlaceWaitingAttempts(Decision decision)
    {
        if (!decision.Job.HasAttemptInPhase(AttemptPhase.Unplaced))
            return;
        var seen = decision.Job;
        foreach (var open in seen.Open.OrderBy(o => o.Due).ThenBy(o => o.Id.Suffix, StringComparer.Ordinal))
        {
            foreach (var attempt in open.Attempts)
            {
                var wasUnplaced = attempt.Phase == AttemptPhase.Unplaced;
                // Placing another attempt may have ended this attempt.
                if (wasUnplaced && FindIfStillUnplaced(decision, seen, open, attempt) is { } still)
                    PlaceOrSkip(decision, still, attempt);
                if (decision.State is null)
                    return;
            }
        }
    }

    // Up to 1,000 attempts may be waiting, so search the job's state again only in the rare case that the state has
    // changed.
    private static OpenExecution? FindIfStillUnplaced(
        Decision decision,
        JobState seen,
        OpenExecution open,
        OpenAttempt attempt
    )
    {
        if (ReferenceEquals(decision.State, seen))
            return open;
        if (decision.State?.FindOpenExecution(open.Id) is not { } current)
            return null;
        return current.Attempts.Any(a => a.Id == attempt.Id && a.Phase == AttemptPhase.Unplaced) ? current : null;
    }

    private static void PlaceOrSkip(Decision decision, OpenExecution open, OpenAttempt attempt)
    {
        var job = decision.Job;
        var context = decision.Context;
        if (OverlapRules.GetPlacementConstraint(job, context, open, attempt.Id).BlockingExecution is { } before)
            ApplyOverlapPolicy(decision, open, attempt, before);
        if (FindIfStillUnplaced(decision, job, open, attempt) is not { } still)
            return;

        job = decision.Job;
        var place = OverlapRules.GetPlacementConstraint(job, context, still, attempt.Id);
        if (place.BlockingExecution is not null)
            return;
        if (place.RequiredNode is { } only)
        {
            var isExcluded = AttemptResultRules.GetExcludedNodes(still, attempt.Id).Contains(only.Name);
            if (isExcluded || WaitsForSlot(job, context, still, attempt))
                return;
            var to = new PlannedAttempt(only.Name, only.Incarnation, attempt.Id.Number, attempt.StartAt);
            decision.Emit(new JobEvent.AttemptMoved(job.Name, decision.Now, attempt.Id, to));
            return;
        }

        if (WaitsForSlot(job, context, still, attempt) || TryPlace(decision, still, attempt))
            return;
        if (HasNodeWaitTimedOut(job, context, attempt))
            Skip(decision, attempt.Id, Targeting.WhyNoEligibleNode(job.Definition.EffectiveTarget, context.Nodes));
    }

    private static void Skip(Decision decision, AttemptId id, string reason) =>
        AttemptResultRules.FinishAttempt(
            decision,
            id,
            new AttemptResult(Outcome.Skipped, null, reason, null, decision.Now)
        );

    // Handles a due attempt that an earlier execution blocks. A retry belongs to a started execution, so it waits under
    // any policy.
    private static void ApplyOverlapPolicy(
        Decision decision,
        OpenExecution open,
        OpenAttempt attempt,
        OpenExecution before
    )
    {
        if (attempt.Id.Number > 1 || attempt.StartAt > decision.Now)
            return;
        switch (decision.Job.Definition.Overlap)
        {
            case OverlapPolicy.Skip:
                Skip(decision, attempt.Id, $"overlap: {before.Id} was still open");
                break;
            case OverlapPolicy.Replace:
                foreach (var other in decision.Job.Open)
                    if (other.Id != open.Id && (OverlapRules.IsEarlierInQueue(other, open) || other.Forced))
                        Kills.Kill(decision, other.Id, $"replaced by {open.Id}");
                break;
        }
    }

    private static bool HasNodeWaitTimedOut(JobState job, PlanningContext context, OpenAttempt attempt) =>
        context.Now >= GetNodeWaitStart(job, context, attempt) + GetNodeWaitTimeout(job, context);

    // The wait for a node begins only after the waits for earlier executions and for a slot.
    private static DateTimeOffset GetNodeWaitStart(JobState job, PlanningContext context, OpenAttempt attempt) =>
        context.GetNodeWaitStart(
            job.Definition.EffectiveTarget,
            GetUnblockedTime(job.Definition, job.Last, context.Slots.GetLastRequestTime(attempt.Id), attempt.StartAt)
                ?? attempt.StartAt
        );

    /// <summary>When an overdue attempt was unblocked by the previous execution, or last requested a slot. Null if it
    /// waited for neither.</summary>
    /// <param name="last">The outcomes of the job's latest executions.</param>
    /// <param name="asked">When the attempt last requested a slot, or null if it never did.</param>
    public static DateTimeOffset? GetUnblockedTime(
        JobDefinition job,
        LastOutcomeList last,
        DateTimeOffset? asked,
        DateTimeOffset startAt
    )
    {
        var neverWaits = job is { Overlap: OverlapPolicy.Allow, PauseAfterFailures: 0 };
        DateTimeOffset? ended = null;
        for (var i = 0; !neverWaits && ended is null && i < last.Count; i++)
            ended = last[i] is { Outcome: not Outcome.Skipped } run ? run.At : null;
        var turn = Instants.Latest(asked, ended);
        return turn > startAt ? turn : null;
    }

    /// <summary>Whether an unplaced attempt must first wait for a slot. Its grace period for a node does not elapse
    /// meanwhile.</summary>
    private static bool WaitsForSlot(JobState job, PlanningContext context, OpenExecution open, OpenAttempt attempt) =>
        context.Slots.HasConcurrencyLimit(job.Definition)
        && !context.Slots.IsGranted(attempt.Id)
        && CountAttemptsWhenPlaced(job, context, open, attempt) > 0;

    public static string WhyUnplaced(JobState job, PlanningContext context, OpenExecution open, OpenAttempt attempt) =>
        WaitsForSlot(job, context, open, attempt)
            ? $"waiting for a slot under the concurrency limit {string.Join(" and ", context.Slots.GetLimitNames(job.Definition))}"
            : "waiting for a node: " + Targeting.WhyNoEligibleNode(job.Definition.EffectiveTarget, context.Nodes);

    /// <summary>The number of attempts that placement would create, or 0 if no node is eligible.</summary>
    internal static int CountAttemptsWhenPlaced(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        OpenAttempt attempt
    ) => ChooseNodes(job, context, open, attempt).Count;

    private static IReadOnlyList<NodeInfo> ChooseNodes(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        OpenAttempt attempt
    )
    {
        var isFirstPlacement = HasPlaceholderNode(attempt.Id) && open.Attempts.Length == 1;
        if (isFirstPlacement)
            return Placement.ChooseNodes(job, context, open.Id);
        if (
            Placement.ChooseUnusedNode(job, context, open.Id, AttemptResultRules.GetExcludedNodes(open, attempt.Id)) is
            { } other
        )
            return [other];
        return [];
    }

    internal static TimeSpan GetNodeWaitTimeout(JobState job, PlanningContext context) =>
        job.Definition.Target.Wait ?? context.DefaultNodeWaitTimeout;

    /// <summary>Assigns a node to an unplaced attempt. The first placement of a multi-node execution adds an attempt
    /// per node. Returns false if no node is eligible.</summary>
    private static bool TryPlace(Decision decision, OpenExecution open, OpenAttempt attempt)
    {
        var job = decision.Job;
        var nodes = ChooseNodes(job, decision.Context, open, attempt);
        if (nodes.Count == 0)
            return false;
        decision.Emit(new JobEvent.AttemptMoved(job.Name, decision.Now, attempt.Id, PlanOnNode(nodes[0])));
        foreach (var node in nodes.Skip(1))
            decision.Emit(new JobEvent.AttemptPlanned(job.Name, decision.Now, open.Id, PlanOnNode(node)));
        return true;

        // An attempt that has had a node keeps its start time, which includes that node's offset.
        PlannedAttempt PlanOnNode(NodeInfo node)
        {
            var startAt = attempt.StartAt;
            if (HasPlaceholderNode(attempt.Id))
                startAt = Planning.GetStartTimeOnNode(node, job, open.Trigger, startAt, decision.Now);
            return new(node.Name, node.Incarnation, attempt.Id.Number, startAt);
        }
    }
}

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
        var affected = FindAffectedNodes(decision);
        Misfires.SkipAttemptsMissedInOutage(decision, affected);
        if (affected is null && decision.State is not null)
            AbsentNodes.EndExpiredWaits(decision);
        if (decision.State is not { } seen)
            return;
        foreach (var open in seen.Open.OrderBy(o => o.Due).ThenBy(o => o.Id.Suffix, StringComparer.Ordinal))
        {
            if (open.Attempts.CountInPhase(AttemptPhase.Unplaced) == 0)
                continue;
            var attempts =
                affected is null || open.Attempts.Length == 1
                    ? open.Attempts.Unplaced
                    : affected.SelectMany(open.Attempts.OnNode);
            PlaceEach(decision, seen, open, attempts);
        }
    }

    private static void PlaceEach(
        Decision decision,
        JobState seen,
        OpenExecution open,
        IEnumerable<OpenAttempt> attempts
    )
    {
        // Placing one attempt may end another.
        foreach (var attempt in attempts)
            if (
                attempt.Phase == AttemptPhase.Unplaced
                && FindIfStillUnplaced(decision, seen, open, attempt) is { } still
            )
                PlaceOrSkip(decision, still, attempt);
    }

    /// <summary>The nodes whose results or slots caused this decision, or null if it may concern any node. The
    /// attempts of the other nodes, perhaps thousands, are checked once per second.</summary>
    private static List<string>? FindAffectedNodes(Decision decision)
    {
        var job = decision.Job;
        if (job.Definition.Target.Nodes is not null || decision.Steps is [{ StateBefore.IsRevoking: true }, ..])
            return null;
        var nodes = decision
            .Context.Slots.GrantedAttempts.Where(a => a.Execution.Job == job.Name)
            .Select(a => a.Node)
            .ToList();
        foreach (var e in decision.Events)
        {
            if (
                e is JobEvent.AttemptFinished finished
                && !MayOnlyAwaitAbsentNodes(decision, finished.Attempt.Execution)
            )
                nodes.Add(finished.Attempt.Node);
            else if (e is JobEvent.AttemptMoved moved)
                nodes.Add(moved.OriginalAttempt.Node);
            else if (e is not JobEvent.AttemptPlanned)
                return null;
        }

        return nodes.Count == 0 || Planning.HasRunToPlan(job, decision.Now) ? null : nodes;
    }

    private static bool MayOnlyAwaitAbsentNodes(Decision decision, ExecutionId id) =>
        decision.Job.FindOpenExecution(id) is { Attempts.PlacedCount: 0 }
        && !decision.Context.Slots.HasConcurrencyLimit(decision.Job.Definition);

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
        return current.FindAttempt(attempt.Id) is { Phase: AttemptPhase.Unplaced } ? current : null;
    }

    private static void PlaceOrSkip(Decision decision, OpenExecution open, OpenAttempt attempt)
    {
        var job = decision.Job;
        var context = decision.Context;
        var isBound = NodeGroups.IsBoundToNode(job, open, attempt.Id);
        if (isBound && NodeGroups.FindEligibleNode(job, context, attempt.Id.Node) is null)
            return;
        if (isBound && job.Definition.Target.Independent)
            IndependentNodes.ApplyPolicies(decision, open, attempt);
        else if (OverlapRules.GetPlacementConstraint(job, context, open, attempt.Id).BlockingExecution is { } before)
            ApplyOverlapPolicy(decision, open, attempt, before);
        if (FindIfStillUnplaced(decision, job, open, attempt) is not { } still)
            return;

        job = decision.Job;
        var place = OverlapRules.GetPlacementConstraint(job, context, still, attempt.Id);
        if (place.BlockingExecution is not null)
            return;
        if (place.RequiredNode is { } only)
        {
            var isExcluded = AttemptResultRules.GetExcludedNodes(job, still, attempt.Id).Contains(only.Name);
            if (isExcluded || WaitsForSlot(job, context, still, attempt))
                return;
            var to = new PlannedAttempt(only.Name, only.Incarnation, attempt.Id.Number, attempt.StartAt);
            decision.Emit(new JobEvent.AttemptMoved(job.Name, decision.Now, attempt.Id, to));
            return;
        }

        if (WaitsForGroup(job, context, still, attempt) || WaitsForSlot(job, context, still, attempt))
            return;
        if (TryPlace(decision, still, attempt))
            return;
        if (
            !isBound
            && context.Now >= GetNodeWaitStart(job, context, still, attempt) + GetNodeWaitTimeout(job, context)
        )
            Skip(decision, attempt.Id, NodeGroups.WhyNoEligibleNode(job, context, still));
    }

    internal static void Skip(Decision decision, AttemptId id, string reason) =>
        AttemptResultRules.FinishAttempt(
            decision,
            id,
            new AttemptResult(Outcome.Skipped, null, reason, null, decision.Now)
        );

    // Handles a due attempt that an earlier execution blocks. A retry or the next node of a rolling run belongs to a
    // started execution, so it waits under any policy.
    private static void ApplyOverlapPolicy(
        Decision decision,
        OpenExecution open,
        OpenAttempt attempt,
        OpenExecution before
    )
    {
        if (attempt.Id.Number > 1 || open.Attempts.HasBegun || attempt.StartAt > decision.Now)
            return;
        if (ExpectedResults.DelayOverlapPolicy(decision.Job, decision.Context))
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

    private static DateTimeOffset GetNodeWaitStart(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        OpenAttempt attempt
    ) => context.GetNodeWaitStart(NodeGroups.GetAwaitedTarget(job, open), GetReadyTime(job, context, open, attempt));

    // An attempt needs a node only after its waits for earlier executions and for a slot.
    internal static DateTimeOffset GetReadyTime(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        OpenAttempt attempt
    )
    {
        var ended = job.Last;
        // While the named nodes are away, later runs come and go on other nodes. They must not prolong the wait.
        if (open.Overrides is { Nodes.IsEmpty: false })
            ended = [.. ended.Where(end => end.Execution.Due <= attempt.StartAt)];

        var asked = context.Slots.GetLastRequestTime(attempt.Id);
        return GetUnblockedTime(job.Definition, ended, asked, attempt.StartAt) ?? attempt.StartAt;
    }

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
        var neverWaits = job is { Overlap: OverlapPolicy.Allow, PauseAfterFailures: 0 } or { Target.Independent: true };
        DateTimeOffset? ended = null;
        for (var i = 0; !neverWaits && ended is null && i < last.Count; i++)
            ended = last[i] is { Outcome: not Outcome.Skipped } run ? run.At : null;
        var turn = Instants.Latest(asked, ended);
        return turn > startAt ? turn : null;
    }

    /// <summary>Whether an unplaced attempt must first wait for a slot. Its grace period for a node does not elapse
    /// meanwhile. A grant is too small if more nodes would start together than when it was requested.</summary>
    private static bool WaitsForSlot(JobState job, PlanningContext context, OpenExecution open, OpenAttempt attempt) =>
        context.Slots.HasConcurrencyLimit(job.Definition)
        && CountSlotsNeeded(job, context, open, attempt) > context.Slots.CountGrantedSlots(attempt.Id)
        && !(job.Definition.Target.Independent && IsFirstPlacement(open, attempt));

    private static bool WaitsForGroup(JobState job, PlanningContext context, OpenExecution open, OpenAttempt attempt) =>
        IsFirstPlacement(open, attempt) && NodeGroups.IsGroupUnknown(job, context, open.Overrides);

    public static string WhyUnplaced(JobState job, PlanningContext context, OpenExecution open, OpenAttempt attempt)
    {
        if (WaitsForGroup(job, context, open, attempt))
            return "waiting for the new scheduler to read the list of nodes";
        if (WaitsForSlot(job, context, open, attempt))
            return $"waiting for a slot under the concurrency limit {string.Join(" and ", context.Slots.GetLimitNames(job.Definition))}";
        if (IndependentNodes.IsPaused(job, open, attempt.Id))
            return StoredReason.FormatPausedNode(job.Name, attempt.Id.Node);
        if (NodeGroups.IsBoundToNode(job, open, attempt.Id))
            return StoredReason.FormatAwaited(attempt.Id.Node);
        return
            ChooseNodes(job, context, open, attempt).Count > 0
            && OverlapRules.GetPlacementConstraint(job, context, open, attempt.Id).BlockingExecution is { } ahead
            ? $"overlap: waiting for {ahead.Id} to finish"
            : "waiting for a node: " + NodeGroups.WhyNoEligibleNode(job, context, open);
    }

    /// <summary>The number of slots to request for the attempt, or 0 if no node is eligible.</summary>
    internal static int CountSlotsNeeded(JobState job, PlanningContext context, OpenExecution open, OpenAttempt attempt)
    {
        var count = WaitsForGroup(job, context, open, attempt) ? 0 : ChooseNodes(job, context, open, attempt).Count;
        return IsRolling(job, context, count) ? 1 : count;
    }

    // A fixed number of nodes start together if the limits are large enough. Otherwise each takes its own turn.
    private static bool IsRolling(JobState job, PlanningContext context, int nodeCount) =>
        nodeCount > 1
        && context.Slots.Limits.GetLowestLimit(job.Definition) is { } limit
        && (job.Definition.Target.Nodes is null || nodeCount > limit);

    private static bool IsFirstPlacement(OpenExecution open, OpenAttempt attempt) =>
        HasPlaceholderNode(attempt.Id) && open.Attempts.Length == 1;

    private static IReadOnlyList<NodeInfo> ChooseNodes(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        OpenAttempt attempt
    )
    {
        if (IsFirstPlacement(open, attempt))
            return open.Overrides is { Nodes: [_, ..] named }
                ? Placement.GetNamedNodes(job, context, named)
                : Placement.ChooseNodes(job, context, open.Id);
        if (IndependentNodes.IsPaused(job, open, attempt.Id))
            return [];
        var isBound = NodeGroups.IsBoundToNode(job, open, attempt.Id);
        var waitedForTurn = attempt.On == default;
        if ((isBound || waitedForTurn) && NodeGroups.FindEligibleNode(job, context, attempt.Id.Node) is { } own)
            return [own];
        if (isBound)
            return [];
        var taken = AttemptResultRules.GetExcludedNodes(job, open, attempt.Id);
        return Placement.ChooseUnusedNode(job, context, open.Id, taken) is { } other ? [other] : [];
    }

    internal static TimeSpan GetNodeWaitTimeout(JobState job, PlanningContext context) =>
        job.Definition.Target.Wait ?? context.DefaultNodeWaitTimeout;

    /// <summary>Assigns a node to an unplaced attempt. The first placement of a multi-node execution adds an attempt
    /// per node. Returns false if no node is eligible.</summary>
    private static bool TryPlace(Decision decision, OpenExecution open, OpenAttempt attempt)
    {
        var job = decision.Job;
        var nodes = ChooseNodes(job, decision.Context, open, attempt);
        if (IsFirstPlacement(open, attempt))
            return TryPlaceExecution(decision, open, nodes);
        if (nodes is not [var node])
            return false;
        var to = new PlannedAttempt(node.Name, node.Incarnation, attempt.Id.Number, attempt.StartAt);
        decision.Emit(new JobEvent.AttemptMoved(job.Name, decision.Now, attempt.Id, to));
        return true;
    }

    private static bool TryPlaceExecution(Decision decision, OpenExecution open, IReadOnlyList<NodeInfo> nodes)
    {
        var job = decision.Job;
        if (job.Definition.Target.Independent)
        {
            if (!NodeGroups.TryReplacePlaceholder(decision, open, nodes, armedCount: 0))
                return false;
            var group = decision.Job.FindOpenExecution(open.Id)!;
            PlaceEach(decision, decision.Job, group, group.Attempts);
            return true;
        }

        // A rolling run has been granted one slot, which it must not hold during a node's offset.
        var armedCount = nodes.Count;
        if (IsRolling(job, decision.Context, nodes.Count))
            armedCount = job.Definition.HasNodeOffsets ? 0 : 1;
        return nodes.Count > 0 && NodeGroups.TryReplacePlaceholder(decision, open, nodes, armedCount);
    }
}

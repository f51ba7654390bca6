using System.Collections.Immutable;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>Creates the attempts of an execution on a group: all nodes of the target, or those that a manual run
/// names. Each node of the group gets an attempt, which never moves to another node. It is unplaced while the node is
/// absent or waits for its turn.</summary>
public static class NodeGroups
{
    // One waiting node keeps the attempts of the whole group in memory and in the job's view.
    private const int MaxAttemptsKeptOpen = 10_000;

    public static bool IsBoundToNode(JobState job, OpenExecution open, AttemptId attempt) =>
        RunsOnGroup(job, open) && !PendingPlacement.HasPlaceholderNode(attempt);

    internal static bool RunsOnGroup(JobState job, OpenExecution open) =>
        job.Definition.Target.Nodes is null || open.Overrides is { Nodes.IsEmpty: false };

    /// <summary>How many executions may stay open for one node.</summary>
    internal static int GetMaxBacklog(OpenExecution open) =>
        Math.Clamp(MaxAttemptsKeptOpen / open.Attempts.Length, 2, OverlapRules.MaxQueuedExecutions);

    /// <summary>Null if the node is not connected, is drained or no longer matches the target.</summary>
    internal static NodeInfo? FindEligibleNode(JobState job, PlanningContext context, string name) =>
        Targeting.FindNode(context.Nodes, name) is { } node && Targeting.Matches(job.Definition.EffectiveTarget, node)
            ? node
            : null;

    /// <summary>The nodes that the execution waits for. Only their shutdown prolongs the wait.</summary>
    internal static Target GetAwaitedTarget(JobState job, OpenExecution open) =>
        open.Overrides is { Nodes: [_, ..] named }
            ? job.Definition.EffectiveTarget with
            {
                AllowedNodes = [.. named],
            }
            : job.Definition.EffectiveTarget;

    internal static string WhyNoEligibleNode(JobState job, PlanningContext context, OpenExecution open) =>
        open.Overrides is { Nodes: [_, ..] named }
            ? $"no eligible node: the named nodes are down, drained or outside the target ({NameList.Summarize(named)})"
        : Targeting.GetEligibleNodes(job.Definition.EffectiveTarget, context.Nodes).Count > 0
            ? "no eligible node: every matching node is down, is drained or already has an attempt of this execution"
        : Targeting.WhyNoEligibleNode(job.Definition.EffectiveTarget, context.Nodes);

    internal static IEnumerable<NodeInfo> GetAbsentNodes(JobState job, PlanningContext context)
    {
        var target = job.Definition.EffectiveTarget;
        return context.ExpectedNodes.Where(node =>
            Targeting.FindNode(context.Nodes, node.Name) is null && Targeting.Matches(target, node)
        );
    }

    /// <summary>Opens an execution that was planned on connected nodes, and completes its group if it has
    /// one.</summary>
    internal static Decision Open(Decision decision, JobEvent.ExecutionPlanned planned, DateTimeOffset startAt)
    {
        if (decision.Job.Definition.Target.Nodes is not null)
            return decision.Emit(planned);
        if (!IsGroupUnknown(decision.Job, decision.Context, planned.Overrides))
            return OpenOnGroup(decision, planned, startAt);
        var placeholder = new PlannedAttempt(PendingPlacement.PlaceholderNode.Name, On: default, 1, startAt);
        PendingPlacement.PlanUnplacedExecution(decision, planned with { Attempts = [placeholder] });
        return decision;
    }

    /// <summary>Whether an execution must wait for the list of nodes. Without it, the absent nodes would get no attempt,
    /// and the execution would succeed without a trace of them.</summary>
    internal static bool IsGroupUnknown(JobState job, PlanningContext context, RunOverrides? overrides) =>
        context.IsAwaitingExpectedNodes
        && job.Definition.Target.Nodes is null
        && overrides is not { Nodes.IsEmpty: false };

    private static Decision OpenOnGroup(Decision decision, JobEvent.ExecutionPlanned planned, DateTimeOffset startAt)
    {
        var job = decision.Job;
        var mayWait = job.Definition.Target.Independent && !planned.IgnoresOverlapPolicy;
        var connected = planned.Attempts.Select(a =>
            mayWait && !IndependentNodes.IsFree(job, a.Node) ? a with { On = default } : a
        );
        var absent = planned.Overrides is { Nodes.IsEmpty: false } ? [] : GetAbsentNodes(job, decision.Context);
        ImmutableArray<PlannedAttempt> attempts =
        [
            .. connected,
            .. absent.Select(node => PlanWaiting(decision, node.Name, planned.Trigger, startAt)),
        ];
        decision.Emit(planned with { Attempts = attempts });
        foreach (var attempt in attempts)
            UnplaceIfWaiting(decision, planned.Execution, attempt);
        return decision;
    }

    /// <summary>Replaces the placeholder of an execution that had to wait with an attempt for each node.</summary>
    /// <param name="nodes">The connected nodes.</param>
    /// <param name="armedCount">How many of them are armed now. The others wait for their turn.</param>
    /// <returns>False if there is no node.</returns>
    internal static bool TryReplacePlaceholder(
        Decision decision,
        OpenExecution open,
        IReadOnlyList<NodeInfo> nodes,
        int armedCount
    )
    {
        var job = decision.Job;
        var placeholder = open.Attempts[0];
        var names = nodes.Select(node => node.Name);
        if (open.Overrides is { Nodes: [_, ..] named })
            names = names.Union(named);
        else if (job.Definition.Target.Nodes is null)
            names = names.Concat(GetAbsentNodes(job, decision.Context).Select(node => node.Name));

        foreach (var (i, name) in names.Index())
        {
            var attempt = PlanWaiting(decision, name, open.Trigger, placeholder.StartAt);
            if (i < armedCount)
                attempt = attempt with { On = nodes[i].Incarnation };
            if (i == 0)
                decision.Emit(new JobEvent.AttemptMoved(job.Name, decision.Now, placeholder.Id, attempt));
            else
                decision.Emit(new JobEvent.AttemptPlanned(job.Name, decision.Now, open.Id, attempt));
            UnplaceIfWaiting(decision, open.Id, attempt);
        }

        return !ReferenceEquals(job, decision.Job);
    }

    /// <summary>Includes nodes that have just become available in the executions that were armed ahead without
    /// them.</summary>
    public static void HandleNodesArrived(Decision decision, IEnumerable<string> names)
    {
        var job = decision.Job;
        if (job is not { Definition.Target.Nodes: null, Pause: null, Deleted: false })
            return;
        var nodes = names.Select(name => FindEligibleNode(job, decision.Context, name)).OfType<NodeInfo>().ToList();
        foreach (var open in job.Open)
            if (
                open is { IsScheduled: true, Withdrawn: false, KillReason: null }
                && open.Due > decision.Now
                && IsBoundToNode(job, open, open.Attempts[0].Id)
                && !AttemptResultRules.IsLostAndExcludedByCalendar(job, open)
            )
                AddNewNodes(decision, open, nodes);
    }

    /// <summary>Adds the nodes that have arrived since the execution was planned.</summary>
    internal static void AddNewNodes(Decision decision, OpenExecution open, IEnumerable<NodeInfo> nodes)
    {
        var startAt = open.IsScheduled ? decision.Job.Definition.GetPlannedStart(open.Due) : decision.Now;
        foreach (var node in nodes.Where(node => !open.Attempts.OnNode(node.Name).Any()))
        {
            var attempt = PlanWaiting(decision, node.Name, open.Trigger, startAt);
            decision.Emit(new JobEvent.AttemptPlanned(open.Id.Job, decision.Now, open.Id, attempt));
            UnplaceIfWaiting(decision, open.Id, attempt);
        }
    }

    private static PlannedAttempt PlanWaiting(
        Decision decision,
        string node,
        Trigger trigger,
        DateTimeOffset startAt
    ) => new(node, On: default, 1, Planning.GetStartTimeOnNode(node, decision.Job, trigger, startAt, decision.Now));

    // A separate event, which every release can replay.
    private static void UnplaceIfWaiting(Decision decision, ExecutionId id, PlannedAttempt attempt)
    {
        if (attempt.On == default)
            decision.Emit(new JobEvent.AttemptMoved(id.Job, decision.Now, new(id, attempt.Node, attempt.Number), null));
    }
}

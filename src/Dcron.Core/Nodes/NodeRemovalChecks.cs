namespace Dcron.Core.Nodes;

/// <summary>Safety checks for removing a node or handing over the active scheduler. Each returns an objection as a
/// sentence, or null if the operation is safe.</summary>
public static class NodeRemovalChecks
{
    public static string? WhyUnsafeToLeave(NodeView node, ImmutableArray<NodeView> nodes) =>
        IsScheduler(node) && !nodes.Any(n => n.Name != node.Name && IsScheduler(n) && IsUp(n))
            ? $"'{node.Name}' is the only scheduler node that is up. Without it, no jobs are scheduled."
            : null;

    /// <param name="down">The nodes to be declared dead.</param>
    public static string? WhyUnsafeToDown(IReadOnlyCollection<NodeView> down, ImmutableArray<NodeView> nodes)
    {
        if (down.FirstOrDefault(n => n.Status != NodeStatus.Unreachable) is { } living)
            return $"'{living.Name}' is still reachable. Downing a node stops it immediately, along with everything it is running. "
                + "Have it leave gracefully instead.";
        var schedulers = nodes.Where(IsScheduler).ToList();
        var silent = schedulers.Count(n => n.Status == NodeStatus.Unreachable);
        if (2 * silent < schedulers.Count || !down.Any(IsScheduler))
            return null;
        return $"{silent} of {schedulers.Count} scheduler nodes are unreachable. "
            + "If they are still running, they are the surviving side of the partition, and jobs would run twice. Confirm that they are stopped first.";
    }

    /// <param name="scheduler">The node with the active scheduler.</param>
    public static string? WhyUnsafeToHandOver(NodeView scheduler, ImmutableArray<NodeView> nodes)
    {
        if (!nodes.Any(n => n.Name != scheduler.Name && IsScheduler(n) && IsUp(n)))
            return $"No standby scheduler node is up to take over from '{scheduler.Name}'.";
        if (scheduler.Running - scheduler.Adoptable is not (> 0 and var atRisk))
            return null;
        return $"'{scheduler.Name}' will leave and rejoin the cluster, and it has running attempts ({atRisk}). "
            + "They are killed if they outlast its dcron.node.drain-timeout. Drain it first.";
    }

    private static bool IsScheduler(NodeView node) => node.Roles.Contains(NodeRoles.Scheduler);

    private static bool IsUp(NodeView node) => node.Status == NodeStatus.Up;
}

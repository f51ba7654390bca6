using Dcron.Core.Nodes;

namespace Dcron.Core.Health;

/// <summary>Whether jobs would keep running after the loss of any one machine.</summary>
/// <param name="Survives">Null if it depends on a store whose replication is unknown.</param>
public sealed record FailureTolerance(bool? Survives, string Reason)
{
    /// <param name="storeTolerance">How many more members the store can lose, or null if unknown.</param>
    public static FailureTolerance Evaluate(IReadOnlyList<NodeView> nodes, int? storeTolerance)
    {
        var up = nodes.Where(node => node.Status == NodeStatus.Up).ToList();
        if (up.Count(node => node.Roles.Contains(NodeRoles.Scheduler)) < 2)
            return new(false, "No standby scheduler is up.");
        if (storeTolerance < 1)
            return new(false, "The store would lose its quorum.");
        if (up.Count(node => node.Drain is null && node.Roles.Contains(NodeRoles.Executor)) < 2)
            return new(false, "No second executor could take over the jobs.");
        return storeTolerance is null
            ? new(null, "A standby scheduler is up, but this node cannot see whether the store is replicated.")
            : new(true, "A standby scheduler is up, and the store would keep its quorum.");
    }
}

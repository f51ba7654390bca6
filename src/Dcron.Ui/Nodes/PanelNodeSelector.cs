using Dcron.Core.Health;

namespace Dcron.Ui.Nodes;

/// <summary>Selects the nodes that a panel shows in a large cluster.</summary>
internal static class PanelNodeSelector
{
    public const int MaxShown = 24;

    /// <summary>Scheduler nodes first, then nodes that need attention.</summary>
    public static IEnumerable<NodeView> SelectNodesToShow(ClusterView cluster) =>
        cluster
            .Members.OrderBy(node => !node.Roles.Contains(NodeRoles.Scheduler))
            .ThenBy(node => node is { Status: NodeStatus.Up, Warning: null })
            .Take(MaxShown);
}

using Dcron.Core.Health;
using Dcron.Core.Nodes;

namespace Dcron.Ui.Nodes;

/// <summary>Which of perhaps thousands of nodes a panel has room for.</summary>
internal static class FewNodes
{
    public const int Max = 24;

    /// <summary>Those that may schedule, then those that need a look.</summary>
    public static IEnumerable<NodeView> Of(ClusterView cluster) =>
        cluster.Members.OrderBy(node => !node.Roles.Contains(NodeRoles.Scheduler)).ThenBy(node => node is { Status: "up", Warning: null }).Take(Max);
}

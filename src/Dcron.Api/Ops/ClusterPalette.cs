using Dcron.Core.Health;
using Dcron.Core.Updates;

namespace Dcron.Api.Ops;

/// <summary>Ops commands for cluster membership.</summary>
internal static class ClusterPalette
{
    public static OpsPalette Create(IDcronClient client, NodeService nodes, UpdateRing updates) =>
        new(
            "cluster",
            "manage cluster nodes",
            [
                OpsCommand
                    .Create("show", "list nodes with their status, roles and load", async (_, cancel) =>
                        FormatNodes(await client.ListNodesAsync(cancel))
                    )
                    .WithRequiredPermission(Right.See),
                OpsCommand
                    .Create("status", "show the active scheduler and cluster health", async (_, cancel) =>
                        FormatStatus(await client.GetClusterStatusAsync(cancel))
                    )
                    .WithRequiredPermission(Right.See),
                .. MemberCommands.CreateMembershipCommands(nodes),
                new OpsCommand("tail", "follow membership changes and failovers", [], (_, cancel) =>
                    OpsTail.FollowAsync(updates, updates.LastSequenceNumber, FormatUpdate, cancel)
                )
                {
                    RunsUntilCancelled = true,
                }.WithRequiredPermission(Right.See),
            ]
        );

    private static IEnumerable<string> FormatNodes(IEnumerable<NodeView> nodes) =>
        OpsTable.Format(["NODE", "ADDRESS", "STATUS", "ROLES", "TAGS", "ARMED", "RUNNING"], nodes.Select(ToTableRow));

    private static string[] ToTableRow(NodeView node)
    {
        var status = node.Status.ToWireName() + (node.Drain is null ? "" : ", drained");
        var tags = string.Join(' ', node.Tags.Select(tag => $"{tag.Key}={tag.Value}"));
        var roles = string.Join(',', node.Roles);
        return [node.Name, node.Address, status, roles, tags, $"{node.Armed}", $"{node.Running}"];
    }

    private static IEnumerable<string> FormatStatus(ClusterView cluster)
    {
        yield return $"{cluster.SchedulerNode} ({cluster.SchedulerAddress}) is the active scheduler in term {cluster.Term}, "
            + $"since {Instants.Format(cluster.Since)}";
        var up = cluster.Members.Count(m => m.Status == NodeStatus.Up);
        var writing = cluster.Partitions - cluster.PartitionsDown;
        yield return $"{up} of {cluster.Members.Length} nodes are up, {writing} of {cluster.Partitions} partitions can write";
        if (cluster.GetAbsentNodes() is [_, ..] absent)
            yield return $"absent: {NameList.Summarize(absent.ConvertAll(node => node.Name))}";
        foreach (var stall in cluster.Stalls ?? [])
            yield return stall.Summary;
        foreach (var pause in cluster.Pauses)
            yield return $"paused: {pause.ScopeDescription}{(pause.Reason.Length > 0 ? $" ({pause.Reason})" : "")}";
        foreach (var node in cluster.Members.Where(m => m.Warning is not null))
            yield return $"warning: node {node.Name}: {node.Warning}";
    }

    private static string? FormatUpdate(NumberedUpdate one) =>
        one.Update switch
        {
            Update.NodeUp up => $"{FormatTime(up)} node {up.Node} ({up.Address}) is up",
            Update.NodeGone gone => $"{FormatTime(gone)} node {gone.Node} ({gone.Address}) left the cluster",
            Update.TermBegan began => $"{FormatTime(began)} term {began.Term} began on node {began.Node}",
            _ => null,
        };

    private static string FormatTime(Update update) => Instants.FormatWithMilliseconds(update.At);
}

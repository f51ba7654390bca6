using Dcron.Actors.Client;
using Dcron.Application.Events;
using Dcron.Application.Nodes;
using Dcron.Core.Health;
using Dcron.Core.Identity;
using Dcron.Core.Nodes;
using Dcron.Core.Updates;

namespace Dcron.Api.Ops;

/// <summary>The members of the cluster.</summary>
internal static class ClusterPalette
{
    public static OpsPalette Of(IDcronClient client, NodeService nodes, UpdateRing updates) => new("cluster", "the nodes of the cluster",
    [
        OpsCommand.Of("show", "the nodes, with status, roles and what they run", async (_, cancel) => Rows(await client.ListNodesAsync(cancel)))
            .Needs(Right.See),
        OpsCommand.Of("status", "who schedules, and whether all is well", async (_, cancel) => Status(await client.ShowClusterAsync(cancel)))
            .Needs(Right.See),
        .. MemberCommands.OfCluster(nodes),
        new OpsCommand("tail", "nodes and schedulers as they come and go", [], (_, cancel) => OpsTail.FollowAsync(updates, updates.Last, Say, cancel))
        {
            IsEndless = true,
        }.Needs(Right.See),
    ]);

    private static IEnumerable<string> Rows(IEnumerable<NodeView> nodes) => OpsTable.Lines(
        ["NODE", "ADDRESS", "STATUS", "ROLES", "TAGS", "ARMED", "RUNNING"],
        nodes.Select(Row));

    private static string[] Row(NodeView node)
    {
        var status = node.Drain is null ? node.Status : $"{node.Status}, drained";
        var tags = string.Join(' ', node.Tags.Select(tag => $"{tag.Key}={tag.Value}"));
        return [node.Name, node.Address, status, string.Join(',', node.Roles), tags, $"{node.Armed}", $"{node.Running}"];
    }

    private static IEnumerable<string> Status(ClusterView cluster)
    {
        yield return $"{cluster.SchedulerNode} ({cluster.SchedulerAddress}) schedules in term {cluster.Term}, since {Instants.Text(cluster.Since)}";
        var (up, writing) = (cluster.Members.Count(m => m.Status == "up"), cluster.Partitions - cluster.PartitionsDown);
        yield return $"{up} of {cluster.Members.Length} nodes are up, {writing} of {cluster.Partitions} partitions can write";
        foreach (var stall in cluster.Stalls ?? []) yield return stall.Summary;
        foreach (var pause in cluster.Pauses) yield return $"paused: {pause.Covers}{(pause.Reason.Length > 0 ? $" ({pause.Reason})" : "")}";
        foreach (var node in cluster.Members.Where(m => m.Warning is not null)) yield return $"warning: node {node.Name}: {node.Warning}";
    }

    private static string? Say(NumberedUpdate one) => one.Update switch
    {
        Update.NodeUp up => $"{At(up)} node {up.Node} ({up.Address}) is up",
        Update.NodeGone gone => $"{At(gone)} node {gone.Node} ({gone.Address}) is gone",
        Update.TermBegan began => $"{At(began)} term {began.Term} began on node {began.Node}",
        _ => null,
    };

    private static string At(Update update) => Instants.TextInMilliseconds(update.At);
}

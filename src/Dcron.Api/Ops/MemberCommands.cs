using System.Collections.Immutable;
using Dcron.Actors.Client;
using Dcron.Application.Nodes;
using Dcron.Core.Definitions;
using Dcron.Core.Rules;

namespace Dcron.Api.Ops;

/// <summary>Ops commands that change membership or drain nodes. Unsafe requests are rejected; only <c>dcron cluster ... --force</c> overrides that.</summary>
internal static class MemberCommands
{
    private static readonly OpsArgument Node = new("node", "-n", "node name");
    private static readonly OpsArgument Reason = new("reason", "-r", "reason for the action", Required: false);

    public static ImmutableArray<OpsCommand> OfCluster(NodeService nodes) =>
    [
        OpsCommand.Of(
            "join",
            "join another node's cluster, if this node has not discovered one",
            (values, cancel) => JoinAsync(nodes, values["address"], cancel),
            new OpsArgument("address", "-a", "host:port of the other node")),
        OpsCommand.Of("leave", "shut a node down gracefully and remove it", (values, cancel) => LeaveAsync(nodes, values, cancel), Node, Reason),
        OpsCommand.Of("down", "mark an unreachable node as down", (values, cancel) => DownAsync(nodes, values, cancel), Node, Reason),
        OpsCommand.Of("down-unreachable", "mark all unreachable nodes as down", (values, cancel) => DownAsync(nodes, values, cancel), Reason),
    ];

    public static ImmutableArray<OpsCommand> OfWork(IDcronClient client, NodeService nodes) =>
    [
        OpsCommand.Of("drain", "drain a node; running attempts will finish", (values, cancel) => DrainAsync(nodes, values, cancel), Node, Reason),
        OpsCommand.Of("undrain", "let a drained node accept work again", (values, cancel) => UndrainAsync(client, values["node"], cancel), Node),
    ];

    private static async Task<IEnumerable<string>> JoinAsync(NodeService nodes, string address, CancellationToken cancel)
    {
        await nodes.JoinAsync(address, cancel);
        return [$"joining {address}; run 'cluster status' to check progress"];
    }

    // Unlike the HTTP API, this command succeeds for an unknown node, and scripts may rely on that.
    private static async Task<IEnumerable<string>> UndrainAsync(IDcronClient client, string node, CancellationToken cancel) =>
        [(await client.UndrainNodeAsync(node, cancel)).Drain is null ? $"{node} was not drained" : $"undrained {node}"];

    private static async Task<IEnumerable<string>> LeaveAsync(NodeService nodes, OpsValues values, CancellationToken cancel)
    {
        await nodes.LeaveAsync(values["node"], NoteOf(values), force: false, cancel);
        return [$"{values["node"]} is leaving"];
    }

    private static async Task<IEnumerable<string>> DownAsync(NodeService nodes, OpsValues values, CancellationToken cancel) =>
        (await nodes.DownAsync(values.Find("node"), NoteOf(values), force: false, cancel)).Select(node => $"{node} is marked as down")
            .DefaultIfEmpty("all nodes are reachable");

    private static async Task<IEnumerable<string>> DrainAsync(NodeService nodes, OpsValues values, CancellationToken cancel)
    {
        var (_, tied) = await nodes.DrainAsync(values["node"], NoteOf(values), cancel);
        var said = $"drained {values["node"]}; run 'cluster show' to see its remaining attempts";
        return PinnedJobs.Warn(values["node"], [.. (tied ?? []).Select(job => job.Value)]) is { } warning ? [said, warning] : [said];
    }

    private static OperatorNote NoteOf(OpsValues values) => new(values.Find("reason") ?? "", "ops");
}

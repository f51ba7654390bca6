using Dcron.Core.Rules;

namespace Dcron.Api.Ops;

/// <summary>Ops commands for membership and draining. Only the CLI's <c>--force</c> overrides safety checks.</summary>
internal static class MemberCommands
{
    private static readonly OpsArgument NodeArgument = new("node", "-n", "node name");
    private static readonly OpsArgument ReasonArgument = new("reason", "-r", "reason for the action", Required: false);

    public static ImmutableArray<OpsCommand> CreateMembershipCommands(NodeService nodes) =>
        [
            OpsCommand.Create(
                "join",
                "join another node's cluster, if this node has not discovered one",
                (values, cancel) => JoinAsync(nodes, values["address"], cancel),
                new OpsArgument("address", "-a", "host:port of the other node")
            ),
            OpsCommand.Create(
                "leave",
                "shut a node down gracefully and remove it",
                (values, cancel) => LeaveAsync(nodes, values, cancel),
                NodeArgument,
                ReasonArgument
            ),
            OpsCommand.Create(
                "down",
                "mark an unreachable node as down",
                (values, cancel) => DownNodesAsync(nodes, values, cancel),
                NodeArgument,
                ReasonArgument
            ),
            OpsCommand.Create(
                "down-unreachable",
                "mark all unreachable nodes as down",
                (values, cancel) => DownNodesAsync(nodes, values, cancel),
                ReasonArgument
            ),
        ];

    public static ImmutableArray<OpsCommand> CreateDrainCommands(IDcronClient client, NodeService nodes) =>
        [
            OpsCommand.Create(
                "drain",
                "drain a node; running attempts will finish",
                (values, cancel) => DrainAsync(nodes, values, cancel),
                NodeArgument,
                ReasonArgument
            ),
            OpsCommand.Create(
                "undrain",
                "let a drained node accept work again",
                (values, cancel) => UndrainAsync(client, values["node"], cancel),
                NodeArgument
            ),
        ];

    private static async Task<IEnumerable<string>> JoinAsync(
        NodeService nodes,
        string address,
        CancellationToken cancel
    )
    {
        await nodes.JoinAsync(address, cancel);
        return [$"joining {address}; run 'cluster status' to check progress"];
    }

    // Unlike the HTTP API, this command succeeds for an unknown node. Scripts may rely on that.
    private static async Task<IEnumerable<string>> UndrainAsync(
        IDcronClient client,
        string node,
        CancellationToken cancel
    ) =>
        [(await client.UndrainNodeAsync(node, cancel)).Drain is null ? $"{node} was not drained" : $"undrained {node}"];

    private static async Task<IEnumerable<string>> LeaveAsync(
        NodeService nodes,
        OpsArgumentValues values,
        CancellationToken cancel
    )
    {
        await nodes.LeaveAsync(values["node"], CreateOperatorNote(values), force: false, cancel);
        return [$"{values["node"]} is leaving"];
    }

    private static async Task<IEnumerable<string>> DownNodesAsync(
        NodeService nodes,
        OpsArgumentValues values,
        CancellationToken cancel
    ) =>
        (await nodes.MarkDownAsync(values.GetOptional("node"), CreateOperatorNote(values), force: false, cancel))
            .Select(node => $"{node} is marked as down")
            .DefaultIfEmpty("all nodes are reachable");

    private static async Task<IEnumerable<string>> DrainAsync(
        NodeService nodes,
        OpsArgumentValues values,
        CancellationToken cancel
    )
    {
        var (_, pinned) = await nodes.DrainAsync(values["node"], CreateOperatorNote(values), cancel);
        var message = $"drained {values["node"]}; run 'cluster show' to see its remaining attempts";
        return PinnedJobs.GetDrainWarning(values["node"], [.. (pinned ?? []).Select(job => job.Value)]) is { } warning
            ? [message, warning]
            : [message];
    }

    private static OperatorNote CreateOperatorNote(OpsArgumentValues values) =>
        new(values.GetOptional("reason") ?? "", "ops");
}

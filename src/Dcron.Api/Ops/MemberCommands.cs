using System.Collections.Immutable;
using System.Net;
using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;

namespace Dcron.Api.Ops;

/// <summary>The commands that change who is in the cluster and who works. What would do harm is refused; only <c>dcron cluster ... --force</c> does it all the same.</summary>
internal static class MemberCommands
{
    private const string By = "ops";

    private static readonly OpsArgument Node = new("node", "-n", "the node's name");
    private static readonly OpsArgument Reason = new("reason", "-r", "why", Required: false);

    /// <param name="system">Null: this process has none.</param>
    public static ImmutableArray<OpsCommand> OfCluster(IDcronClient client, ActorSystem? system) =>
    [
        OpsCommand.Of(
            "join",
            "makes this node join the cluster of another, when it has found none by itself",
            (values, _) => Task.FromResult(Join(system, values["address"])),
            new OpsArgument("address", "-a", "host:port of the other node")),
        OpsCommand.Of("leave", "makes a node stop in order and leave", (values, cancel) => LeaveAsync(client, values, cancel), Node, Reason),
        OpsCommand.Of("down", "lets a node that does not answer count as dead", (values, cancel) => DownAsync(client, values, cancel), Node, Reason),
        OpsCommand.Of("down-unreachable", "the same for every node that does not answer", (values, cancel) => DownAsync(client, values, cancel), Reason),
    ];

    public static ImmutableArray<OpsCommand> OfWork(IDcronClient client, IJobProjection jobs) =>
    [
        OpsCommand.Of("drain", "takes a node out of work; what runs there may end", (values, cancel) => DrainAsync(client, jobs, values, cancel), Node, Reason),
        OpsCommand.Of(
            "undrain",
            "lets a drained node work again",
            async (values, cancel) => (await client.UndrainNodeAsync(values["node"], cancel)).Drain is null ? [$"{values["node"]} was not drained"] : [$"undrained {values["node"]}"],
            Node),
    ];

    private static IEnumerable<string> Join(ActorSystem? system, string address)
    {
        if (system is null) throw new OpsRefusedException("This process has no actor system.");
        var cluster = Cluster.Get(system);
        if (cluster.SelfMember.Status is MemberStatus.Up or MemberStatus.Joining or MemberStatus.WeaklyUp)
            throw new OpsRefusedException("This node is in a cluster already; a node changes its cluster by its configuration and a restart.");
        if (!IPEndPoint.TryParse(address, out _) && address.Split(':') is not [{ Length: > 0 }, _]) throw new OpsRefusedException($"'{address}' is not host:port.");
        var colon = address.LastIndexOf(':');
        if (!int.TryParse(address[(colon + 1)..], out var port)) throw new OpsRefusedException($"'{address}' is not host:port.");
        cluster.Join(cluster.SelfAddress.WithHost(address[..colon]).WithPort(port));
        return [$"joining {address}; cluster status tells whether it has"];
    }

    private static async Task<IEnumerable<string>> LeaveAsync(IDcronClient client, OpsValues values, CancellationToken cancel)
    {
        var nodes = await client.ListNodesAsync(cancel);
        var node = Find(nodes, values["node"]);
        Refuse(Departures.WhyNotLeave(node, nodes));
        if (!await client.LeaveAsync(node.Name, rejoin: false, Why(values), cancel))
            throw new OpsRefusedException($"Node '{node.Name}' does not answer, so it cannot leave in order. If it is dead: cluster down -n {node.Name}.");
        return [$"{node.Name} is leaving"];
    }

    private static async Task<IEnumerable<string>> DownAsync(IDcronClient client, OpsValues values, CancellationToken cancel)
    {
        var nodes = await client.ListNodesAsync(cancel);
        NodeView[] down = values.Find("node") is { } name ? [Find(nodes, name)] : [.. nodes.Where(node => node.Status == "unreachable")];
        if (down.Length == 0) return ["every node answers"];
        Refuse(Departures.WhyNotDown(down, nodes));
        await client.DownAsync([.. down.Select(node => node.Name)], Why(values), cancel);
        return down.Select(node => $"{node.Name} counts as dead");
    }

    private static async Task<IEnumerable<string>> DrainAsync(IDcronClient client, IJobProjection jobs, OpsValues values, CancellationToken cancel)
    {
        var nodes = await client.ListNodesAsync(cancel);
        var node = Find(nodes, values["node"]);
        if (!node.Roles.Contains(NodeRoles.Executor)) throw new OpsRefusedException($"Node '{node.Name}' has no role executor: it runs no work that could be drained.");
        await client.DrainNodeAsync(new DrainNode(node.Name, values.Find("reason") ?? "", By), cancel);
        var said = $"drained {node.Name}; cluster show tells what is left there";
        return TiedJobs.Warn(node.Name, [.. TiedJobs.To(node, nodes, jobs.Current.Jobs).Select(job => job.Value)]) is { } warning ? [said, warning] : [said];
    }

    private static NodeView Find(ImmutableArray<NodeView> nodes, string name) =>
        nodes.FirstOrDefault(node => node.Name == name) ?? throw new OpsRefusedException($"There is no node '{name}'; there are {string.Join(", ", nodes.Select(node => node.Name))}.");

    private static void Refuse(string? harm)
    {
        if (harm is not null) throw new OpsRefusedException(harm);
    }

    private static string Why(OpsValues values) => values.Find("reason") is { } reason ? $"{By}: {reason}" : By;
}

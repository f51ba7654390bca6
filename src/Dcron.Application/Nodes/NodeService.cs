using System.Net;
using Akka.Cluster;
using Dcron.Application.Access;
using Dcron.Application.Errors;

namespace Dcron.Application.Nodes;

/// <summary>
/// Lists, joins, retires, downs and drains nodes, and hands over the scheduler. Operations that would harm the cluster
/// must be forced.
/// </summary>
/// <param name="system">Null if this process has no actor system.</param>
public sealed class NodeService(
    IDcronClient client,
    IJobProjection jobs,
    CallerContext access,
    TimeProvider clock,
    ActorSystem? system = null
)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Joins this node to the cluster at the given address. The node must not be in a cluster yet.</summary>
    public async Task JoinAsync(string address, CancellationToken cancel)
    {
        var cluster = Cluster.Get(system ?? throw Refusal("This process has no actor system."));
        if (cluster.SelfMember.Status is MemberStatus.Up or MemberStatus.Joining or MemberStatus.WeaklyUp)
            throw Refusal(
                "This node is already in a cluster. To move it to another, change its configuration and restart it."
            );
        var colon = address.LastIndexOf(':');
        if (
            colon < 1
            || (!IPEndPoint.TryParse(address, out _) && address.IndexOf(':') != colon)
            || !int.TryParse(address[(colon + 1)..], out var port)
        )
            throw Refusal($"'{address}' is not a valid host:port address.");
        await access.RunAuthorizedChangeAsync(
            Right.Administer,
            new Change("node.join", "cluster", $"through {address}"),
            () =>
            {
                // Cluster.Join would give up after a second and return to the configured seed nodes. Passing the
                // address as a seed node makes Akka retry it until a node answers.
                var seed = cluster.SelfAddress.WithHost(address[..colon]).WithPort(port);
                cluster.JoinSeedNodes([seed, .. cluster.Settings.SeedNodes.Except([seed, cluster.SelfAddress])]);
                return Task.FromResult(true);
            },
            cancel
        );
    }

    public async Task LeaveAsync(string name, OperatorNote note, bool force, CancellationToken cancel)
    {
        var why = ValidateAndFormatNote(note);
        var nodes = await client.ListMembersAndNodeAsync(name, cancel);
        ThrowIfUnsafeUnlessForced(NodeRemovalChecks.WhyUnsafeToLeave(await GetAsync(name, cancel), nodes), force);
        if (await client.RequestNodeLeaveAsync(name, rejoin: false, why, cancel))
            return;
        throw Refusal(
            $"Node '{name}' is not responding, so it cannot leave gracefully. "
                + $"If it is dead, mark it as down with dcron cluster down {name} or POST /api/cluster/down."
        );
    }

    /// <summary>Offline nodes are listed only if the query asks for them.</summary>
    public async Task<List<NodeView>> ListAsync(NodeQuery query, CancellationToken cancel) =>
        query.Filter(
            query.SelectsOfflineNodes
                ? (await client.GetClusterStatusAsync(cancel)).GetOfflineNodes().Select(node => node.ToView())
                : await client.ListNodesAsync(cancel)
        );

    /// <summary>An absent node is not found, because scripts wait for a node that way.</summary>
    public Task<NodeView> GetAsync(string name, CancellationToken cancel) =>
        client.GetConnectedNodeAsync(name, jobs, cancel);

    public async Task RetireAsync(string name, OperatorNote note, CancellationToken cancel)
    {
        var why = ValidateAndFormatNote(note);
        await client.RequireNodeRecordsAsync(cancel);
        if ((await client.RetireNodeAsync(name, why, cancel)).Record is not { } record)
            throw new RefusalException(
                ProblemKind.NodeNotFound,
                $"Node '{Excerpt.TruncateForErrorMessage(name)}' is not known. Run 'dcron node list --status absent' to list the absent nodes."
            );
        if (record.State != NodeState.Retired)
            throw Refusal(
                $"Node '{name}' is still in the cluster. Run 'dcron cluster leave {name}' to shut it down and retire it."
            );
    }

    /// <param name="name">If null, all unreachable nodes are downed.</param>
    /// <returns>The names of the downed nodes.</returns>
    public async Task<string[]> MarkDownAsync(string? name, OperatorNote note, bool force, CancellationToken cancel)
    {
        var why = ValidateAndFormatNote(note);
        var nodes = await client.ListNodesAsync(cancel);
        var isAbsent = nodes.All(node => node.Name != name);
        if (name is not null && isAbsent && jobs.Current.AwaitedNodes.Any(node => node.Name == name))
        {
            await client.DownNodesAsync([name], why, cancel);
            return [name];
        }

        NodeView[] down = name is null
            ? [.. nodes.Where(node => node.Status == NodeStatus.Unreachable)]
            : [await GetAsync(name, cancel)];
        ThrowIfUnsafeUnlessForced(NodeRemovalChecks.WhyUnsafeToDown(down, nodes), force);
        var names = Array.ConvertAll(down, node => node.Name);
        if (names.Length > 0)
            await client.DownNodesAsync(names, why, cancel);
        return names;
    }

    /// <summary>Runs the checks of <see cref="HandOverAsync"/> and returns the current cluster state.</summary>
    public async Task<ClusterView> CheckHandOverAsync(bool force, CancellationToken cancel)
    {
        var cluster = await client.GetClusterStatusAsync(cancel);
        var scheduler = cluster.Members.GetNodeByName(cluster.SchedulerNode, jobs);
        ThrowIfUnsafeUnlessForced(NodeRemovalChecks.WhyUnsafeToHandOver(scheduler, cluster.Members), force);
        return cluster;
    }

    /// <returns>The cluster before the handover.</returns>
    public async Task<ClusterView> HandOverAsync(OperatorNote note, bool force, CancellationToken cancel)
    {
        var why = ValidateAndFormatNote(note);
        var cluster = await CheckHandOverAsync(force, cancel);
        if (await client.RequestNodeLeaveAsync(cluster.SchedulerNode, rejoin: true, why, cancel))
            return cluster;
        throw Refusal(
            $"Node '{cluster.SchedulerNode}' is the active scheduler but is not responding to this request. Check its log."
        );
    }

    /// <returns>The result, and the jobs that no other node can run. The jobs are null until the read model is
    /// complete.</returns>
    public async Task<(DrainAnswer Answer, IReadOnlyList<JobId>? PinnedJobs)> DrainAsync(
        string name,
        OperatorNote note,
        CancellationToken cancel
    )
    {
        var nodes = await client.ListNodesAsync(cancel);
        var answer = await client.DrainNodeAsync(new DrainNode(name, note.Reason, note.Author), cancel);
        if (jobs.Current is not { IsFullyLoaded: true } all)
            return (answer, null);
        return (answer, PinnedJobs.FindJobsPinnedTo(nodes.GetNodeByName(name, jobs), nodes, all.Jobs));
    }

    /// <returns>The attempts that remain on the node, or null if it does not respond.</returns>
    public async Task<NodeAttempts?> WaitForAttemptsToEndAsync(
        string name,
        DateTimeOffset until,
        CancellationToken cancel
    )
    {
        while (true)
        {
            var left = await client.GetNodeAttemptsAsync(name, cancel);
            if (left is { IsEmpty: true } || clock.GetUtcNow() >= until)
                return left;
            await Task.Delay(PollInterval, clock, cancel);
        }
    }

    public async Task<DrainAnswer> UndrainAsync(string name, CancellationToken cancel)
    {
        var answer = await client.UndrainNodeAsync(name, cancel);
        // A drained node may have left the cluster, so check membership only if the node was not drained. The lookup
        // throws for an unknown name.
        if (answer.Drain is null)
            _ = await GetAsync(name, cancel);
        return answer;
    }

    private static RefusalException Refusal(string why) => new(ProblemKind.ClusterRefused, why);

    private static void ThrowIfUnsafeUnlessForced(string? harm, bool force)
    {
        if (harm is not null && !force)
            throw new RefusalException(ProblemKind.ClusterRefused, harm) { CanBeForced = true };
    }

    private string ValidateAndFormatNote(OperatorNote note)
    {
        RefusalException.ThrowIfAny(note.Validate(clock.GetUtcNow()));
        return note.LogText;
    }
}

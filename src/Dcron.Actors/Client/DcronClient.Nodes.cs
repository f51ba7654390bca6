using Akka.Actor;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Client;

// Node queries and commands.
public sealed partial class DcronClient
{
    /// <summary>A node's attempts beyond this limit are counted but not listed.</summary>
    private const int MaxListedAttempts = 1000;

    public async Task<NodeAttempts?> ShowAttemptsAsync(string node, CancellationToken cancel) =>
        peers.Executor(node) is { } executor
            ? await TryAskAsync<NodeAttempts>(executor, new AskAttempts(MaxListedAttempts), cancel)
            : null;

    public Task<DrainAnswer> DrainNodeAsync(DrainNode drain, CancellationToken cancel) =>
        AskSchedulerAsync<DrainAnswer>(drain, cancel);

    public Task<DrainAnswer> UndrainNodeAsync(string node, CancellationToken cancel) =>
        AskSchedulerAsync<DrainAnswer>(new UndrainNode(node), cancel);

    public async Task<ImmutableArray<MembersSeen>> CompareMembersAsync(CancellationToken cancel)
    {
        var schedulers = (await ListNodesAsync(cancel))
            .Where(n => n.Roles.Contains(NodeRoles.Scheduler))
            .Select(n => n.Name)
            .ToList();
        var answers = await Task.WhenAll(
            schedulers.Select(s =>
                peers.Directory(s) is { } asked
                    ? TryAskAsync<NodesShown>(asked, new AskNodes(), cancel)
                    : Task.FromResult<NodesShown?>(null)
            )
        );
        return
        [
            .. schedulers.Zip(answers, (by, seen) =>
                new MembersSeen(
                    by,
                    seen?.Nodes.ToImmutableSortedDictionary(n => n.Name, n => n.Status, StringComparer.Ordinal)
                )
            ),
        ];
    }

    public async Task<bool> LeaveAsync(string node, bool rejoin, string why, CancellationToken cancel) =>
        peers.Directory(node) is { } asked
        && await TryAskAsync<Departing>(asked, new LeaveCluster(rejoin, why), cancel) is not null;

    public async Task DownAsync(IReadOnlyCollection<string> nodes, string why, CancellationToken cancel)
    {
        var down = new DownNodes(nodes, why);
        await directory.Ask<Departing>(down, DirectoryTimeout, cancel);
        // No answer is awaited: downing has to work without a scheduler, and one of an earlier release ignores this.
        scheduler.Tell(down, ActorRefs.NoSender);
    }

    /// <summary>Returns null if the recipient does not respond in time.</summary>
    private static async Task<T?> TryAskAsync<T>(ICanTell asked, object message, CancellationToken cancel)
        where T : class
    {
        try
        {
            return await asked.Ask<T>(message, DirectoryTimeout, cancel);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }
}

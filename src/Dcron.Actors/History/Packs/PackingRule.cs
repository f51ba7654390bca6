using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;
using Dcron.Core.Nodes;

namespace Dcron.Actors.History.Packs;

/// <summary>When ends are packed: while there are many. A few are better off in rows, where one job's are read without those of others.</summary>
/// <param name="above">Plain ends a second.</param>
/// <param name="allReadPacks">Whether no node would miss what is packed. Asked until the first pack is written: after that such a node does not start.</param>
public sealed class PackingRule(int above, Func<Task<bool>> allReadPacks, TimeProvider clock)
{
    private const int WindowSeconds = 10;

    private long windowStart = clock.GetTimestamp();
    private long count;
    private Task<bool>? allRead;

    /// <summary>For the history of a node of this cluster.</summary>
    public static PackingRule In(ActorSystem system, int above, FormatGate? formats, TimeProvider clock) => new(
        above,
        async () => formats?.AllAdmit(StoreFormat.V2) != false && await AllReadPacksAsync([.. Cluster.Get(system).State.Members
            .Where(member => member.HasRole(NodeRoles.Scheduler))
            .Select(member => system.ActorSelection(new RootActorPath(member.Address) / "user" / ClusterPeers.HistoryName))]),
        clock);

    internal static async Task<bool> AllReadPacksAsync(IReadOnlyList<ICanTell> histories)
    {
        try
        {
            var answers = await Task.WhenAll(histories.Select(h => h.Ask<HistoryHealth>(AskHistoryHealth.Instance, TimeSpan.FromSeconds(WindowSeconds))));
            return answers.Length > 0 && answers.All(health => health.ReadsPacks);
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    /// <summary>Counts the plain ends of a write. No write waits for the answers of other nodes.</summary>
    internal bool Packs(int ends, bool hasPacks)
    {
        if (clock.GetElapsedTime(windowStart).TotalSeconds >= WindowSeconds) (windowStart, count, allRead) = (clock.GetTimestamp(), 0, null);
        count += ends;
        return count > (long)above * WindowSeconds && (hasPacks || (allRead ??= allReadPacks()) is { IsCompletedSuccessfully: true, Result: true });
    }
}

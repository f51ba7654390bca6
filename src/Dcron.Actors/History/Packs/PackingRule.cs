using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.History.Packs;

/// <summary>Enables packing only under high load. Otherwise rows are better, because one job's rows can be read without
/// reading other jobs' results.</summary>
/// <param name="thresholdPerSecond">Counts only packable results.</param>
/// <param name="checkAllNodesReadPacks">Checked only until the first pack is written, after which older nodes refuse to
/// start.</param>
public sealed class PackingRule(int thresholdPerSecond, Func<Task<bool>> checkAllNodesReadPacks, TimeProvider clock)
{
    private const int WindowSeconds = 10;

    private long windowStart = clock.GetTimestamp();
    private long resultsInWindow;
    private Task<bool>? packSupportCheck;

    public static PackingRule ForCluster(ActorSystem system, int above, FormatGate? formats, TimeProvider clock)
    {
        return new(above, CheckAsync, clock);

        async Task<bool> CheckAsync()
        {
            if (formats?.AllMembersAccept(StoreFormat.V2) == false)
                return false;
            var schedulers = Cluster.Get(system).State.Members.Where(member => member.HasRole(NodeRoles.Scheduler));
            var paths = schedulers.Select(member =>
                new RootActorPath(member.Address) / "user" / ClusterPeers.HistoryName
            );
            return await CanAllNodesReadPacksAsync([.. paths.Select(path => system.ActorSelection(path))]);
        }
    }

    internal static async Task<bool> CanAllNodesReadPacksAsync(IReadOnlyList<ICanTell> histories)
    {
        try
        {
            var timeout = TimeSpan.FromSeconds(WindowSeconds);
            var asks = histories.Select(history => history.Ask<HistoryHealth>(AskHistoryHealth.Instance, timeout));
            var answers = await Task.WhenAll(asks);
            return answers.Length > 0 && answers.All(health => health.ReadsPacks);
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    /// <summary>Counts a write's packable results and decides whether to pack. It never waits for other
    /// nodes.</summary>
    internal bool ShouldPack(int results, bool hasPacks)
    {
        if (clock.GetElapsedTime(windowStart).TotalSeconds >= WindowSeconds)
        {
            windowStart = clock.GetTimestamp();
            resultsInWindow = 0;
            packSupportCheck = null;
        }
        resultsInWindow += results;
        if (resultsInWindow <= (long)thresholdPerSecond * WindowSeconds)
            return false;
        return hasPacks
            || (packSupportCheck ??= checkAllNodesReadPacks()) is { IsCompletedSuccessfully: true, Result: true };
    }
}

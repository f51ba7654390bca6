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

    public static PackingRule ForCluster(ActorSystem system, int above, FormatGate? formats, TimeProvider clock) =>
        new(
            above,
            async () =>
                formats?.AllMembersAccept(StoreFormat.V2) != false
                && await CanAllNodesReadPacksAsync([
                    .. Cluster
                        .Get(system)
                        .State.Members.Where(member => member.HasRole(NodeRoles.Scheduler))
                        .Select(member =>
                            system.ActorSelection(new RootActorPath(member.Address) / "user" / ClusterPeers.HistoryName)
                        ),
                ]),
            clock
        );

    internal static async Task<bool> CanAllNodesReadPacksAsync(IReadOnlyList<ICanTell> histories)
    {
        try
        {
            var answers = await Task.WhenAll(
                histories.Select(h =>
                    h.Ask<HistoryHealth>(AskHistoryHealth.Instance, TimeSpan.FromSeconds(WindowSeconds))
                )
            );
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
        return resultsInWindow > (long)thresholdPerSecond * WindowSeconds
            && (
                hasPacks
                || (packSupportCheck ??= checkAllNodesReadPacks()) is { IsCompletedSuccessfully: true, Result: true }
            );
    }
}

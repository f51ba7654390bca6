using Akka.Actor;
using Dcron.Actors.Nodes;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;

namespace Dcron.Node.Trust;

/// <summary>The last words of a node that was taken out. One that is revoked may have lost its connections before it was told why.</summary>
internal static class RevocationNotice
{
    // A node that was only cut off is to come back soon.
    public static readonly TimeSpan AskFor = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    /// <summary>What the nodes that sign say of its revocation; null: it is not revoked, or nobody says so in time.</summary>
    public static async Task<string?> AskIfRevokedAsync(NodeConfig config, TimeSpan within)
    {
        if (config.TrustFiles is not TrustFolder folder) return null;
        using var patience = new CancellationTokenSource(within, TimeProvider.System);
        return await folder.AskIfRevokedAsync(patience.Token);
    }

    /// <summary>
    /// Shuts down a node that was revoked while it was off. Its peers disconnect without a reason, so it would retry joining forever, and the
    /// commands that it has adopted would run on.
    /// </summary>
    /// <returns>As <see cref="AskIfRevokedAsync"/>, once the node has joined or stops.</returns>
    public static async Task<string?> WatchJoinAsync(NodeConfig config, ActorSystem system, Func<bool> hasJoined, CancellationToken stop)
    {
        if (config.TrustFiles is not TrustFolder folder) return null;
        for (var pause = FirstPause; ; pause = pause * 2 < LongestPause ? pause * 2 : LongestPause)
        {
            await Task.Delay(pause, TimeProvider.System, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCancellationRequested || hasJoined()) return null;
            if (await folder.AskIfRevokedAsync(stop) is not { } revoked) continue;
            _ = NodeRemoval.ShutDownAsync(system);
            return revoked;
        }
    }

    public static string AdviceTo(NodeConfig config) => config.Trust is null
        ? "Restart it to rejoin."
        : "Restart it to rejoin, unless 'dcron node certificates' shows it as revoked.";
}

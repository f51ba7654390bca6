using Akka.Actor;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;

namespace Dcron.Node.Trust;

/// <summary>Finds out whether a downed node was revoked. A revoked node may lose its connections before it learns the
/// reason.</summary>
internal static class RevocationChecker
{
    // Short, so that a node that was only disconnected can rejoin quickly.
    public static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan InitialPollInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan MaxPollInterval = TimeSpan.FromMinutes(1);

    /// <summary>Returns the revocation message from a signing node, or null if the node is not revoked or none responds
    /// in time.</summary>
    public static async Task<string?> AskIfRevokedAsync(NodeConfig config, TimeSpan timeout)
    {
        if (config.TrustFiles is not BuiltInCaTrustFiles folder)
            return null;
        using var timeoutSource = new CancellationTokenSource(timeout, TimeProvider.System);
        return await folder.FetchRevocationMessageAsync(timeoutSource.Token);
    }

    /// <summary>Shuts down a node that was revoked while offline. Its peers disconnect without a reason, so it would
    /// otherwise retry joining forever while its adopted commands kept running.</summary>
    /// <returns>The revocation message, or null once the node has joined or is stopping.</returns>
    public static async Task<string?> WatchForRevocationUntilJoinedAsync(
        NodeConfig config,
        ActorSystem system,
        Func<bool> hasJoined,
        CancellationToken stop
    )
    {
        if (config.TrustFiles is not BuiltInCaTrustFiles folder)
            return null;
        for (var pause = InitialPollInterval; ; pause = pause * 2 < MaxPollInterval ? pause * 2 : MaxPollInterval)
        {
            await Task.Delay(pause, TimeProvider.System, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCancellationRequested || hasJoined())
                return null;
            if (await folder.FetchRevocationMessageAsync(stop) is not { } revoked)
                continue;
            _ = NodeRemoval.ShutDownAsync(system);
            return revoked;
        }
    }

    public static string GetRejoinAdvice(NodeConfig config) =>
        config.Trust is null
            ? "Restart it to rejoin."
            : "Restart it to rejoin, unless 'dcron node certificates' shows it as revoked.";
}

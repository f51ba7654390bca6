using Dcron.Node.Certificates;
using Dcron.Node.Configuration;

namespace Dcron.Node.Trust;

/// <summary>The last words of a node that was taken out. One that is revoked may have lost its connections before it was told why.</summary>
internal static class RevocationNotice
{
    // A node that was only cut off is to come back soon.
    public static readonly TimeSpan AskFor = TimeSpan.FromSeconds(2);

    /// <summary>What the nodes that sign say of its revocation; null: it is not revoked, or nobody says so in time.</summary>
    public static async Task<string?> AskIfRevokedAsync(NodeConfig config, TimeSpan within)
    {
        if (config.TrustFiles is not TrustFolder folder) return null;
        using var patience = new CancellationTokenSource(within, TimeProvider.System);
        return await folder.AskIfRevokedAsync(patience.Token);
    }

    public static string AdviceTo(NodeConfig config) => config.Trust is null
        ? "Restart it to rejoin."
        : "Restart it to rejoin, unless 'dcron node certificates' shows it as revoked.";
}

namespace Dcron.Core.Trust;

/// <summary>Splits the nodes of a <see cref="TrustState"/> over several messages. A key stays until its certificates
/// expire, so an autoscaled group has many more keys than nodes.</summary>
public static class TrustPages
{
    /// <summary>Sorts after every base64 key, and so selects a page without nodes.</summary>
    public const string AfterAllKeys = "~";

    // Leaves room in a message for the invitations and for the names of all connected nodes.
    private const int MaxBytes = 3_000_000;
    private const int FixedBytesPerNode = 80;

    /// <returns>The key after which the next page begins is empty on the last page.</returns>
    public static (TrustState Page, string LastKey) Read(TrustState state, string afterKey)
    {
        if (afterKey == AfterAllKeys)
            return (state with { Cluster = state.Cluster with { Nodes = [] }, Certificates = [] }, "");
        var rest = state.Cluster.Nodes.Where(node => string.CompareOrdinal(node.Key, afterKey) > 0).ToList();
        var isLast = rest.Sum(EstimateBytes) <= MaxBytes;
        var room = MaxBytes;
        var nodes = isLast
            ? rest
            :
            [
                .. rest.OrderBy(node => node.Key, StringComparer.Ordinal)
                    .TakeWhile(node => (room -= EstimateBytes(node)) >= 0),
            ];
        var page = state with
        {
            Cluster = state.Cluster with { Nodes = [.. nodes] },
            Certificates = [.. nodes.Select(state.FindReportedCertificate).OfType<SeenCertificate>()],
        };
        return (page, isLast ? "" : nodes[^1].Key);

        int EstimateBytes(TrustedNode node) =>
            FixedBytesPerNode
            + node.Name.Length
            + node.Key.Length
            + node.Remoting.Length
            + node.Https.Length
            + (
                state.FindReportedCertificate(node) is not { } seen
                    ? 0
                    : seen.Key.Length + seen.Serial.Length + seen.Issuer.Length + seen.Trusts.Length
            );
    }

    /// <summary>Keeps the first page's version, because that page lacks the changes made since it was read.</summary>
    public static TrustState Join(TrustState first, TrustState next) =>
        first with
        {
            Cluster = first.Cluster with { Nodes = first.Cluster.Nodes.Apply(next.Cluster.Nodes, []) },
            Certificates = first.Certificates.Apply(next.Certificates, []),
        };
}

namespace Dcron.Application.Nodes;

/// <summary>The nodes of a cluster and their certificates, as the API and UI show them.</summary>
/// <param name="CaFingerprint">Null if the cluster has no CA of its own.</param>
/// <param name="CaRotationStatus">Null if no rotation is in progress.</param>
public sealed record CertificateList(
    string? CaFingerprint,
    string? CaRotationStatus,
    ImmutableArray<CertificateView> Nodes
)
{
    public static CertificateList FromTrustState(TrustState trust, DateTimeOffset now)
    {
        var fingerprint = trust.Cluster.HasBuiltInAuthority()
            ? Fingerprints.Compute(Pem.ReadCertificates(trust.Cluster.Authority)[0])
            : null;
        var nodes = trust.Cluster.Nodes.OrderBy(node => node.Name, StringComparer.Ordinal);
        var views = nodes.Select(node => ToView(node, trust.FindReportedCertificate(node), now));
        return new(fingerprint, DescribeRotation(trust), [.. views]);
    }

    private static CertificateView ToView(TrustedNode node, SeenCertificate? seen, DateTimeOffset now)
    {
        var state = seen switch
        {
            _ when node.RevokedAt is not null => "revoked",
            null => "unused",
            _ => seen.ExpiresAt < now ? "expired" : "valid",
        };
        return new(
            node.Name,
            node.Roles,
            node.Remoting,
            seen?.Serial,
            seen?.Issuer,
            seen?.ExpiresAt,
            node.RevokedAt,
            state
        );
    }

    private static string? DescribeRotation(TrustState trust) =>
        trust.Cluster switch
        {
            { Next: { } next } =>
                $"CA rotation is waiting for {string.Join(", ", trust.GetNodesBlockingRotation())} to {(next.Signs ? "get a certificate from the new CA" : "trust the new CA")}. "
                    + "Start any stopped nodes, and retire or revoke any that are permanently gone.",
            { WantsAuthority: true } => "A new certificate authority (CA) is being created.",
            _ => null,
        };
}

/// <param name="Serial">Null, like the issuer and expiry, if the node has joined but never started.</param>
/// <param name="State"><c>valid</c>, <c>unused</c>, <c>expired</c> or <c>revoked</c>.</param>
public sealed record CertificateView(
    string Name,
    ImmutableArray<string> Roles,
    string Address,
    string? Serial,
    string? Issuer,
    DateTimeOffset? ExpiresAt,
    DateTimeOffset? RevokedAt,
    string State
);

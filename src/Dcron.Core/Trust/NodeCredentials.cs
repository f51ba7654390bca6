using System.IO.Enumeration;

namespace Dcron.Core.Trust;

/// <summary>A snapshot of a node's certificate and of the trust data that it validates peers against.</summary>
/// <param name="Certificate">Includes the private key.</param>
/// <param name="Roots">The trusted CAs.</param>
public sealed record NodeCredentials(
    X509Certificate2 Certificate,
    ImmutableArray<X509Certificate2> Roots,
    ClusterTrust Cluster
)
{
    private const string CommonNameOid = "2.5.4.3";

    /// <summary>Intermediate CAs between node certificates and the roots.</summary>
    public ImmutableArray<X509Certificate2> Intermediates { get; init; } = [];

    /// <summary>For external certificates, the roles by common name pattern. Null if certificates carry their own
    /// roles.</summary>
    public ImmutableSortedDictionary<string, ImmutableArray<string>>? RolesByName { get; init; }

    /// <summary>The credentials of a node in a cluster with a built-in CA.</summary>
    public static NodeCredentials ForBuiltInAuthority(X509Certificate2 certificate, ClusterTrust cluster) =>
        new(certificate, Pem.ReadCertificates($"{cluster.Authority}\n{cluster.Next?.Certificate}"), cluster);

    /// <summary>Returns the identity that the certificate claims, without validating it. Null if it is not a node
    /// certificate.</summary>
    public NodeIdentity? GetClaimedIdentity(X509Certificate2 certificate)
    {
        if (RolesByName is null)
            return NodeIdentity.FromCertificate(certificate);
        var name = CertificateChains.GetSubjectName(certificate);
        return GetRolesForName(name) is { IsEmpty: false } roles
            ? new NodeIdentity(Cluster.Id, name, roles) { RoleLookup = GetRolesForName }
            : null;
    }

    /// <param name="sent">The other certificates that the peer sent.</param>
    /// <param name="host">The host name that this node connected to, or null for an inbound connection.</param>
    /// <param name="now">Null skips the validity period check.</param>
    public PeerCheck ValidatePeer(
        X509Certificate2? peer,
        IEnumerable<X509Certificate2> sent,
        string? host,
        DateTimeOffset? now
    )
    {
        if (peer is null)
            return CreateRefusal("it presented no certificate");
        if (CertificateChains.Validate(peer, Roots, Intermediates.Concat(sent), now) is { } problem)
            return CreateRefusal(problem);
        if (GetClaimedIdentity(peer) is not { } identity)
            return CreateRefusal(RolesByName is null ? "its certificate is not a node certificate" : WhyNoRole(peer));
        if (identity.Cluster != Cluster.Id)
            return CreateRefusal($"its certificate belongs to another cluster ({identity.Cluster})");
        if (GetRevocationTime(peer) is { } at)
            return CreateRefusal($"the certificate of {identity.Name} was revoked at {at:u}");
        // The CA's key may be compromised, so accept only known nodes during a rotation.
        if (Cluster.IsRotatingAuthority() && !IsKnownUnrevokedNode(peer))
            return CreateRefusal(
                $"{identity.Name} is not a known node of the cluster, and a CA rotation is in progress"
            );
        return host is null || MatchesHost(peer, host)
            ? new PeerCheck(identity, null)
            : CreateRefusal($"the certificate of {identity.Name} is not valid for {host}");
    }

    /// <summary>Whether an established connection may stay open. It keeps its original certificate after a renewal or a
    /// CA rotation.</summary>
    public bool MayKeepConnection(X509Certificate2 peer) =>
        RolesByName is not null
            ? GetRevocationTime(peer) is null
            : IsKnownUnrevokedNode(peer) || ValidatePeer(peer, [], null, null).Identity is not null;

    /// <summary>Null if the certificate is not revoked.</summary>
    // With an external CA, a revocation also matches by name, because the CA may have issued earlier certificates with
    // other keys to the revoked node.
    public DateTimeOffset? GetRevocationTime(X509Certificate2 certificate) =>
        Cluster.FindByKey(NodeKeys.ExportPublicKey(certificate))?.RevokedAt
        ?? (
            RolesByName is null
                ? null
                : Cluster
                    .Nodes.FindAllByName(CertificateChains.GetSubjectName(certificate))
                    .FirstOrDefault(node => node.RevokedAt >= CertificateChains.ValidFrom(certificate))
                    ?.RevokedAt
        );

    public static bool MatchesHost(X509Certificate2 certificate, string host) =>
        Uri.CheckHostName(host) != UriHostNameType.Unknown
        && certificate.MatchesHostname(host.Trim('[', ']'), allowWildcards: true, allowCommonName: false);

    // A certificate without a common name gets its own message. Its subject name would be misleading, because it falls
    // back to other fields, depending on the platform.
    private static string WhyNoRole(X509Certificate2 peer) =>
        peer
            .SubjectName.EnumerateRelativeDistinguishedNames()
            .Any(part => part.HasMultipleElements || part.GetSingleElementType().Value == CommonNameOid)
            ? $"dcron.trust.nodes assigns no role to {CertificateChains.GetSubjectName(peer)}"
            : "its certificate has no common name, which dcron.trust.nodes needs to assign roles; "
                + "issue it with the node's name, such as CN=cron-1 (in cert-manager, commonName: cron-1)";

    private ImmutableArray<string> GetRolesForName(string name) =>
        [
            .. RolesByName!
                .Where(rule => FileSystemName.MatchesSimpleExpression(rule.Key, name))
                .SelectMany(rule => rule.Value)
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];

    private bool IsKnownUnrevokedNode(X509Certificate2 peer) =>
        Cluster.FindByKey(NodeKeys.ExportPublicKey(peer)) is { RevokedAt: null } node
        && new NodeIdentity(Cluster.Id, node.Name, node.Roles) == GetClaimedIdentity(peer);

    private static PeerCheck CreateRefusal(string why) => new(null, why);
}

/// <summary>The result of validating a peer: either its identity or a refusal.</summary>
/// <param name="RefusalReason">A clause, such as "it presented no certificate".</param>
public sealed record PeerCheck(NodeIdentity? Identity, string? RefusalReason);

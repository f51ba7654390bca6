using System.Collections.Immutable;
using System.IO.Enumeration;
using System.Security.Cryptography.X509Certificates;

namespace Dcron.Core.Trust;

/// <summary>What a node shows to others and what it holds theirs against, at one moment.</summary>
/// <param name="Certificate">With its key.</param>
/// <param name="Roots">The authorities that it believes.</param>
public sealed record NodeCredentials(X509Certificate2 Certificate, ImmutableArray<X509Certificate2> Roots, ClusterTrust Cluster)
{
    private const string CommonNameOid = "2.5.4.3";

    /// <summary>Authorities between nodes' certificates and the roots.</summary>
    public ImmutableArray<X509Certificate2> Intermediates { get; init; } = [];

    /// <summary>For certificates that are not of the cluster's own authority: roles by patterns of common names. Null: certificates say their roles.</summary>
    public ImmutableSortedDictionary<string, ImmutableArray<string>>? RolesByName { get; init; }

    /// <summary>Of a node of a cluster that has an authority of its own.</summary>
    public static NodeCredentials Of(X509Certificate2 certificate, ClusterTrust cluster) =>
        new(certificate, Pem.Certificates($"{cluster.Authority}\n{cluster.Next?.Certificate}"), cluster);

    /// <summary>Whom it is for, if it is to be believed; null: for no node.</summary>
    public NodeIdentity? IdentityOf(X509Certificate2 certificate)
    {
        if (RolesByName is null) return NodeIdentity.Of(certificate);
        var name = Chains.NameOf(certificate);
        return RolesOf(name) is { IsEmpty: false } roles ? new NodeIdentity(Cluster.Id, name, roles) { RolesOfName = RolesOf } : null;
    }

    /// <param name="sent">What the peer showed besides.</param>
    /// <param name="host">By which it was dialled; null: it was not.</param>
    /// <param name="now">Null: whatever the dates.</param>
    public PeerCheck Check(X509Certificate2? peer, IEnumerable<X509Certificate2> sent, string? host, DateTimeOffset? now)
    {
        if (peer is null) return Refused("it presented no certificate");
        if (Chains.Problem(peer, Roots, Intermediates.Concat(sent), now) is { } problem) return Refused(problem);
        if (IdentityOf(peer) is not { } identity) return Refused(RolesByName is null ? "its certificate is not a node certificate" : WhyNoRole(peer));
        if (identity.Cluster != Cluster.Id) return Refused($"its certificate belongs to another cluster ({identity.Cluster})");
        if (RevokedAt(peer) is { } at) return Refused($"the certificate of {identity.Name} was revoked at {at:u}");
        // An authority is replaced because its key may be in other hands.
        if (Cluster.IsRolling() && !IsListed(peer)) return Refused($"{identity.Name} is not a known node of the cluster, and a CA rotation is in progress");
        return host is null || Names(peer, host) ? new PeerCheck(identity, null) : Refused($"the certificate of {identity.Name} is not valid for {host}");
    }

    /// <summary>Whether a connection that was made with it may stay. It keeps its certificate when that is renewed, or its authority goes.</summary>
    public bool Keeps(X509Certificate2 peer) =>
        RolesByName is not null ? RevokedAt(peer) is null : IsListed(peer) || Check(peer, [], null, null).Identity is not null;

    /// <summary>Null: it is not revoked.</summary>
    // Somebody else's authority may have given that name certificates with other keys before.
    public DateTimeOffset? RevokedAt(X509Certificate2 certificate) =>
        Cluster.WithKey(NodeKeys.Of(certificate))?.RevokedAt
        ?? Cluster.Nodes.FirstOrDefault(n => RolesByName is not null && n.RevokedAt >= Chains.StartOf(certificate) && n.Name == Chains.NameOf(certificate))
            ?.RevokedAt;

    public static bool Names(X509Certificate2 certificate, string host) =>
        Uri.CheckHostName(host) != UriHostNameType.Unknown && certificate.MatchesHostname(host.Trim('[', ']'), allowWildcards: true, allowCommonName: false);

    // Without a common name, NameOf falls back to other parts of the certificate, depending on the platform.
    private static string WhyNoRole(X509Certificate2 peer) =>
        peer.SubjectName.EnumerateRelativeDistinguishedNames().Any(part => part.HasMultipleElements || part.GetSingleElementType().Value == CommonNameOid)
            ? $"dcron.trust.nodes assigns no role to {Chains.NameOf(peer)}"
            : "its certificate has no common name, which dcron.trust.nodes needs to assign roles; "
                + "issue it with the node's name, such as CN=cron-1 (in cert-manager, commonName: cron-1)";

    private ImmutableArray<string> RolesOf(string name) =>
    [
        .. RolesByName!.Where(rule => FileSystemName.MatchesSimpleExpression(rule.Key, name)).SelectMany(rule => rule.Value)
            .Distinct().Order(StringComparer.Ordinal),
    ];

    private bool IsListed(X509Certificate2 peer) =>
        Cluster.WithKey(NodeKeys.Of(peer)) is { RevokedAt: null } node && new NodeIdentity(Cluster.Id, node.Name, node.Roles) == IdentityOf(peer);

    private static PeerCheck Refused(string why) => new(null, why);
}

/// <summary>One of the two.</summary>
/// <param name="Refusal">A clause, such as "it presented no certificate".</param>
public sealed record PeerCheck(NodeIdentity? Identity, string? Refusal);

using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Trust;

/// <summary>Who belongs to a cluster. The keeper tells it to every node, and each keeps it in a file; nothing in it is secret.</summary>
/// <param name="Id">As in <see cref="NodeIdentity.Cluster"/>.</param>
/// <param name="Version">Rises with every change.</param>
/// <param name="Authority">Its certificate, as PEM; empty: the nodes have certificates of somebody else's.</param>
/// <param name="Nodes">The revoked ones stay.</param>
public sealed record ClusterTrust(string Id, long Version, string Authority, ImmutableArray<TrustedNode> Nodes)
{
    /// <summary>The authority that is being rolled in; null: none.</summary>
    public NextAuthority? Next { get; init; }

    /// <summary>A scheduler node is to propose one, as soon as no other is being rolled in.</summary>
    public bool WantsAuthority { get; init; }

    public bool HasAuthority() => Authority.Length > 0;

    public bool IsRolling() => WantsAuthority || Next is not null;

    /// <summary>The certificate of the authority that signs now, as PEM.</summary>
    public string Signing() => Next is { Signs: true } ? Next.Certificate : Authority;

    public IEnumerable<TrustedNode> Admitted() => Nodes.Where(node => node.RevokedAt is null);

    public TrustedNode? Named(string name) => Admitted().FirstOrDefault(node => node.Name == name);

    public TrustedNode? WithKey(string key) => Nodes.FirstOrDefault(node => node.Key == key);

    /// <summary>The nodes that have the authority's key.</summary>
    public IEnumerable<TrustedNode> Schedulers() => Admitted().Where(node => node.Roles.Contains(NodeRoles.Scheduler));

    /// <summary>The nodes that answer joins and renewals.</summary>
    public IEnumerable<TrustedNode> Signers() => Schedulers().Where(node => node.Https.Length > 0);
}

/// <param name="Key">Its public key, in base64. A renewal keeps it, so that a revocation holds for all certificates that the node ever had.</param>
/// <param name="Remoting">As host:port.</param>
/// <param name="Https">As host:port; empty: it has not the role api.</param>
public sealed record TrustedNode(string Name, string Key, ImmutableArray<string> Roles, string Remoting, string Https, DateTimeOffset? RevokedAt = null)
{
    public NodeIdentity ToIdentity(ClusterTrust cluster) => new(cluster.Id, Name, Roles);
}

/// <param name="Certificate">As PEM.</param>
/// <param name="Sealed">Its key for each scheduler node, by that node's public key: only that node can open it.</param>
/// <param name="Signs">All nodes trust it, and are to get certificates of it.</param>
public sealed record NextAuthority(string Certificate, ImmutableSortedDictionary<string, string> Sealed, bool Signs);

using Dcron.Core.Nodes;

namespace Dcron.Core.Trust;

/// <summary>
/// The trusted nodes and CA of a cluster. The trust keeper distributes it, and each node stores it in a file. It
/// contains no secrets.
/// </summary>
/// <param name="Id">As in <see cref="NodeIdentity.Cluster"/>.</param>
/// <param name="Version">Increases with every change.</param>
/// <param name="Authority">The CA certificate as PEM. Empty if the nodes use external certificates.</param>
/// <param name="Nodes">Includes revoked nodes.</param>
public sealed record ClusterTrust(string Id, long Version, string Authority, TrustedNodes Nodes)
{
    /// <summary>The CA that a rotation is introducing, or null.</summary>
    public NextAuthority? Next { get; init; }

    /// <summary>Whether a scheduler node should propose a new CA once no rotation is in progress.</summary>
    public bool WantsAuthority { get; init; }

    /// <summary>The version of what every linked executor needs: the CAs, and the nodes with other roles. It is below
    /// <see cref="Version"/>, so that a member with only that part asks for the rest. Zero if an earlier release made
    /// the last change.</summary>
    public long ExcerptVersion { get; init; }

    public bool HasBuiltInAuthority() => Authority.Length > 0;

    public bool IsRotatingAuthority() => WantsAuthority || Next is not null;

    /// <summary>The PEM certificate of the CA that currently signs.</summary>
    public string GetSigningCertificate() => Next is { Signs: true } ? Next.Certificate : Authority;

    public IEnumerable<TrustedNode> GetUnrevokedNodes() => Nodes.Where(node => node.RevokedAt is null);

    public TrustedNode? FindByName(string name) =>
        Nodes.FindAllByName(name).FirstOrDefault(node => node.RevokedAt is null);

    /// <summary>Null if the name has no valid key, or is that of a certificate that several nodes share.</summary>
    public string? FindOwnKey(string name) =>
        FindByName(name) is { } node && node.ToIdentity(this).GetSharedNamePrefix() is null ? node.Key : null;

    /// <summary>Whether this is a new machine with the name of a retired or revoked one.</summary>
    public bool IsReplacement(TrustedNode joining) =>
        FindByKey(joining.Key) is null
        && Nodes.FindAllByName(joining.Name).LastOrDefault() is { RetiredAt: not null } or { RevokedAt: not null };

    public TrustedNode? FindByKey(string key) => Nodes.ByKey.Find(key);

    /// <summary>Whether a node name has only revoked certificates, its own or shared ones.</summary>
    public bool IsRevoked(string name) =>
        FindByName(name) is null
        && (
            Nodes.FindAllByName(name).Any()
            || Enumerable
                .Range(0, name.Length + 1)
                .SelectMany(length => Nodes.FindAllByName(name[..length] + "*"))
                .Any(shared =>
                    shared.ToIdentity(this).GetSharedNamePrefix() is not null && FindByName(shared.Name) is null
                )
        );

    public IEnumerable<TrustedNode> GetRevocationsSince(ClusterTrust before) =>
        Nodes.ByKey.GetChangesSince(before.Nodes.ByKey).Changed.Where(node => node.RevokedAt is not null);

    /// <summary>The nodes that hold the CA's private key.</summary>
    public IEnumerable<TrustedNode> GetSchedulerNodes() =>
        Nodes.SchedulerAndApiNodes.Where(node => node.RevokedAt is null && node.Roles.Contains(NodeRoles.Scheduler));

    /// <summary>The nodes that handle join and certificate renewal requests.</summary>
    public IEnumerable<TrustedNode> GetCertificateSigningNodes() =>
        GetSchedulerNodes().Where(node => node.Https.Length > 0);
}

/// <param name="Key">The node's public key, in base64. A renewal keeps it, so that a revocation covers all certificates
/// that the node ever had.</param>
/// <param name="Remoting">As host:port.</param>
/// <param name="Https">As host:port. Empty if the node does not have the api role.</param>
public sealed record TrustedNode(
    string Name,
    string Key,
    ImmutableArray<string> Roles,
    string Remoting,
    string Https,
    DateTimeOffset? RevokedAt = null
) : IKeyed
{
    /// <summary>
    /// When the node was retired. The key outlives the node's record, because its certificate stays valid.
    /// </summary>
    public DateTimeOffset? RetiredAt { get; init; }

    public bool IsOnlyExecutor() => Roles is [NodeRoles.Executor];

    public NodeIdentity ToIdentity(ClusterTrust cluster) => new(cluster.Id, Name, Roles);
}

/// <param name="Certificate">As PEM.</param>
/// <param name="Sealed">The CA's private key, encrypted for each scheduler node and indexed by that node's public
/// key.</param>
/// <param name="Signs">Whether all nodes trust the new CA and should get their certificates from it.</param>
public sealed record NextAuthority(string Certificate, ImmutableSortedDictionary<string, string> Sealed, bool Signs);

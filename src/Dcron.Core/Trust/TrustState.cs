namespace Dcron.Core.Trust;

/// <summary>The trust keeper's complete state: the data that every node receives, and the data that only the keeper
/// needs.</summary>
public sealed record TrustState(
    ClusterTrust Cluster,
    KeyedList<Invitation> Invitations,
    KeyedList<SeenCertificate> Certificates
)
{
    /// <summary>The longest certificate lifetime that was ever configured. It bounds the validity of a certificate that
    /// its node has not reported.</summary>
    public TimeSpan LongestLifetime { get; init; }

    /// <summary>Null if the node has never started.</summary>
    public SeenCertificate? FindReportedCertificate(TrustedNode node) => Certificates.Find(node.Key);

    /// <summary>The nodes that the next step of the CA rotation is waiting for.</summary>
    public IEnumerable<string> GetNodesBlockingRotation()
    {
        if (Cluster.Next is not { } next)
            return [];
        var name = CertificateChains.GetSubjectName(Pem.ReadCertificates(next.Certificate)[0]);
        return from node in Cluster.GetUnrevokedNodes()
            where node.RetiredAt is null
            let seen = FindReportedCertificate(node)
            where (next.Signs ? seen?.Issuer : seen?.Trusts) != name
            select node.Name;
    }

    /// <summary>An error message if the invitation does not admit this key, or else null.</summary>
    public string? WhyInvitationIsInvalid(string id, string hash, string key, DateTimeOffset now)
    {
        const string remedy = "Create a new one with 'dcron node invite'.";
        if (Invitations.Find(id) is not { } invitation || invitation.Hash != hash)
            return $"Unknown invitation. It may have been revoked, also by a node revocation or a CA rotation. {remedy}";
        // A node that has joined may repeat its request.
        if (invitation is { MaxUses: > 0, SpentBy: not null } && Cluster.FindByKey(key) is null)
            return $"The invitation has already admitted its {invitation.MaxUses} nodes. {remedy}";
        if (invitation is { MaxUses: 0, SpentBy: { } spender } && spender != key)
            return $"The invitation was already used by node {Cluster.FindByKey(spender)?.Name}; it admits only one node. {remedy}";
        return now >= invitation.ExpiresAt ? $"The invitation expired at {invitation.ExpiresAt:u}. {remedy}" : null;
    }
}

/// <param name="Hash">The hash of the token's secret.</param>
/// <param name="SpentBy">The key of the node that used it up. That node may repeat its request if the response was
/// lost.</param>
public sealed record Invitation(
    string Id,
    string Hash,
    ImmutableArray<string> Roles,
    DateTimeOffset ExpiresAt,
    string? SpentBy = null
) : IKeyed
{
    /// <summary>How many executors it admits. Zero for an ordinary invitation, which admits one node.</summary>
    public int MaxUses { get; init; }

    public int UseCount { get; init; }

    string IKeyed.Key => Id;

    public bool IsOpen(DateTimeOffset now) => SpentBy is null && now < ExpiresAt;
}

/// <summary>The certificate that a node last reported.</summary>
/// <param name="Trusts">The name of the newest CA that the node trusts.</param>
public sealed record SeenCertificate(string Key, string Serial, string Issuer, DateTimeOffset ExpiresAt, string Trusts)
    : IKeyed
{
    public static SeenCertificate FromCertificate(X509Certificate2 certificate, string trusts) =>
        new(
            NodeKeys.ExportPublicKey(certificate),
            certificate.SerialNumber,
            CertificateChains.GetIssuerName(certificate),
            CertificateChains.ValidUntil(certificate),
            trusts
        );
}

/// <summary>A command for the trust keeper.</summary>
public abstract record TrustCommand
{
    /// <summary>Reads the state without changing it.</summary>
    /// <param name="Invitation">If set, the answer has only what validates this invitation for the key.</param>
    /// <param name="AfterKey">Selects a page. See <see cref="TrustPages"/>.</param>
    /// <param name="Node">If set, the answer may leave out the nodes with other names.</param>
    public sealed record Show(string Invitation = "", string Key = "", string AfterKey = "", string Node = "")
        : TrustCommand;

    /// <param name="Roles">Empty for all roles that the store allows.</param>
    public sealed record Invite(string Id, string Hash, ImmutableArray<string> Roles, TimeSpan Lasts) : TrustCommand
    {
        /// <inheritdoc cref="Invitation.MaxUses"/>
        public int MaxUses { get; init; }
    }

    public sealed record RevokeInvitation(string Id) : TrustCommand;

    /// <param name="Replace">Whether to revoke an existing node of that name, provided that it is not a current
    /// member.</param>
    public sealed record Admit(string Id, string Hash, TrustedNode Node, bool Replace) : TrustCommand
    {
        /// <summary>Whether the answer may leave out other executors. Releases up to 0.4.0 need all of them.</summary>
        public bool AcceptsExcerpt { get; init; }
    }

    public sealed record Revoke(string Name) : TrustCommand;

    /// <summary>Requests a CA rotation.</summary>
    public sealed record Rotate : TrustCommand;

    /// <summary>A scheduler node proposes the new CA for a requested rotation.</summary>
    /// <param name="Version">The trust version from which the proposer took the scheduler nodes that it encrypted the
    /// CA's key for. The proposal is ignored if that version is outdated.</param>
    public sealed record Propose(NextAuthority Next, long Version) : TrustCommand;
}

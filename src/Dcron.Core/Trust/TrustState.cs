namespace Dcron.Core.Trust;

/// <summary>The trust keeper's complete state: the data that every node receives, and the data that only the keeper
/// needs.</summary>
public sealed record TrustState(
    ClusterTrust Cluster,
    ImmutableArray<Invitation> Invitations,
    ImmutableArray<SeenCertificate> Certificates
)
{
    /// <summary>Null if the node has never started.</summary>
    public SeenCertificate? FindReportedCertificate(TrustedNode node) =>
        Certificates.FirstOrDefault(seen => seen.Key == node.Key);

    /// <summary>The nodes that the next step of the CA rotation is waiting for.</summary>
    public ImmutableArray<string> GetNodesBlockingRotation()
    {
        if (Cluster.Next is not { } next)
            return [];
        var name = CertificateChains.GetSubjectName(Pem.ReadCertificates(next.Certificate)[0]);
        return [.. Cluster.GetUnrevokedNodes().Where(node => GetReportedAuthority(node) != name).Select(n => n.Name)];

        string? GetReportedAuthority(TrustedNode node) =>
            next.Signs ? FindReportedCertificate(node)?.Issuer : FindReportedCertificate(node)?.Trusts;
    }

    /// <summary>An error message if the invitation does not admit this key, or else null.</summary>
    public string? WhyInvitationIsInvalid(string id, string hash, string key, DateTimeOffset now)
    {
        const string remedy = "Create a new one with 'dcron node invite'.";
        if (Invitations.FirstOrDefault(i => i.Id == id && i.Hash == hash) is not { } invitation)
            return $"Unknown invitation. A node revocation or a CA rotation may have invalidated it. {remedy}";
        if (invitation.SpentBy is { } spender && spender != key)
            return $"The invitation was already used by node {Cluster.FindByKey(spender)?.Name}; an invitation admits only one node. {remedy}";
        return now >= invitation.ExpiresAt ? $"The invitation expired at {invitation.ExpiresAt:u}. {remedy}" : null;
    }
}

/// <param name="Hash">The hash of the token's secret.</param>
/// <param name="SpentBy">The key of the node that used it. That node may repeat its request if the response was
/// lost.</param>
public sealed record Invitation(
    string Id,
    string Hash,
    ImmutableArray<string> Roles,
    DateTimeOffset ExpiresAt,
    string? SpentBy = null
);

/// <summary>The certificate that a node last reported.</summary>
/// <param name="Trusts">The name of the newest CA that the node trusts.</param>
public sealed record SeenCertificate(string Key, string Serial, string Issuer, DateTimeOffset ExpiresAt, string Trusts)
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
    public sealed record Show : TrustCommand;

    /// <param name="Roles">Empty for all roles that the store allows.</param>
    public sealed record Invite(string Id, string Hash, ImmutableArray<string> Roles, TimeSpan Lasts) : TrustCommand;

    /// <param name="Replace">Whether to revoke an existing node of that name, provided that it is not a current
    /// member.</param>
    public sealed record Admit(string Id, string Hash, TrustedNode Node, bool Replace) : TrustCommand;

    public sealed record Revoke(string Name) : TrustCommand;

    /// <summary>Requests a CA rotation.</summary>
    public sealed record Rotate : TrustCommand;

    /// <summary>A scheduler node proposes the new CA for a requested rotation.</summary>
    /// <param name="Version">The trust version from which the proposer took the scheduler nodes that it encrypted the
    /// CA's key for. The proposal is ignored if that version is outdated.</param>
    public sealed record Propose(NextAuthority Next, long Version) : TrustCommand;
}

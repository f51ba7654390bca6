using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;

namespace Dcron.Core.Trust;

/// <summary>All that the keeper of trust keeps: what every node is told, and what only it needs.</summary>
public sealed record TrustState(ClusterTrust Cluster, ImmutableArray<Invitation> Invitations, ImmutableArray<SeenCertificate> Certificates)
{
    /// <summary>Null: the node has never started.</summary>
    public SeenCertificate? CertificateOf(TrustedNode node) => Certificates.FirstOrDefault(seen => seen.Key == node.Key);

    /// <summary>The nodes for which the next step of a new authority waits.</summary>
    public ImmutableArray<string> Awaited()
    {
        if (Cluster.Next is not { } next) return [];
        var name = Chains.NameOf(Pem.Certificates(next.Certificate)[0]);
        return [.. Cluster.Admitted().Where(node => (next.Signs ? CertificateOf(node)?.Issuer : CertificateOf(node)?.Trusts) != name).Select(n => n.Name)];
    }

    /// <summary>Why that token does not let that key in, as sentences; null: it does.</summary>
    public string? WhyNotInvited(string id, string hash, string key, DateTimeOffset now)
    {
        const string remedy = "Create a new one with 'dcron node invite'.";
        if (Invitations.FirstOrDefault(i => i.Id == id && i.Hash == hash) is not { } invitation)
            return $"Unknown invitation. A node revocation or a CA rotation may have invalidated it. {remedy}";
        if (invitation.SpentBy is { } spender && spender != key)
            return $"The invitation was already used by node {Cluster.WithKey(spender)?.Name}; an invitation admits only one node. {remedy}";
        return now >= invitation.ExpiresAt ? $"The invitation expired at {invitation.ExpiresAt:u}. {remedy}" : null;
    }
}

/// <param name="Hash">Of its token's secret.</param>
/// <param name="SpentBy">The key of the node that came by it, which may ask again when the answer was lost.</param>
public sealed record Invitation(string Id, string Hash, ImmutableArray<string> Roles, DateTimeOffset ExpiresAt, string? SpentBy = null);

/// <summary>The certificate that a node has last told of.</summary>
/// <param name="Trusts">The name of the newest authority that the node believes.</param>
public sealed record SeenCertificate(string Key, string Serial, string Issuer, DateTimeOffset ExpiresAt, string Trusts)
{
    public static SeenCertificate Of(X509Certificate2 certificate, string trusts) =>
        new(NodeKeys.Of(certificate), certificate.SerialNumber, Chains.IssuerOf(certificate), Chains.EndOf(certificate), trusts);
}

/// <summary>What the keeper of trust is asked.</summary>
public abstract record TrustCommand
{
    /// <summary>Changes nothing.</summary>
    public sealed record Show : TrustCommand;

    /// <param name="Roles">Empty: all that the store allows.</param>
    public sealed record Invite(string Id, string Hash, ImmutableArray<string> Roles, TimeSpan Lasts) : TrustCommand;

    /// <param name="Replace">A node of that name which is no member is revoked for it.</param>
    public sealed record Admit(string Id, string Hash, TrustedNode Node, bool Replace) : TrustCommand;

    public sealed record Revoke(string Name) : TrustCommand;

    /// <summary>Asks for a new authority.</summary>
    public sealed record Rotate : TrustCommand;

    /// <summary>A scheduler node offers the authority that is asked for.</summary>
    /// <param name="Version">Of the trust whose scheduler nodes it is sealed for.</param>
    public sealed record Propose(NextAuthority Next, long Version) : TrustCommand;
}

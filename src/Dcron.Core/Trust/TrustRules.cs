using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Trust;

/// <summary>Decides node admission, revocation and the steps of a CA rotation, without side effects.</summary>
public static class TrustRules
{
    public static readonly TimeSpan LongestInvitation = TimeSpan.FromDays(30);

    private const int MostInvitations = 1000;

    private const string NoAuthority =
        "This cluster has no built-in CA: its nodes use external certificates (dcron.trust.certificate). Request certificates from their issuer.";

    // For this long, an invitation is refused as expired rather than as unknown.
    private static readonly TimeSpan Remembered = TimeSpan.FromDays(7);

    /// <returns>The same state instance if nothing changes.</returns>
    public static (TrustState Book, string? Refusal) Decide(TrustState book, TrustCommand command, TrustContext context) => command switch
    {
        TrustCommand.Show => (book, null),
        TrustCommand.Revoke revoke => Revoke(book, revoke.Name, context.Now),
        _ when !book.Cluster.HasAuthority() => (book, NoAuthority),
        TrustCommand.Invite invite => Invite(book, invite, context),
        TrustCommand.Admit admit => Admit(book, admit, context),
        TrustCommand.Rotate when !book.Cluster.IsRolling() => (With(Uninvited(book), book.Cluster with { WantsAuthority = true }, context.Now), null),
        TrustCommand.Propose offer when book.Cluster is { WantsAuthority: true, Next: null } && offer.Version == book.Cluster.Version =>
            (With(book, book.Cluster with { WantsAuthority = false, Next = offer.Next }, context.Now), null),
        _ => (book, null),
    };

    /// <summary>Applies a report from an authenticated node about itself.</summary>
    /// <returns>The same state instance if the report contains nothing new.</returns>
    public static TrustState Note(TrustState book, TrustedNode node, SeenCertificate seen, DateTimeOffset now)
    {
        var (cluster, named) = (book.Cluster, book.Cluster.Named(node.Name));
        // Only an external CA can give a name a new key. An unknown node got its certificate from such a CA, or before a restore.
        if (cluster.WithKey(node.Key) is { } holder ? holder != named : named is not null && cluster.HasAuthority()) return book;
        // Nodes that share a certificate would overwrite each other's reports forever, so the newest certificate wins.
        if (named?.ToIdentity(cluster).SharedPrefix() is not null && book.CertificateOf(named)?.ExpiresAt >= seen.ExpiresAt) return book;
        if (named is null || (named.Key, named.Remoting, named.Https) != (node.Key, node.Remoting, node.Https))
            book = With(book, cluster with { Nodes = [.. cluster.Nodes.Where(other => other != named), node] }, now);
        if (book.CertificateOf(node) != seen) book = book with { Certificates = [.. book.Certificates.Where(c => c.Key != named?.Key), seen] };
        return Advance(book, now);
    }

    private static (TrustState, string?) Invite(TrustState book, TrustCommand.Invite invite, TrustContext context)
    {
        if (invite.Lasts > LongestInvitation) return (book, $"An invitation can be valid for at most {LongestInvitation.Days} days.");
        var roles = !invite.Roles.IsEmpty ? invite.Roles : context.SharesStore ? NodeRoles.All : NodeRoles.All.Remove(NodeRoles.Scheduler);
        if (roles.Contains(NodeRoles.Scheduler) && !context.SharesStore)
        {
            return (book, "The cluster's store is SQLite, which cannot be shared with a second scheduler node. "
                + "Invite with the roles executor and api, or move to etcd or PostgreSQL first: dcron store copy.");
        }

        var kept = book.Invitations.RemoveAll(old => old.ExpiresAt + Remembered < context.Now);
        if (kept.Length >= MostInvitations) kept = kept.RemoveAll(old => old.ExpiresAt <= context.Now);
        if (kept.Length >= MostInvitations) return (book, $"The limit of {MostInvitations} unexpired invitations has been reached. Wait for some to expire.");
        return (book with { Invitations = kept.Add(new Invitation(invite.Id, invite.Hash, roles, context.Now + invite.Lasts)) }, null);
    }

    private static (TrustState, string?) Admit(TrustState book, TrustCommand.Admit admit, TrustContext context)
    {
        var node = admit.Node;
        if (book.WhyNotInvited(admit.Id, admit.Hash, node.Key, context.Now) is { } uninvited) return (book, uninvited);
        var invitation = book.Invitations.First(i => i.Id == admit.Id);
        if (node.Roles.Except(invitation.Roles).FirstOrDefault() is { } beyond)
            return (book, $"The invitation is for the roles {string.Join(", ", invitation.Roles)}, not {beyond}. Create one with 'dcron node invite --roles'.");
        var spent = book with { Invitations = book.Invitations.Replace(invitation, invitation with { SpentBy = node.Key }) };
        if (book.Cluster.WithKey(node.Key) is { } before)
        {
            if (before.RevokedAt is not null) return (book, $"This key belongs to the revoked node {before.Name}. Join with an empty data directory.");
            if (before.Name != node.Name || !before.Roles.ToHashSet().SetEquals(node.Roles))
                return (book, $"This machine already joined as {before.Name} with the roles {string.Join(", ", before.Roles)}. Use the same name and roles.");
        }
        else if (book.Cluster.Named(node.Name) is { } old)
        {
            if (WhyNotReplace(old, admit, invitation, context) is { } taken) return (book, taken);
            spent = Revoked(spent, old, context.Now);
        }

        return (With(spent, spent.Cluster with { Nodes = [.. spent.Cluster.Nodes.Where(other => other.Key != node.Key), node] }, context.Now), null);
    }

    private static string? WhyNotReplace(TrustedNode old, TrustCommand.Admit admit, Invitation invitation, TrustContext context)
    {
        var taken = $"The name {old.Name} is already used by the node at {old.Remoting}";
        if (context.Members.Contains(old.Name)) return $"{taken}, which is a current member. Choose another with --name.";
        if (!admit.Replace) return $"{taken}. Choose another with --name. If that node is permanently gone, add --replace to revoke and replace it.";
        return old.Roles.Except(invitation.Roles).FirstOrDefault() is { } role
            ? $"{taken}. To replace it, use an invitation that includes its {role} role." : null;
    }

    private static (TrustState, string?) Revoke(TrustState book, string name, DateTimeOffset now)
    {
        var cluster = book.Cluster;
        if (cluster.Named(name) is not { } node) return (book, null);
        if (cluster.Schedulers().SequenceEqual([node])) return (book, $"{name} is the only node with the scheduler role. Add another one first.");
        if (cluster.HasAuthority() && cluster.Signers().SequenceEqual([node]))
            return (book, $"{name} is the only node with both the scheduler and api roles, so it renews the other nodes' certificates. Add another one first.");
        return (Advance(Revoked(book, node, now), now), null);
    }

    private static TrustState Revoked(TrustState book, TrustedNode node, DateTimeOffset now)
    {
        var cluster = book.Cluster;
        var next = cluster with
        {
            Nodes = cluster.Nodes.Replace(node, node with { RevokedAt = now }),
            // A scheduler node knows the CA's key, and that of any CA being introduced, so rotate.
            WantsAuthority = cluster.WantsAuthority || (cluster.HasAuthority() && node.Roles.Contains(NodeRoles.Scheduler)),
        };
        // Any node other than a plain executor could have created an invitation to rejoin with.
        return With(node.Roles is [NodeRoles.Executor] ? book : Uninvited(book), next, now);
    }

    private static TrustState Uninvited(TrustState book) => book with { Invitations = book.Invitations.RemoveAll(open => open.SpentBy is null) };

    // Each rotation step waits for all nodes, including offline ones, so that none is locked out.
    private static TrustState Advance(TrustState state, DateTimeOffset now)
    {
        if (state.Cluster.Next is not { } next || !state.Awaited().IsEmpty) return state;
        if (next.Signs) return With(state, state.Cluster with { Authority = next.Certificate, Next = null }, now);
        return With(state, state.Cluster with { Next = next with { Signs = true } }, now);
    }

    // The version follows the clock, so that a change after a restore from backup is newer than the nodes' copies.
    private static TrustState With(TrustState book, ClusterTrust cluster, DateTimeOffset now) =>
        book with { Cluster = cluster with { Version = Math.Max(cluster.Version + 1, now.ToUnixTimeMilliseconds()) } };
}

/// <param name="Members">Names of the nodes that are in the cluster now.</param>
/// <param name="SharesStore">Whether more than one scheduler node can use the store.</param>
public sealed record TrustContext(DateTimeOffset Now, ImmutableArray<string> Members, bool SharesStore);

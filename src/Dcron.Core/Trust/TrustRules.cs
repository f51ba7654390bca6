using Dcron.Core.Nodes;

namespace Dcron.Core.Trust;

/// <summary>Decides node admission, revocation and the steps of a CA rotation, without side effects.</summary>
public static class TrustRules
{
    public static readonly TimeSpan MaxInvitationLifetime = TimeSpan.FromDays(30);

    private const int MaxInvitations = 1000;

    private const string NoBuiltInAuthorityMessage =
        "This cluster has no built-in CA: its nodes use external certificates (dcron.trust.certificate). Request certificates from their issuer.";

    // For this long, an invitation is refused as expired rather than as unknown.
    private static readonly TimeSpan ExpiredInvitationRetention = TimeSpan.FromDays(7);

    /// <returns>The same state instance if nothing changes.</returns>
    public static (TrustState Book, string? Refusal) ApplyCommand(
        TrustState state,
        TrustCommand command,
        TrustContext context
    ) =>
        command switch
        {
            TrustCommand.Show => (state, null),
            TrustCommand.Revoke revoke => RevokeNode(state, revoke.Name, context.Now),
            _ when !state.Cluster.HasBuiltInAuthority() => (state, NoBuiltInAuthorityMessage),
            TrustCommand.Invite invite => CreateInvitation(state, invite, context),
            TrustCommand.Admit admit => AdmitNode(state, admit, context),
            TrustCommand.Rotate => (RequestRotation(state, context.Now), null),
            TrustCommand.Propose offer => (AcceptProposal(state, offer, context.Now), null),
            _ => (state, null),
        };

    private static TrustState RequestRotation(TrustState state, DateTimeOffset now) =>
        state.Cluster.IsRotatingAuthority()
            ? state
            : WithNewVersion(WithoutUnusedInvitations(state), state.Cluster with { WantsAuthority = true }, now);

    private static TrustState AcceptProposal(TrustState state, TrustCommand.Propose offer, DateTimeOffset now) =>
        state.Cluster is { WantsAuthority: true, Next: null } && offer.Version == state.Cluster.Version
            ? WithNewVersion(state, state.Cluster with { WantsAuthority = false, Next = offer.Next }, now)
            : state;

    /// <summary>Applies a report from an authenticated node about itself.</summary>
    /// <returns>The same state instance if the report contains nothing new.</returns>
    public static TrustState RecordNodeReport(
        TrustState state,
        TrustedNode node,
        SeenCertificate seen,
        DateTimeOffset now
    )
    {
        var cluster = state.Cluster;
        var named = cluster.FindByName(node.Name);
        var holder = cluster.FindByKey(node.Key);
        // Ignore a report whose name and key conflict with a known node. Only an external CA can give a known name a
        // new key. An unknown node is accepted, because its certificate is from an external CA or predates a restore.
        if (holder is not null ? holder != named : named is not null && cluster.HasBuiltInAuthority())
            return state;
        // Nodes that share a certificate would overwrite each other's reports forever, so the newest certificate wins.
        var isShared = named?.ToIdentity(cluster).GetSharedNamePrefix() is not null;
        if (isShared && state.FindReportedCertificate(named!)?.ExpiresAt >= seen.ExpiresAt)
            return state;
        if (named is null || (named.Key, named.Remoting, named.Https) != (node.Key, node.Remoting, node.Https))
            state = WithNewVersion(
                state,
                cluster with
                {
                    Nodes = [.. cluster.Nodes.Where(n => n != named), node],
                },
                now
            );
        if (state.FindReportedCertificate(node) != seen)
            state = state with { Certificates = [.. state.Certificates.Where(c => c.Key != named?.Key), seen] };
        return AdvanceRotation(state, now);
    }

    private static (TrustState, string?) CreateInvitation(
        TrustState state,
        TrustCommand.Invite invite,
        TrustContext context
    )
    {
        if (invite.Lasts > MaxInvitationLifetime)
            return (state, $"An invitation can be valid for at most {MaxInvitationLifetime.Days} days.");
        var roles =
            !invite.Roles.IsEmpty ? invite.Roles
            : context.IsStoreShareable ? NodeRoles.All
            : NodeRoles.All.Remove(NodeRoles.Scheduler);
        if (roles.Contains(NodeRoles.Scheduler) && !context.IsStoreShareable)
        {
            return (
                state,
                "The cluster's store is SQLite, which cannot be shared with a second scheduler node. "
                    + "Invite with the roles executor and api, or move to etcd or PostgreSQL first: dcron store copy."
            );
        }

        var kept = state.Invitations.RemoveAll(old => old.ExpiresAt + ExpiredInvitationRetention < context.Now);
        if (kept.Length >= MaxInvitations)
            kept = kept.RemoveAll(old => old.ExpiresAt <= context.Now);
        if (kept.Length >= MaxInvitations)
            return (
                state,
                $"The limit of {MaxInvitations} unexpired invitations has been reached. Wait for some to expire."
            );
        var invitation = new Invitation(invite.Id, invite.Hash, roles, context.Now + invite.Lasts);
        return (state with { Invitations = kept.Add(invitation) }, null);
    }

    private static (TrustState, string?) AdmitNode(TrustState state, TrustCommand.Admit admit, TrustContext context)
    {
        var node = admit.Node;
        if (state.WhyInvitationIsInvalid(admit.Id, admit.Hash, node.Key, context.Now) is { } uninvited)
            return (state, uninvited);
        var invitation = state.Invitations.First(i => i.Id == admit.Id);
        if (node.Roles.Except(invitation.Roles).FirstOrDefault() is { } beyond)
            return (
                state,
                $"The invitation is for the roles {string.Join(", ", invitation.Roles)}, not {beyond}. Create one with 'dcron node invite --roles'."
            );
        var invitations = state.Invitations.Replace(invitation, invitation with { SpentBy = node.Key });
        var spent = state with { Invitations = invitations };
        if (state.Cluster.FindByKey(node.Key) is { } before)
        {
            if (before.RevokedAt is not null)
                return (
                    state,
                    $"This key belongs to the revoked node {before.Name}. Join with an empty data directory."
                );
            if (before.Name != node.Name || !before.Roles.ToHashSet().SetEquals(node.Roles))
                return (
                    state,
                    $"This machine already joined as {before.Name} with the roles {string.Join(", ", before.Roles)}. Use the same name and roles."
                );
        }
        else if (state.Cluster.FindByName(node.Name) is { } old)
        {
            if (WhyNodeCannotBeReplaced(old, admit, invitation, context) is { } taken)
                return (state, taken);
            spent = WithRevokedNode(spent, old, context.Now);
        }

        var joined = spent.Cluster with { Nodes = [.. spent.Cluster.Nodes.Where(n => n.Key != node.Key), node] };
        return (WithNewVersion(spent, joined, context.Now), null);
    }

    private static string? WhyNodeCannotBeReplaced(
        TrustedNode old,
        TrustCommand.Admit admit,
        Invitation invitation,
        TrustContext context
    )
    {
        var taken = $"The name {old.Name} is already used by the node at {old.Remoting}";
        if (context.MemberNames.Contains(old.Name))
            return $"{taken}, which is a current member. Choose another with --name.";
        if (!admit.Replace)
            return $"{taken}. Choose another with --name. If that node is permanently gone, add --replace to revoke and replace it.";
        return old.Roles.Except(invitation.Roles).FirstOrDefault() is { } role
            ? $"{taken}. To replace it, use an invitation that includes its {role} role."
            : null;
    }

    private static (TrustState, string?) RevokeNode(TrustState state, string name, DateTimeOffset now)
    {
        var cluster = state.Cluster;
        if (cluster.FindByName(name) is not { } node)
            return (state, null);
        if (cluster.GetSchedulerNodes().SequenceEqual([node]))
            return (state, $"{name} is the only node with the scheduler role. Add another one first.");
        if (cluster.HasBuiltInAuthority() && cluster.GetCertificateSigningNodes().SequenceEqual([node]))
            return (
                state,
                $"{name} is the only node with both the scheduler and api roles, so it renews the other nodes' certificates. Add another one first."
            );
        return (AdvanceRotation(WithRevokedNode(state, node, now), now), null);
    }

    private static TrustState WithRevokedNode(TrustState state, TrustedNode node, DateTimeOffset now)
    {
        var cluster = state.Cluster;
        var next = cluster with
        {
            Nodes = cluster.Nodes.Replace(node, node with { RevokedAt = now }),
            // A scheduler node knows the private keys of the current and next CA, so rotate the CA.
            WantsAuthority =
                cluster.WantsAuthority || (cluster.HasBuiltInAuthority() && node.Roles.Contains(NodeRoles.Scheduler)),
        };
        // The revoked node could have created an invitation in order to rejoin, so drop all unused invitations. A node
        // with only the executor role could not have done so.
        return WithNewVersion(node.Roles is [NodeRoles.Executor] ? state : WithoutUnusedInvitations(state), next, now);
    }

    private static TrustState WithoutUnusedInvitations(TrustState state) =>
        state with
        {
            Invitations = state.Invitations.RemoveAll(open => open.SpentBy is null),
        };

    // Each rotation step waits for all nodes, including offline ones, so that none is locked out.
    private static TrustState AdvanceRotation(TrustState state, DateTimeOffset now)
    {
        if (state.Cluster.Next is not { } next || !state.GetNodesBlockingRotation().IsEmpty)
            return state;
        if (next.Signs)
            return WithNewVersion(state, state.Cluster with { Authority = next.Certificate, Next = null }, now);
        return WithNewVersion(state, state.Cluster with { Next = next with { Signs = true } }, now);
    }

    // The version is time-based, so a change after a restore is still newer than the nodes' copies.
    private static TrustState WithNewVersion(TrustState state, ClusterTrust cluster, DateTimeOffset now) =>
        state with
        {
            Cluster = cluster with { Version = Math.Max(cluster.Version + 1, now.ToUnixTimeMilliseconds()) },
        };
}

/// <param name="IsStoreShareable">Whether more than one scheduler node can use the store.</param>
public sealed record TrustContext(DateTimeOffset Now, ImmutableArray<string> MemberNames, bool IsStoreShareable);

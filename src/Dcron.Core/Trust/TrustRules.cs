using Dcron.Core.Nodes;

namespace Dcron.Core.Trust;

/// <summary>Decides node admission, revocation and the steps of a CA rotation, without side effects.</summary>
public static class TrustRules
{
    public static readonly TimeSpan MaxInvitationLifetime = TimeSpan.FromDays(30);

    public const int MaxInvitationUses = 10_000;

    private const int MaxInvitations = 1000;

    private const string NoBuiltInAuthorityMessage =
        "This cluster has no built-in CA: its nodes use external certificates (dcron.trust.certificate). Request certificates from their issuer.";

    // Allows for clock skew, and for a signing node that learned of a revocation late.
    private static readonly TimeSpan ExpiredKeyRetention = TimeSpan.FromDays(1);

    // For this long, an invitation is refused as expired rather than as unknown.
    private static readonly TimeSpan ExpiredInvitationRetention = TimeSpan.FromDays(7);

    private static readonly TimeSpan ClockSettlePeriod = TimeSpan.FromHours(1);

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
            TrustCommand.RevokeInvitation revoke => (
                state with
                {
                    Invitations = state.Invitations.Remove(revoke.Id),
                },
                null
            ),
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
        string[] replacedKeys = named is null || named.Key == node.Key ? [] : [named.Key];
        if (named is null || (named.Key, named.Remoting, named.Https) != (node.Key, node.Remoting, node.Https))
            state = WithNewVersion(state, cluster with { Nodes = cluster.Nodes.Apply([node], replacedKeys) }, now);
        if (state.FindReportedCertificate(named ?? node) != seen)
            state = state with { Certificates = state.Certificates.Apply([seen], replacedKeys) };
        return AdvanceRotation(state, now);
    }

    /// <summary>Marks the keys of retired nodes, and unmarks those of nodes that have returned.</summary>
    /// <returns>The same state instance if nothing changes.</returns>
    public static TrustState ApplyNodeRecords(TrustState state, IEnumerable<NodeRecord> records, DateTimeOffset now)
    {
        var changed =
            from record in records
            from node in state.Cluster.Nodes.FindAllByName(record.Name)
            let marked = Mark(node, record)
            where marked != node
            select marked;
        var nodes = state.Cluster.Nodes.Apply(changed, []);
        return nodes == state.Cluster.Nodes
            ? state
            : AdvanceRotation(WithNewVersion(state, state.Cluster with { Nodes = nodes }, now), now);

        TrustedNode Mark(TrustedNode node, NodeRecord record) =>
            (node, record.State) switch
            {
                ({ RevokedAt: not null }, _) => node,
                // An unused key that the record does not name belongs to a new machine with the same name.
                ({ RetiredAt: null }, NodeState.Retired)
                    when NodeRecordRules.ReleasesKey(record)
                        && (record.Key == node.Key || state.FindReportedCertificate(node) is not null) => node with
                {
                    RetiredAt = now,
                },
                ({ RetiredAt: not null }, not NodeState.Retired) => node with { RetiredAt = null },
                _ => node,
            };
    }

    /// <summary>The time for <see cref="DropExpired"/>. A clock that is far ahead would drop revocations that still
    /// matter, so this ignores its jumps, and allows time to correct a clock that was wrong from the start.</summary>
    /// <param name="uptime">Measured by a monotonic clock.</param>
    public static DateTimeOffset GetCertainlyPastTime(DateTimeOffset startedAt, TimeSpan uptime, DateTimeOffset now) =>
        uptime < ClockSettlePeriod ? DateTimeOffset.UnixEpoch : Instants.Earlier(now, startedAt + uptime);

    /// <summary>Drops old invitations, and revoked or retired executors whose certificates have all expired.</summary>
    /// <returns>The same state instance if nothing changes.</returns>
    public static TrustState DropExpired(TrustState state, TimeSpan certificateLifetime, DateTimeOffset now)
    {
        if (certificateLifetime > state.LongestLifetime)
            state = state with { LongestLifetime = certificateLifetime };
        state = WithoutInvitations(state, old => old.ExpiresAt + ExpiredInvitationRetention < now);
        var cutoff = now - ExpiredKeyRetention;
        var keys = state.Cluster.Nodes.Where(HasExpired).Select(node => node.Key).ToHashSet();
        if (keys.Count == 0)
            return state;
        var cluster = state.Cluster with { Nodes = state.Cluster.Nodes.Apply([], keys) };
        return WithNewVersion(state with { Certificates = state.Certificates.Apply([], keys) }, cluster, now);

        // An external CA may certify a revoked key again, so such a revocation stays.
        bool HasExpired(TrustedNode node) =>
            node.IsOnlyExecutor()
            && (node.RevokedAt is null || state.Cluster.HasBuiltInAuthority())
            && (node.RevokedAt ?? node.RetiredAt) + state.LongestLifetime < cutoff
            && (state.FindReportedCertificate(node) is not { } seen || seen.ExpiresAt < cutoff);
    }

    private static (TrustState, string?) CreateInvitation(
        TrustState state,
        TrustCommand.Invite invite,
        TrustContext context
    )
    {
        if (invite.Lasts > MaxInvitationLifetime)
            return (state, $"An invitation can be valid for at most {MaxInvitationLifetime.Days} days.");
        if (invite.MaxUses != 0 && invite.Roles is not [NodeRoles.Executor])
            return (state, "An invitation with several uses admits only nodes with the executor role.");
        var roles =
            !invite.Roles.IsEmpty ? invite.Roles
            : context.IsStoreShareable ? NodeRoles.All
            : NodeRoles.All.Remove(NodeRoles.Scheduler);
        if (roles.Contains(NodeRoles.Scheduler) && !context.IsStoreShareable)
        {
            return (
                state,
                "The cluster's store is SQLite, which cannot be shared with a second scheduler node. "
                    + "Invite with the roles executor and api, or move to etcd or PostgreSQL first: "
                    + "dcrond init --service --store etcd, or dcron store copy without the service."
            );
        }

        var kept = state.Invitations;
        if (kept.Count >= MaxInvitations && kept.FirstOrDefault(old => !old.IsOpen(context.Now)) is { } oldest)
            kept = kept.Remove(oldest.Id);
        if (kept.Count >= MaxInvitations)
            return (
                state,
                $"The limit of {MaxInvitations} open invitations has been reached. Revoke some, or wait for them to expire."
            );
        var invitation = new Invitation(invite.Id, invite.Hash, roles, context.Now + invite.Lasts)
        {
            MaxUses = invite.MaxUses,
        };
        return (state with { Invitations = kept.SetItem(invitation) }, null);
    }

    private static (TrustState, string?) AdmitNode(TrustState state, TrustCommand.Admit admit, TrustContext context)
    {
        var node = admit.Node;
        if (state.WhyInvitationIsInvalid(admit.Id, admit.Hash, node.Key, context.Now) is { } uninvited)
            return (state, uninvited);
        var invitation = state.Invitations.Find(admit.Id)!;
        if (node.Roles.Except(invitation.Roles).FirstOrDefault() is { } beyond)
            return (
                state,
                $"The invitation is for the roles {string.Join(", ", invitation.Roles)}, not {beyond}. Create one with 'dcron node invite --roles'."
            );
        var before = state.Cluster.FindByKey(node.Key);
        var used = invitation with
        {
            UseCount = invitation.UseCount + 1,
            SpentBy = invitation.UseCount + 1 >= invitation.MaxUses ? node.Key : null,
        };
        var isRepeat = before is not null && (invitation.MaxUses > 0 || invitation.SpentBy is not null);
        var spent = isRepeat ? state : state with { Invitations = state.Invitations.SetItem(used) };
        if (before is not null)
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
        else if (invitation.MaxUses > 0 && context.MemberNames.Contains(node.Name))
            return (state, $"The name {node.Name} is already used by a current member. Choose another with --name.");

        var joined = spent.Cluster with { Nodes = spent.Cluster.Nodes.SetItem(node) };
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
        // Autoscaled machines reuse host names.
        if (old.RetiredAt is not null && old.IsOnlyExecutor() && invitation.Roles.Contains(NodeRoles.Executor))
            return null;
        if (invitation.MaxUses > 0)
            return $"{taken}. An invitation with several uses replaces no node: choose another name with --name, or revoke that node.";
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
            Nodes = cluster.Nodes.SetItem(node with { RevokedAt = now }),
            // A scheduler node knows the private keys of the current and next CA, so rotate the CA.
            WantsAuthority =
                cluster.WantsAuthority || (cluster.HasBuiltInAuthority() && node.Roles.Contains(NodeRoles.Scheduler)),
        };
        // The revoked node could have created an invitation in order to rejoin, so drop all unused invitations. A node
        // with only the executor role could not have done so.
        return WithNewVersion(node.IsOnlyExecutor() ? state : WithoutUnusedInvitations(state), next, now);
    }

    private static TrustState WithoutUnusedInvitations(TrustState state) =>
        WithoutInvitations(state, open => open.SpentBy is null);

    private static TrustState WithoutInvitations(TrustState state, Func<Invitation, bool> isDropped)
    {
        var kept = state.Invitations.Apply([], state.Invitations.Where(isDropped).Select(one => one.Id));
        return kept == state.Invitations ? state : state with { Invitations = kept };
    }

    // Each rotation step waits for all nodes, including absent ones, so that none is locked out.
    private static TrustState AdvanceRotation(TrustState state, DateTimeOffset now)
    {
        if (state.Cluster.Next is not { } next || state.GetNodesBlockingRotation().Any())
            return state;
        if (next.Signs)
            return WithNewVersion(state, state.Cluster with { Authority = next.Certificate, Next = null }, now);
        return WithNewVersion(state, state.Cluster with { Next = next with { Signs = true } }, now);
    }

    // The version is time-based, so a change after a restore is still newer than the nodes' copies.
    private static TrustState WithNewVersion(TrustState state, ClusterTrust cluster, DateTimeOffset now)
    {
        var before = state.Cluster;
        // Each step leaves room for an excerpt's version.
        var version = Math.Max(cluster.Version + 2, now.ToUnixTimeMilliseconds());
        var changesOnlyExecutors =
            before.ExcerptVersion > 0
            && cluster with { Nodes = before.Nodes } == before
            && cluster.Nodes.SchedulerAndApiNodes.SequenceEqual(before.Nodes.SchedulerAndApiNodes);
        return state with
        {
            Cluster = cluster with
            {
                Version = version,
                ExcerptVersion = changesOnlyExecutors ? before.ExcerptVersion : version - 1,
            },
        };
    }
}

/// <param name="MemberNames">The connected nodes. Only the one that the command names is needed.</param>
/// <param name="IsStoreShareable">Whether more than one scheduler node can use the store.</param>
public sealed record TrustContext(DateTimeOffset Now, ImmutableArray<string> MemberNames, bool IsStoreShareable);

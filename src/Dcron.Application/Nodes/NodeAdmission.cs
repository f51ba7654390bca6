using Dcron.Actors.Trust;
using Dcron.Application.Access;
using Dcron.Application.Errors;
using Dcron.Application.Options;

namespace Dcron.Application.Nodes;

/// <summary>
/// Manages node invitations, revocations and certificates for one caller. Rejected requests throw
/// <see cref="RefusalException"/>.
/// </summary>
/// <param name="trustClient">Null if the cluster is unauthenticated.</param>
public sealed class NodeAdmission(
    CallerContext access,
    [FromKeyedServices(Unguarded.ServiceKey)] IDcronClient client,
    TimeProvider clock,
    ITrustClient? trustClient = null,
    ApplicationOptions? options = null
)
{
    private static readonly TimeSpan ConfirmationTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public bool IsEnabled => trustClient is not null;

    private ITrustClient TrustClient =>
        trustClient
        ?? throw Refusal(
            "This cluster is unauthenticated: its nodes have no certificates. Stop this node and run 'dcrond init' with its --config. Its jobs are kept."
        );

    public async Task<CertificateList> ListAsync(CancellationToken cancel)
    {
        access.RequirePermission(Right.See);
        if (!IsEnabled)
            return new(null, null, []);
        return CertificateList.FromTrustState(await ReadTrustAsync(cancel), clock.GetUtcNow());
    }

    /// <param name="roles">If empty, all roles that the store supports, or the executor role for several uses.</param>
    public async Task<NodeInvitation> InviteAsync(
        ImmutableArray<string> roles,
        TimeSpan validFor,
        int uses,
        CancellationToken cancel
    )
    {
        var problems = new List<Problem>();
        if (!roles.All(NodeRoles.All.Contains))
            problems.Add(new("roles", "must be a comma-separated list of scheduler, executor and api", "executor,api"));
        if (validFor < TimeSpan.FromSeconds(1) || validFor > TrustRules.MaxInvitationLifetime)
            problems.Add(new Problem("for", "must be a duration from 1s to 30d", "1h"));
        if (uses is < 1 or > TrustRules.MaxInvitationUses)
            problems.Add(new("uses", $"must be a whole number from 1 to {TrustRules.MaxInvitationUses}", "20"));
        if (uses > 1 && roles.Any(role => role != NodeRoles.Executor))
            problems.Add(new("roles", "must be executor for an invitation with several uses", "executor"));
        RefusalException.ThrowIfAny(problems);
        if (uses > 1)
        {
            roles = [NodeRoles.Executor];
            await client.RequireNodeRecordsAsync(cancel);
        }
        var token = Token.New(Token.JoinKind, fingerprint: null);
        var invite = new TrustCommand.Invite(token.Id, token.SecretHash, [.. roles.Distinct()], validFor)
        {
            MaxUses = uses > 1 ? uses : 0,
        };
        var book = (await SendAuditedCommandAsync("node.invite", $"invitation/{token.Id}", invite, cancel)).Book;
        var up = GetUpNames(await client.ListMembersAndNodeAsync(TrustClient.NodeName, cancel));
        var signer = book.Cluster.GetCertificateSigningNodes()
            .OrderByDescending(node => (node.Name == TrustClient.NodeName, up.Contains(node.Name)))
            .FirstOrDefault()
            ?? throw Refusal(
                "Join requests are handled by nodes with both the scheduler and api roles, and there are none. Start a node with both roles."
            );
        var made = book.Invitations.First(invitation => invitation.Id == token.Id);
        var fingerprint = CertificateList.FromTrustState(book, clock.GetUtcNow()).CaFingerprint;
        var text = (token with { Fingerprint = fingerprint }).Text;
        const string sqliteNote =
            "This invitation excludes the scheduler role because a SQLite store cannot be shared between nodes. "
            + "Migrate it with 'dcrond init --service --store etcd' on the scheduler node, or else with 'dcron store copy'.";
        var excludesScheduler = roles.IsEmpty && !made.Roles.Contains(NodeRoles.Scheduler);
        return new(
            made.Id,
            Math.Max(1, made.MaxUses),
            signer.Https,
            text,
            made.Roles,
            made.ExpiresAt,
            excludesScheduler ? [sqliteNote] : []
        );
    }

    /// <summary>The invitations that can still admit a node.</summary>
    public async Task<IEnumerable<Invitation>> ListInvitationsAsync(CancellationToken cancel)
    {
        access.RequirePermission(Right.Administer);
        return IsEnabled
            ? (await ShowWithoutNodesAsync(cancel)).Book.Invitations.Where(one => one.IsOpen(clock.GetUtcNow()))
            : [];
    }

    /// <summary>The nodes that have joined with the invitation stay.</summary>
    public async Task<Invitation> RevokeInvitationAsync(string id, CancellationToken cancel)
    {
        // The error omits the ID, because a caller may have sent the token instead.
        var open = (await ListInvitationsAsync(cancel)).FirstOrDefault(one => one.Id == id)
            ?? throw new RefusalException(
                ProblemKind.TokenNotFound,
                "No open invitation has this ID. Run 'dcron node invitations' to list them."
            );
        await client.RequireNodeRecordsAsync(cancel);
        await SendAuditedCommandAsync(
            "invitation.revoke",
            $"invitation/{id}",
            new TrustCommand.RevokeInvitation(id),
            cancel
        );
        return open;
    }

    /// <summary>Revokes a node and waits for all running nodes to confirm. The result lists those that did
    /// not.</summary>
    public async Task<NodeRevocation> RevokeAsync(string name, CancellationToken cancel)
    {
        access.RequirePermission(Right.Administer);
        if (name == TrustClient.NodeName)
            throw Refusal($"{name} cannot revoke itself. Send the request to another node.");
        var known = (await TrustClient.SendCommandAsync(new TrustCommand.Show(Node: name), cancel)).Book.Cluster;
        var node = known.FindByName(name)
            ?? known.Nodes.LastOrDefault(n => n.Name == name)
            ?? throw new RefusalException(
                ProblemKind.NodeNotFound,
                $"No certificate was found for node '{Excerpt.TruncateForErrorMessage(name)}'. Run 'dcron node certificates' to list them."
            );
        if (options is not null && await options.FindRevocationBlockerAsync(name, cancel) is { } objection)
            throw Refusal(objection);
        var revoke = new TrustCommand.Revoke(name);
        var answer = await SendAuditedCommandAsync("node.revoke", $"node/{name}", revoke, cancel);
        var unconfirmed = await DownAndAwaitConfirmationsAsync(node, answer.Behind, cancel);
        List<string> notes = [];
        if (!unconfirmed.IsEmpty)
            notes.Add(
                $"Not yet confirmed by {NameList.Summarize(unconfirmed)}. Each node receives the revocation when it next reaches the scheduler."
            );
        if (answer.Book.Invitations.Any(one => one.UseCount > 0 && one.IsOpen(clock.GetUtcNow())))
            notes.Add(
                $"If {name} has a copy of an invitation with several uses, it can join again. See 'dcron node invitations'."
            );
        if (node.Roles.Contains(NodeRoles.Scheduler))
        {
            if (known.HasBuiltInAuthority())
                notes.Add(
                    $"{name} has the CA's private key, so the CA is being rotated. Run 'dcron node certificates' to see the progress."
                );
            notes.Add(
                $"{name} can still access the store. If the node is compromised, change the store's password. "
                    + "For managed etcd, see 'dcrond store new-authority --help'."
            );
        }

        return new NodeRevocation(name, unconfirmed, [.. notes]);
    }

    /// <summary>Starts a CA rotation, unless one is in progress.</summary>
    public async Task<CertificateList> RotateCaAsync(CancellationToken cancel)
    {
        var answer = await SendAuditedCommandAsync("authority.rotate", "authority", new TrustCommand.Rotate(), cancel);
        return CertificateList.FromTrustState(
            await TrustClient.ReadRemainingPagesAsync(answer, cancel),
            clock.GetUtcNow()
        );
    }

    private static RefusalException Refusal(string why) => new(ProblemKind.ClusterRefused, why);

    private async Task<TrustAnswer> ShowWithoutNodesAsync(CancellationToken cancel) =>
        await TrustClient.SendCommandAsync(new TrustCommand.Show(AfterKey: TrustPages.AfterAllKeys), cancel);

    private async Task<TrustState> ReadTrustAsync(CancellationToken cancel)
    {
        var first = await TrustClient.SendCommandAsync(new TrustCommand.Show(), cancel);
        return await TrustClient.ReadRemainingPagesAsync(first, cancel);
    }

    private async Task<ImmutableArray<string>> DownAndAwaitConfirmationsAsync(
        TrustedNode node,
        ImmutableArray<string> behind,
        CancellationToken cancel
    )
    {
        var began = clock.GetTimestamp();
        try
        {
            await client.DownNodesAsync([node.Name], "it was revoked", cancel);
            var up = GetUpNames(
                await (
                    node.IsOnlyExecutor()
                        ? client.ListMembersAndNodeAsync(node.Name, cancel)
                        : client.ListNodesAsync(cancel)
                )
            );
            while (behind.Any(up.Contains) && clock.GetElapsedTime(began) < ConfirmationTimeout)
            {
                await Task.Delay(PollInterval, clock, cancel);
                var answer = await TrustClient.SendCommandAsync(new TrustCommand.Show(Node: node.Name), cancel);
                behind = [.. behind.Intersect(answer.Behind)];
            }
        }
        catch (Exception e) when (e is SchedulerUnavailableException or Akka.Actor.AskTimeoutException)
        {
            // The scheduler may be unavailable because it ran on the revoked node. The revocation still holds, and the
            // node is later downed like any unreachable node.
        }

        return behind;
    }

    private static HashSet<string> GetUpNames(ImmutableArray<NodeView> nodes) =>
        [.. nodes.Where(node => node.Status == NodeStatus.Up).Select(node => node.Name)];

    private async Task<TrustAnswer> SendAuditedCommandAsync(
        string action,
        string thing,
        TrustCommand command,
        CancellationToken cancel
    )
    {
        var asked = TrustClient;
        var change = new Change(action, thing, command);
        var answer = await access.RunAuthorizedChangeAsync(
            Right.Administer,
            change,
            () => asked.SendCommandAsync(command, cancel),
            cancel
        );
        return answer.Refusal is { } refusal ? throw Refusal(refusal) : answer;
    }
}

/// <param name="Address">The host:port of a node that handles join requests.</param>
public sealed record NodeInvitation(
    string Id,
    int Uses,
    string Address,
    string Token,
    ImmutableArray<string> Roles,
    DateTimeOffset ExpiresAt,
    ImmutableArray<string> Notes
)
{
    /// <summary>An IPv6 address is quoted to prevent shell globbing.</summary>
    public string JoinCommand =>
        Address.StartsWith('[') ? $"dcrond join \"{Address}\" {Token}" : $"dcrond join {Address} {Token}";
}

/// <param name="Notes">Follow-up instructions for the operator.</param>
public sealed record NodeRevocation(string Name, ImmutableArray<string> UnconfirmedNodes, ImmutableArray<string> Notes);

using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Stores;

namespace Dcron.Actors.Trust;

/// <summary>Stores invitations, trusted nodes, revocations and the progress of a CA rotation. The scheduler starts it
/// if its node has a certificate. It holds no key and signs nothing. Nodes report every few seconds, so a restarted
/// actor soon knows its subscribers again.</summary>
internal sealed class TrustActor(SchedulerTerm term, NodeTrust trust, TimeSpan certificateLifetime)
    : ClusterStateActor(StoredStreams.Trust, term.Number, term.Clock, schedulerFactsSource: term.Scheduler)
{
    private const int MinEventsPerSnapshot = 20;
    private const int MaxReportFieldLength = 300;

    // Up to this many nodes and invitations, a change stores and publishes the whole state, as release 0.4.0 does.
    private const int MaxItemsOfSmallState = 64;

    private static readonly TimeSpan PublishInterval = TimeSpan.FromSeconds(30);

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly long startTimestamp = term.Clock.GetTimestamp();
    private readonly Dictionary<string, long> versionByNode = [];
    private readonly Dictionary<string, TrustReport> appliedReportByNode = [];
    private readonly Dictionary<string, IActorRef> waitingMembers = [];
    private readonly RecentTrustChanges recentChanges = new();
    private TrustState state = new(trust.Current.Cluster, [], []);
    private bool isStateStored;
    private int eventsSinceSnapshot;
    private long publishedVersion;

    private IReadOnlyDictionary<string, LinkedNode> LinkedExecutors => Facts.Executors.AdmittedByName;

    private bool IsLarge => state.Cluster.Nodes.Count + state.Invitations.Count > MaxItemsOfSmallState;

    private bool CanSendChanges => term.StoreFormatGate?.AllMembersAccept(StoreFormat.V5) != false;

    public static SchedulerFeature CreateFeature(NodeTrust trust, TimeSpan certificateLifetime) =>
        new(
            "trust",
            term => Props.Create(() => new TrustActor(term, trust, certificateLifetime)).WithBackoffSupervisor(),
            message => message is TrustCommand or TrustReport
        );

    protected override bool TryApplyStoredEntry(object entry)
    {
        if ((entry as TrustState ?? (entry as TrustChange)?.ApplyTo(state)) is not { } next)
            return false;
        state = next;
        isStateStored |= entry is TrustState;
        return true;
    }

    // The node's trust file is newer than the journal after a restore or a move to a new cluster.
    protected override void OnTermEntered()
    {
        var own = trust.Current.Cluster;
        var isOutdated = own.Id != state.Cluster.Id || own.Version > state.Cluster.Version;
        isStateStored &= !isOutdated;
        var current = isOutdated ? state with { Cluster = own, Invitations = [], Certificates = [] } : state;
        PersistIfChanged(Review(current), () =>
        {
            SaveStateSnapshot(state);
            PublishAndSetTimer();
        });
    }

    protected override void OnFactsChanged(SchedulerFacts before) =>
        PersistIfChanged(TrustRules.ApplyNodeRecords(state, Facts.ChangedNodes, Clock.Now()));

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            // Release 0.4.0 would forget the limits of such an invitation.
            case TrustCommand.Invite { MaxUses: > 0 } m when term.StoreFormatGate is { } gate:
                _ = gate.EnableAsync(StoreFormat.V5).PipeTo(Self, Sender, isEnabled => new FormatDecided(m, isEnabled));
                return true;
            case FormatDecided { IsEnabled: false } m:
                Sender.Tell(CreateAnswer(m.Command, term.StoreFormatGate!.ExplainInvitationRefusal()));
                return true;
            case FormatDecided m:
                HandleTrustCommand(m.Command, Sender);
                return true;
            case TrustCommand m:
                HandleTrustCommand(m, Sender);
                return true;
            case TrustReport { AfterKey.Length: > 0 } m when !LinkedExecutors.ContainsKey(m.Node):
                Sender.Tell(CreateKeysPage(m.AfterKey));
                return true;
            case TrustReport m:
                HandleReport(m);
                return true;
            case DrainAnswer:
                return true;
            case Wake:
                ForgetReportsOfOfflineNodes();
                PersistIfChanged(Review(state), PublishAndSetTimer);
                return true;
            default:
                return false;
        }
    }

    private TrustState Review(TrustState current)
    {
        if (Facts.Nodes is { } records)
            current = TrustRules.ApplyNodeRecords(current, records.Values, Clock.Now());
        var certainlyPast = TrustRules.GetCertainlyPastTime(
            term.StartedAt,
            Clock.GetElapsedTime(startTimestamp),
            Clock.Now()
        );
        return TrustRules.DropExpired(current, certificateLifetime, certainlyPast);
    }

    private void ForgetReportsOfOfflineNodes()
    {
        foreach (var node in versionByNode.Keys.Where(node => !IsConnected(node)).ToList())
        {
            versionByNode.Remove(node);
            appliedReportByNode.Remove(node);
            waitingMembers.Remove(node);
        }
    }

    private bool IsConnected(string node) =>
        LinkedExecutors.ContainsKey(node)
        || cluster.State.Members.Any(member => NodeRoles.DecodeName(member.Roles) == node);

    private void HandleTrustCommand(TrustCommand command, IActorRef asker)
    {
        var store = NodeRoles.DecodeSettings(cluster.SelfRoles).GetValueOrDefault("store", "");
        var inFile = store.StartsWith("SQLite", StringComparison.Ordinal);
        ImmutableArray<string> connected =
            command is TrustCommand.Admit { Node.Name: var name } && IsConnected(name) ? [name] : [];
        var (next, refusal) = TrustRules.ApplyCommand(
            state,
            command,
            new(Clock.Now(), connected, IsStoreShareable: !inFile)
        );
        var before = state.Cluster;
        PersistIfChanged(next, () =>
        {
            // A node that left has kept its drain, in case the same machine returns.
            if (refusal is null && command is TrustCommand.Admit admit && before.IsReplacement(admit.Node))
                term.Scheduler.Tell(new UndrainNode(admit.Node.Name), Self);
            asker.Tell(CreateAnswer(command, refusal));
        });
    }

    private TrustAnswer CreateAnswer(TrustCommand command, string? refusal)
    {
        return command switch
        {
            TrustCommand.Invite m => CreateExcerpt(m.Id, ""),
            TrustCommand.RevokeInvitation m => CreateExcerpt(m.Id, ""),
            TrustCommand.Show { Invitation.Length: > 0 } m => CreateExcerpt(m.Invitation, m.Key),
            TrustCommand.Admit { AcceptsExcerpt: true } m when IsLarge && m.Node.IsOnlyExecutor() => CreateExcerpt(
                m.Id,
                m.Node.Key
            ),
            TrustCommand.Show { Node.Length: > 0 } m => new(
                new(state.Cluster with { Nodes = [.. state.Cluster.Nodes.FindAllByName(m.Node)] }, [], []),
                refusal,
                FindNodesBehind(m.Node)
            )
            {
                IsExcerpt = true,
            },
            TrustCommand.Revoke m => CreatePage(IsLarge ? TrustPages.AfterAllKeys : "", m.Name),
            // A signing node of an earlier release would store the first page as the whole list.
            TrustCommand.Admit { AcceptsExcerpt: false } => new(state with { Certificates = [] }, refusal, []),
            _ => CreatePage((command as TrustCommand.Show)?.AfterKey ?? ""),
        };

        TrustAnswer CreatePage(string afterKey, string revokedNode = "")
        {
            var (page, lastKey) = TrustPages.Read(state, afterKey);
            return new(page, refusal, FindNodesBehind(revokedNode)) { ContinuesAfterKey = lastKey };
        }

        TrustAnswer CreateExcerpt(string id, string key)
        {
            var invitation = state.Invitations.Find(id);
            var nodes = state.Cluster.Nodes.SchedulerAndApiNodes.Concat(
                state.Cluster.Nodes.ByKey.FindAll([key, invitation?.SpentBy ?? key])
            );
            var excerpt = new TrustState(
                state.Cluster with
                {
                    Nodes = [.. nodes],
                },
                invitation is null ? [] : [invitation],
                []
            );
            return new(excerpt, refusal, []) { IsExcerpt = true };
        }
    }

    // Linked executors never connect to other executors, so they need not confirm the revocation of one.
    private ImmutableArray<string> FindNodesBehind(string revokedNode)
    {
        var keys = state.Cluster.Nodes;
        var memberKeys = cluster.State.Members.SelectMany(member =>
            keys.FindAllByName(NodeRoles.DecodeName(member.Roles) ?? "")
        );
        var concerned =
            keys.FindAllByName(revokedNode).LastOrDefault()?.IsOnlyExecutor() == true
                ? keys.SchedulerAndApiNodes.Union(memberKeys)
                : keys;
        return
        [
            .. concerned
                .Where(node => node is { RevokedAt: null, RetiredAt: null })
                .SelectMany(GetCertificateHolders)
                .Where(IsBehind),
        ];
    }

    private IEnumerable<string> GetCertificateHolders(TrustedNode node) =>
        node.ToIdentity(state.Cluster).GetSharedNamePrefix() is { } prefix
            ? LinkedExecutors.Keys.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
            : [node.Name];

    private bool IsBehind(string node) =>
        !versionByNode.TryGetValue(node, out var version)
        || version
            < (
                state.Cluster.ExcerptVersion > 0 && LinkedExecutors.ContainsKey(node)
                    ? state.Cluster.ExcerptVersion
                    : publishedVersion
            );

    private void HandleReport(TrustReport report)
    {
        versionByNode[report.Node] = report.Version;
        // Linked executors get their updates from a gateway.
        var isMember = !LinkedExecutors.ContainsKey(report.Node);
        if (isMember && !IsBehind(report.Node))
            waitingMembers[report.Node] = Sender;
        else
            waitingMembers.Remove(report.Node);
        // Only a change to the CAs can change the verdict on a repeated report.
        var content = report with { Version = state.Cluster.ExcerptVersion };
        if (IsBehind(report.Node))
        {
            if (isMember)
                Sender.Tell(CreateUpdate(report.Version));
        }
        else if (appliedReportByNode.GetValueOrDefault(report.Node) != content)
        {
            appliedReportByNode[report.Node] = content;
            PersistIfChanged(ApplyReport(report));
        }
    }

    private TrustState ApplyReport(TrustReport report)
    {
        try
        {
            if (
                Pem.ReadCertificates(report.Certificate) is [var own, .. var between]
                && (trust.Current with { Cluster = state.Cluster })
                    .ValidatePeer(own, between, host: null, now: null)
                    .Identity
                    is { } identity
                && identity.AllowsNodeName(report.Node)
                && Array.TrueForAll([report.Trusts, report.Remoting, report.Https], text =>
                    text.Length <= MaxReportFieldLength
                )
            )
            {
                var key = NodeKeys.ExportPublicKey(own);
                var node = new TrustedNode(identity.Name, key, identity.Roles, report.Remoting, report.Https);
                var seen = SeenCertificate.FromCertificate(own, report.Trusts);
                return TrustRules.RecordNodeReport(state, node, seen, Clock.Now());
            }
        }
        catch (CryptographicException)
        {
            // An unreadable certificate gets the same warning below as an untrusted one.
        }

        Log.Warning("Node {0} reported a certificate that is invalid or not its own.", report.Node);
        return state;
    }

    private void PersistIfChanged(TrustState next, Action? then = null)
    {
        if (ReferenceEquals(next, state))
        {
            then?.Invoke();
            return;
        }

        var change = TrustChange.Between(state, next);
        var storesChange =
            change is not null && isStateStored && IsLarge && term.StoreFormatGate?.TryEnable(StoreFormat.V5) != false;
        Persist<object>(storesChange ? change! : next, entry =>
        {
            var before = state.Cluster;
            var changedNodes = change?.Changed.Cluster.Nodes ?? [.. next.Cluster.Nodes.Except(before.Nodes)];
            TryApplyStoredEntry(entry);
            recentChanges.Record(before.Version, change);
            LogChanges(before, changedNodes);
            // Members of earlier releases get the whole list. They accept a new executor by its certificate, except
            // during a rotation, so that news can wait.
            if (
                !IsLarge
                || CanSendChanges
                || changedNodes.Any(node => node.RevokedAt is not null)
                || state.Cluster.IsRotatingAuthority()
                || state.Cluster.ExcerptVersion != before.ExcerptVersion
            )
                Publish();
            then?.Invoke();
            // The interval grows with the snapshot, so that a change costs the same in a cluster of any size.
            if (++eventsSinceSnapshot < MinEventsPerSnapshot + (storesChange ? state.Cluster.Nodes.Count / 4 : 0))
                return;
            eventsSinceSnapshot = 0;
            SaveStateSnapshot(state);
        });
    }

    private void PublishAndSetTimer()
    {
        Publish();
        Timer.WakeAfter(PublishInterval);
    }

    private void Publish()
    {
        if (publishedVersion == state.Cluster.Version)
            return;
        publishedVersion = state.Cluster.Version;
        foreach (var (member, waiting) in waitingMembers)
            if (versionByNode[member] < publishedVersion)
                waiting.Tell(CreateUpdate(versionByNode[member]));
        waitingMembers.Clear();
    }

    private object CreateUpdate(long memberVersion) =>
        IsLarge && CanSendChanges
            ? recentChanges.GetChangeSince(memberVersion, state.Cluster) ?? (object)CreateKeysPage("")
            : state.Cluster;

    private TrustAnswer CreateKeysPage(string afterKey)
    {
        var (page, lastKey) = TrustPages.Read(new(state.Cluster, [], []), afterKey);
        return new(page, null, []) { ContinuesAfterKey = lastKey };
    }

    private void LogChanges(ClusterTrust before, TrustedNodes changed)
    {
        foreach (var node in changed)
        {
            var known = before.FindByKey(node.Key);
            if (known is null && node.RevokedAt is null)
                Log.Info(
                    "Node {0} at {1} was added to the cluster with roles {2}.",
                    node.Name,
                    node.Remoting,
                    string.Join(", ", node.Roles)
                );
            else if (known is { RevokedAt: null } && node.RevokedAt is not null)
                Log.Warning("Node {0} was revoked.", node.Name);
        }
        if (state.Cluster.Authority != before.Authority)
            Log.Info("The cluster has a new certificate authority (CA); the old one is no longer trusted.");
    }

    private sealed record FormatDecided(TrustCommand Command, bool IsEnabled) : INoSerializationVerificationNeeded;
}

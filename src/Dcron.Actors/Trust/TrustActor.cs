using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Stores;

namespace Dcron.Actors.Trust;

/// <summary>Stores invitations, trusted nodes, revocations and the progress of a CA rotation. The scheduler starts it
/// if its node has a certificate. It holds no key and signs nothing. Nodes report every few seconds, so a restarted
/// actor soon knows its subscribers again.</summary>
internal sealed class TrustActor(long term, IActorRef scheduler, NodeTrust trust, TimeProvider clock)
    : ClusterStateActor(StoredStreams.Trust, term, clock, schedulerFactsSource: scheduler)
{
    private const int EventsPerSnapshot = 20;
    private const int MaxReportFieldLength = 300;

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly Dictionary<string, (TrustReport Report, IActorRef Waiting)> lastReportByNode = [];
    private TrustState state = new(trust.Current.Cluster, [], []);

    private IEnumerable<string> LinkedExecutorNames => Facts.Executors.AdmittedByName.Keys;

    public static SchedulerFeature CreateFeature(NodeTrust trust) =>
        new(
            "trust",
            term =>
                Props
                    .Create(() => new TrustActor(term.Number, term.Scheduler, trust, term.Clock))
                    .WithBackoffSupervisor(),
            message => message is TrustCommand or TrustReport
        );

    protected override bool TryApplyStoredEntry(object entry)
    {
        if (entry is not TrustState recorded)
            return false;
        state = recorded;
        return true;
    }

    // The node's trust file is newer than the journal after a restore or a move to a new cluster.
    protected override void OnTermEntered()
    {
        var own = trust.Current.Cluster;
        if (own.Id != state.Cluster.Id || own.Version > state.Cluster.Version)
            PersistIfChanged(new TrustState(own, [], []), () => SaveStateSnapshot(state));
        else
            SaveStateSnapshot(state);
    }

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case TrustCommand m:
                HandleTrustCommand(m, Sender);
                return true;
            case TrustReport m:
                HandleReport(m);
                return true;
            default:
                return false;
        }
    }

    private void HandleTrustCommand(TrustCommand command, IActorRef asker)
    {
        var members = cluster.State.Members.Select(member => NodeRoles.DecodeName(member.Roles)).OfType<string>();
        var store = NodeRoles.DecodeSettings(cluster.SelfRoles).GetValueOrDefault("store", "");
        var inFile = store.StartsWith("SQLite", StringComparison.Ordinal);
        var context = new TrustContext(Clock.Now(), [.. members, .. LinkedExecutorNames], IsStoreShareable: !inFile);
        var (next, refusal) = TrustRules.ApplyCommand(state, command, context);
        PersistIfChanged(next, () =>
        {
            var holders = state.Cluster.GetUnrevokedNodes().SelectMany(GetCertificateHolders);
            asker.Tell(new TrustAnswer(state, refusal, [.. holders.Where(HasOutdatedTrust)]));
        });
    }

    private IEnumerable<string> GetCertificateHolders(TrustedNode node) =>
        node.ToIdentity(state.Cluster).GetSharedNamePrefix() is { } prefix
            ? LinkedExecutorNames.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
            : [node.Name];

    private bool HasOutdatedTrust(string node) =>
        !lastReportByNode.TryGetValue(node, out var last) || last.Report.Version < state.Cluster.Version;

    private void HandleReport(TrustReport report)
    {
        var isNew = lastReportByNode.GetValueOrDefault(report.Node).Report != report;
        lastReportByNode[report.Node] = (report, Sender);
        if (HasOutdatedTrust(report.Node))
            Sender.Tell(state.Cluster);
        else if (isNew)
            PersistIfChanged(ApplyReport(report));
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

        Persist(next, _ =>
        {
            var before = state.Cluster;
            state = next;
            then?.Invoke();
            if (next.Cluster.Version != before.Version)
                PublishTrust(before);
            if (LastSequenceNr % EventsPerSnapshot == 0)
                SaveStateSnapshot(state);
        });
    }

    private void PublishTrust(ClusterTrust before)
    {
        foreach (var (_, waiting) in lastReportByNode.Values)
            waiting.Tell(state.Cluster);
        foreach (var node in state.Cluster.GetUnrevokedNodes().ExceptBy(before.Nodes.Select(n => n.Key), n => n.Key))
            Log.Info(
                "Node {0} at {1} was added to the cluster with roles {2}.",
                node.Name,
                node.Remoting,
                string.Join(", ", node.Roles)
            );
        var revoked = state.Cluster.Nodes.Where(n => n.RevokedAt is not null);
        foreach (var node in revoked.IntersectBy(before.GetUnrevokedNodes().Select(n => n.Key), n => n.Key))
            Log.Warning("Node {0} was revoked.", node.Name);
        if (state.Cluster.Authority != before.Authority)
            Log.Info("The cluster has a new certificate authority (CA); the old one is no longer trusted.");
    }
}

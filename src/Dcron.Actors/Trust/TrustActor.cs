using System.Security.Cryptography;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Trust;

/// <summary>
/// Stores invitations, trusted nodes, revocations and the progress of a CA rotation. The scheduler starts it if its
/// node has a certificate. It holds no key and signs nothing. Nodes report every few seconds, so a restarted actor soon
/// knows its subscribers again.
/// </summary>
internal sealed class TrustActor(long term, IActorRef scheduler, NodeTrust trust, TimeProvider clock)
    : ClusterStateActor(JournalId, term, clock, factsFrom: scheduler)
{
    public const string JournalId = "trust";

    private const int SnapshotEvery = 20;
    private const int MaxTextLength = 300;

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly Dictionary<string, (TrustReport Report, IActorRef Waiting)> reports = [];
    private TrustState state = new(trust.Current.Cluster, [], []);

    private IEnumerable<string> LinkedNames => Facts.Executors.Admitted.Keys;

    public static SchedulerFeature Feature(NodeTrust trust) =>
        new(
            "trust",
            term => Props.Create(() => new TrustActor(term.Number, term.Scheduler, trust, term.Clock)).Supervised(),
            message => message is TrustCommand or TrustReport
        );

    protected override bool Recover(object entry)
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
            PersistIfChanged(new TrustState(own, [], []), () => SaveState(state));
        else
            SaveState(state);
    }

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case TrustCommand m:
                Decide(m, Sender);
                return true;
            case TrustReport m:
                HandleReport(m);
                return true;
            default:
                return false;
        }
    }

    private void Decide(TrustCommand command, IActorRef asker)
    {
        var members = cluster.State.Members.Select(member => NodeRoles.NameOf(member.Roles)).OfType<string>();
        var inFile = NodeRoles
            .SettingsOf(cluster.SelfRoles)
            .GetValueOrDefault("store", "")
            .StartsWith("SQLite", StringComparison.Ordinal);
        var (next, refusal) = TrustRules.Decide(
            state,
            command,
            new TrustContext(Clock.Now(), [.. members, .. LinkedNames], SharesStore: !inFile)
        );
        PersistIfChanged(next, () =>
            asker.Tell(
                new TrustAnswer(
                    state,
                    refusal,
                    [.. state.Cluster.Admitted().SelectMany(GetCertificateHolders).Where(IsBehind)]
                )
            )
        );
    }

    private IEnumerable<string> GetCertificateHolders(TrustedNode node) =>
        node.ToIdentity(state.Cluster).SharedPrefix() is { } prefix
            ? LinkedNames.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
            : [node.Name];

    private bool IsBehind(string node) =>
        !reports.TryGetValue(node, out var last) || last.Report.Version < state.Cluster.Version;

    private void HandleReport(TrustReport report)
    {
        var isNew = reports.GetValueOrDefault(report.Node).Report != report;
        reports[report.Node] = (report, Sender);
        if (IsBehind(report.Node))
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
                && (trust.Current with { Cluster = state.Cluster }).Check(own, between, host: null, now: null).Identity
                    is { } identity
                && identity.AllowsNodeName(report.Node)
                && Array.TrueForAll([report.Trusts, report.Remoting, report.Https], text =>
                    text.Length <= MaxTextLength
                )
            )
            {
                var node = new TrustedNode(
                    identity.Name,
                    NodeKeys.ExportPublicKey(own),
                    identity.Roles,
                    report.Remoting,
                    report.Https
                );
                return TrustRules.RecordNodeReport(
                    state,
                    node,
                    SeenCertificate.FromCertificate(own, report.Trusts),
                    Clock.Now()
                );
            }
        }
        catch (CryptographicException)
        {
            // Handled like any other untrusted certificate.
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
            if (LastSequenceNr % SnapshotEvery == 0)
                SaveState(state);
        });
    }

    private void PublishTrust(ClusterTrust before)
    {
        foreach (var (_, waiting) in reports.Values)
            waiting.Tell(state.Cluster);
        foreach (var node in state.Cluster.Admitted().ExceptBy(before.Nodes.Select(n => n.Key), n => n.Key))
            Log.Info(
                "Node {0} at {1} was added to the cluster with roles {2}.",
                node.Name,
                node.Remoting,
                string.Join(", ", node.Roles)
            );
        foreach (
            var node in state
                .Cluster.Nodes.Where(n => n.RevokedAt is not null)
                .IntersectBy(before.Admitted().Select(n => n.Key), n => n.Key)
        )
            Log.Warning("Node {0} was revoked.", node.Name);
        if (state.Cluster.Authority != before.Authority)
            Log.Info("The cluster has a new certificate authority (CA); the old one is no longer trusted.");
    }
}

using System.Security.Cryptography;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;

namespace Dcron.Actors.Trust;

/// <summary>Stores invitations, trusted nodes, revocations and the progress of a CA rotation. The scheduler starts it if its node has a certificate. It holds no key and signs nothing. Nodes report every few seconds, so a restarted actor soon knows its subscribers again.</summary>
internal sealed class TrustActor(long term, IActorRef scheduler, NodeTrust trust, TimeProvider clock)
    : ClusterStateActor(JournalId, term, clock, factsFrom: scheduler)
{
    public const string JournalId = "trust";

    private const int SnapshotEvery = 20;
    private const int LongestText = 300;

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly Dictionary<string, (TrustReport Report, IActorRef Waiting)> reports = [];
    private TrustState book = new(trust.Present.Cluster, [], []);

    private IEnumerable<string> LinkedNames => Facts.Executors.Admitted.Keys;

    public static SchedulerFeature Feature(NodeTrust trust) => new(
        "trust",
        term => Props.Create(() => new TrustActor(term.Number, term.Scheduler, trust, term.Clock)).Supervised(),
        message => message is TrustCommand or TrustReport);

    protected override bool Recover(object entry)
    {
        if (entry is not TrustState recorded) return false;
        book = recorded;
        return true;
    }

    // The node's file is ahead of the journal after a restore from a backup, or after the jobs were moved to a new cluster.
    protected override void Enter()
    {
        var own = trust.Present.Cluster;
        if (own.Id != book.Cluster.Id || own.Version > book.Cluster.Version) Change(new TrustState(own, [], []), () => SaveState(book));
        else SaveState(book);
    }

    protected override bool Take(object message)
    {
        switch (message)
        {
            case TrustCommand m: Decide(m, Sender); return true;
            case TrustReport m: Note(m); return true;
            default: return false;
        }
    }

    private void Decide(TrustCommand command, IActorRef asker)
    {
        var members = cluster.State.Members.Select(member => NodeRoles.NameOf(member.Roles)).OfType<string>();
        var inFile = NodeRoles.SettingsOf(cluster.SelfRoles).GetValueOrDefault("store", "").StartsWith("SQLite", StringComparison.Ordinal);
        var (next, refusal) = TrustRules.Decide(book, command, new TrustContext(Clock.Now(), [.. members, .. LinkedNames], SharesStore: !inFile));
        Change(next, () => asker.Tell(new TrustAnswer(book, refusal, [.. book.Cluster.Admitted().SelectMany(HoldersOf).Where(IsBehind)])));
    }

    private IEnumerable<string> HoldersOf(TrustedNode node) =>
        node.ToIdentity(book.Cluster).SharedPrefix() is { } prefix ? LinkedNames.Where(name => name.StartsWith(prefix, StringComparison.Ordinal)) : [node.Name];

    private bool IsBehind(string node) => !reports.TryGetValue(node, out var last) || last.Report.Version < book.Cluster.Version;

    private void Note(TrustReport report)
    {
        var isNew = reports.GetValueOrDefault(report.Node).Report != report;
        reports[report.Node] = (report, Sender);
        if (IsBehind(report.Node)) Sender.Tell(book.Cluster);
        else if (isNew) Change(Noted(report));
    }

    private TrustState Noted(TrustReport report)
    {
        try
        {
            if (Pem.Certificates(report.Certificate) is [var own, .. var between]
                && (trust.Present with { Cluster = book.Cluster }).Check(own, between, host: null, now: null).Identity is { } identity
                && identity.Covers(report.Node) && Array.TrueForAll([report.Trusts, report.Remoting, report.Https], text => text.Length <= LongestText))
            {
                var node = new TrustedNode(identity.Name, NodeKeys.Of(own), identity.Roles, report.Remoting, report.Https);
                return TrustRules.Note(book, node, SeenCertificate.Of(own, report.Trusts), Clock.Now());
            }
        }
        catch (CryptographicException)
        {
            // Handled like any other untrusted certificate.
        }

        Log.Warning("Node {0} reported a certificate that is invalid or not its own.", report.Node);
        return book;
    }

    private void Change(TrustState next, Action? then = null)
    {
        if (ReferenceEquals(next, book))
        {
            then?.Invoke();
            return;
        }

        Persist(next, _ =>
        {
            var before = book.Cluster;
            book = next;
            then?.Invoke();
            if (next.Cluster.Version != before.Version) TellAll(before);
            if (LastSequenceNr % SnapshotEvery == 0) SaveState(book);
        });
    }

    private void TellAll(ClusterTrust before)
    {
        foreach (var (_, waiting) in reports.Values) waiting.Tell(book.Cluster);
        foreach (var node in book.Cluster.Admitted().ExceptBy(before.Nodes.Select(n => n.Key), n => n.Key))
            Log.Info("Node {0} at {1} was added to the cluster with roles {2}.", node.Name, node.Remoting, string.Join(", ", node.Roles));
        foreach (var node in book.Cluster.Nodes.Where(n => n.RevokedAt is not null).IntersectBy(before.Admitted().Select(n => n.Key), n => n.Key))
            Log.Warning("Node {0} was revoked.", node.Name);
        if (book.Cluster.Authority != before.Authority) Log.Info("The cluster has a new certificate authority (CA); the old one is no longer trusted.");
    }
}

using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using Dcron.Actors.Protocol;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using static Dcron.Actors.Nodes.ClusterMembers;

namespace Dcron.Actors.Nodes;

/// <summary>
/// Tells crashed nodes from silent ones, one on every node at /user/crashes. When the connection to a member breaks, it asks the member's
/// port; where most scheduler nodes, or most of all nodes, find it refused, that process is dead for certain, and the scheduler nodes
/// quarantine and down it at once instead of after the failure detector's patience. Silence proves nothing and is left to the split-brain
/// resolver. Where a list in the store says which scheduler nodes belong, what becomes of one of them is decided there.
/// It also keeps the stop times that members report as they leave, for the active scheduler and for the next one.
/// </summary>
internal sealed class CrashDetector : UntypedActor
{
    // What a clock may have drifted since it was measured, and the rounding to milliseconds; then what the measurement may be wrong by where
    // the way of a pulse is not known, and where there was none.
    private static readonly TimeSpan Drift = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan UnknownWay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Unmeasured = TimeSpan.FromSeconds(1);

    private readonly IPortProbe? probe;
    private readonly TimeProvider clock;
    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly Incarnation self;
    private readonly CrashVotes votes = new();
    private readonly Dictionary<Incarnation, NodeClock> clocks = [];
    private readonly HashSet<UniqueAddress> probing = [];
    private readonly ILoggingAdapter log = Context.GetLogger();
    private bool listRules;

    /// <param name="probe">Null: a closed port proves nothing in this network, so only reported stops count.</param>
    public CrashDetector(IPortProbe? probe, TimeProvider clock)
    {
        (this.probe, this.clock) = (probe, clock);
        self = new Incarnation(cluster.SelfUniqueAddress.Uid);
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
        Context.System.EventStream.Subscribe(Self, typeof(NodeClock));
        Context.System.EventStream.Subscribe(Self, typeof(MembershipMode));
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case AssociationEvent m: Suspect(m.RemoteAddress); break;
            case Probed m: OnProbed(m); break;
            case PortRefused when probe is null: break;
            case PortRefused m: Count(m); break;
            case DrainNotice { StoppedBy: { } stoppedBy } m: NoteStop(m.From, stoppedBy); break;
            case AskDead: foreach (var dead in votes.Dead) Sender.Tell(dead); break;
            case NodeClock m: Note(m); break;
            case MembershipMode m: listRules = m.Holds; break;
            case NodeDied m: Certify(m); break;
            default: Unhandled(message); break;
        }
    }

    // Those of members, and of whom else the last pulses came from: a few more than there are nodes.
    private void Note(NodeClock measured)
    {
        if (clocks.Count > 2 * cluster.State.Members.Count + 20) clocks.Clear();
        clocks[measured.Node] = measured;
    }

    private void Suspect(Address address)
    {
        // One that leaves in order closes its port before it has gone, and is nobody's worry.
        var member = cluster.State.Members.FirstOrDefault(m => m.Address == address && m.Status is MemberStatus.Up or MemberStatus.WeaklyUp or MemberStatus.Joining);
        if (member is null || member.UniqueAddress == cluster.SelfUniqueAddress || address.Host is not { } host || address.Port is not { } port) return;
        if (probe is null || !probing.Add(member.UniqueAddress)) return;
        _ = probe.RefusedSinceAsync(host, port).PipeTo(Self, success: since => new Probed(member.UniqueAddress, since), failure: _ => new Probed(member.UniqueAddress, null));
    }

    private void OnProbed(Probed probed)
    {
        probing.Remove(probed.Member);
        if (probed.RefusedSince is not { } since) return;
        var of = new Incarnation(probed.Member.Uid);
        var stoppedBy = StoppedBy(since, clocks.GetValueOrDefault(of));
        if (listRules && IsScheduler(of)) Context.System.EventStream.Publish(new Refuses(of, IsCertain: false, stoppedBy));
        foreach (var scheduler in Schedulers().Where(m => m.UniqueAddress != probed.Member))
            Context.ActorSelection(new RootActorPath(scheduler.Address) / "user" / ClusterPeers.CrashDetectorName).Tell(new PortRefused(of, self, stoppedBy));
    }

    /// <summary>What the clock of a node showed at most when its port was first found closed.</summary>
    internal static DateTimeOffset StoppedBy(DateTimeOffset since, NodeClock? measured) =>
        since + (measured is null ? Unmeasured : MostAhead(measured) + Drift);

    // Pulses without an answer may have been on their way for any time. Taken for a slow clock, that would date the death before the last starts.
    private static TimeSpan MostAhead(NodeClock measured) =>
        measured.Offset + measured.RoundTrip ?? (measured.Offset > TimeSpan.Zero ? measured.Offset : TimeSpan.Zero) + UnknownWay;

    private void Count(PortRefused vote)
    {
        var members = ActiveMembers().ToList();
        var schedulers = members.Where(m => m.HasRole(NodeRoles.Scheduler));
        if (votes.Add(vote, [.. schedulers.Select(ProcessOf)], [.. members.Select(ProcessOf)], clock.Now()) is not { } died) return;
        if (listRules && IsScheduler(died.Node))
        {
            Context.System.EventStream.Publish(new Refuses(died.Node, IsCertain: true, died.StoppedBy));
            return;
        }

        Certify(died);
        if (cluster.State.Members.FirstOrDefault(m => m.UniqueAddress.Uid == vote.Of.Value) is not { } member || member.Status == MemberStatus.Down) return;
        log.Warning(
            "Node {0} has crashed: its connections were lost, and a majority of scheduler nodes find its port closed. Downing it.", NameOf(member));
        NodeRemoval.Remove(cluster, member, hasCrashed: true);
    }

    private void NoteStop(Incarnation node, DateTimeOffset stoppedBy)
    {
        log.Debug("Executor process {0} is leaving and started nothing after {1:O}.", node, stoppedBy);
        Certify(new NodeDied(node, stoppedBy));
    }

    private void Certify(NodeDied died)
    {
        votes.Certify(died);
        Context.System.EventStream.Publish(died);
    }

    private bool IsScheduler(Incarnation node) => Schedulers().Any(m => ProcessOf(m) == node);

    private IEnumerable<Member> Schedulers() => ActiveMembers().Where(m => m.HasRole(NodeRoles.Scheduler));

    private IEnumerable<Member> ActiveMembers() => cluster.State.Members.Where(m => m.Status is MemberStatus.Up or MemberStatus.Leaving);

    private sealed record Probed(UniqueAddress Member, DateTimeOffset? RefusedSince);
}

/// <summary>To the crash watch of this node: whose death is certain? Answered by one <see cref="NodeDied"/> each.</summary>
internal sealed record AskDead;

/// <summary>This process is dead for certain, or has reported its stop: it starts nothing more, whatever warrant it had. Also on the event stream.</summary>
/// <param name="StoppedBy">By its own clock: it started nothing after. Null: not known.</param>
internal sealed record NodeDied(Incarnation Node, DateTimeOffset? StoppedBy);

/// <summary>On the event stream of a scheduler-role node, with each pulse: how far an executor's clock is ahead of this node's.</summary>
/// <param name="RoundTrip">By how much more it may be ahead at most. Null: not known.</param>
internal sealed record NodeClock(Incarnation Node, TimeSpan Offset, TimeSpan? RoundTrip);

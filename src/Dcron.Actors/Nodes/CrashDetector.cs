using Akka.Remote;
using Dcron.Actors.Protocol;
using static Dcron.Actors.Nodes.ClusterMembers;

namespace Dcron.Actors.Nodes;

/// <summary>Distinguishes crashed nodes from unreachable ones. Runs on every node at /user/crashes. When a connection
/// to a member breaks, it probes the member's port. If a majority of the scheduler nodes, or of all nodes, are refused,
/// the process is certainly dead, and the scheduler nodes quarantine and down it without waiting for the failure
/// detector. A timeout proves nothing and is left to the split-brain resolver. If there is a membership table, it
/// decides about scheduler nodes. This actor also keeps the stop times that leaving members report, for the active
/// scheduler and the next one.</summary>
internal sealed class CrashDetector : UntypedActor
{
    // The safety margins for an estimated stop time. The first covers clock drift since the measurement and rounding to
    // milliseconds. The second applies if the round-trip time is unknown, and the third if the clock offset was never
    // measured.
    private static readonly TimeSpan DriftMargin = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan UnknownLatencyMargin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan UnmeasuredClockMargin = TimeSpan.FromSeconds(1);

    private readonly IPortProbe? probe;
    private readonly TimeProvider clock;
    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly Incarnation ownIncarnation;
    private readonly CrashVotes votes = new();
    private readonly Dictionary<Incarnation, ClockOffsetMeasured> clockOffsetsByNode = [];
    private readonly HashSet<UniqueAddress> membersBeingProbed = [];
    private readonly ILoggingAdapter log = Context.GetLogger();
    private bool isMembershipTableAuthoritative;

    /// <param name="probe">Null if a closed port proves nothing in this network. Only reported stops count
    /// then.</param>
    public CrashDetector(IPortProbe? probe, TimeProvider clock)
    {
        this.probe = probe;
        this.clock = clock;
        ownIncarnation = new Incarnation(cluster.SelfUniqueAddress.Uid);
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
        Context.System.EventStream.Subscribe(Self, typeof(ClockOffsetMeasured));
        Context.System.EventStream.Subscribe(Self, typeof(MembershipMode));
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case AssociationEvent m:
                ProbeMember(m.RemoteAddress);
                break;
            case Probed m:
                OnPortProbed(m);
                break;
            case PortRefused when probe is null:
                break;
            case PortRefused m:
                CountVote(m);
                break;
            case DrainNotice { StoppedBy: { } stoppedBy } m:
                OnStopReported(m.From, stoppedBy);
                break;
            case AskDead:
                foreach (var dead in votes.ConfirmedDeaths)
                    Sender.Tell(dead);
                break;
            case ClockOffsetMeasured m:
                RecordClockOffset(m);
                break;
            case MembershipMode m:
                isMembershipTableAuthoritative = m.IsTableAuthoritative;
                break;
            // A crash is confirmed before the lease expires, and gives the more exact stop time.
            case NodeDied m when votes.ConfirmedDeaths.Any(known => known.Node == m.Node):
                break;
            case NodeDied m:
                DeclareDead(m);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    // Former members leave entries behind, so clear the map when it far outgrows the cluster.
    private void RecordClockOffset(ClockOffsetMeasured measured)
    {
        if (clockOffsetsByNode.Count > 2 * cluster.State.Members.Count + 20)
            clockOffsetsByNode.Clear();
        clockOffsetsByNode[measured.Node] = measured;
    }

    private void ProbeMember(Address address)
    {
        // Ignore leaving members: a graceful shutdown closes the port before the member is removed.
        var member = cluster.State.Members.FirstOrDefault(m =>
            m.Address == address && m.Status is MemberStatus.Up or MemberStatus.WeaklyUp or MemberStatus.Joining
        );
        if (member is null || member.UniqueAddress == cluster.SelfUniqueAddress)
            return;
        if (address.Host is not { } host || address.Port is not { } port)
            return;
        if (probe is null || !membersBeingProbed.Add(member.UniqueAddress))
            return;
        _ = probe
            .ProbeForRefusalTimeAsync(host, port)
            .PipeTo(
                Self,
                success: since => new Probed(member.UniqueAddress, since),
                failure: _ => new Probed(member.UniqueAddress, null)
            );
    }

    private void OnPortProbed(Probed probed)
    {
        membersBeingProbed.Remove(probed.Member);
        if (probed.RefusedSince is not { } since)
            return;
        var of = new Incarnation(probed.Member.Uid);
        var stoppedBy = EstimateStopTime(since, clockOffsetsByNode.GetValueOrDefault(of));
        if (isMembershipTableAuthoritative && IsScheduler(of))
            Context.System.EventStream.Publish(new SchedulerPortClosed(of, IsConfirmedByMajority: false, stoppedBy));
        foreach (var scheduler in GetSchedulerMembers().Where(m => m.UniqueAddress != probed.Member))
            Context
                .ActorSelection(new RootActorPath(scheduler.Address) / "user" / ClusterPeers.CrashDetectorName)
                .Tell(new PortRefused(of, ownIncarnation, stoppedBy));
    }

    /// <summary>Upper bound of the node's own clock at the moment its port was first found closed.</summary>
    internal static DateTimeOffset EstimateStopTime(DateTimeOffset since, ClockOffsetMeasured? measured) =>
        since + (measured is null ? UnmeasuredClockMargin : EstimateMaxClockLead(measured) + DriftMargin);

    // Without a round-trip time, the network delay is unknown. Mistaking the delay for a slow clock would date the
    // crash before the node's last attempts started.
    private static TimeSpan EstimateMaxClockLead(ClockOffsetMeasured measured) =>
        measured.Offset + measured.RoundTrip
        ?? (measured.Offset > TimeSpan.Zero ? measured.Offset : TimeSpan.Zero) + UnknownLatencyMargin;

    private void CountVote(PortRefused vote)
    {
        var members = GetActiveMembers().ToList();
        var schedulers = members.Where(m => m.HasRole(NodeRoles.Scheduler));
        var died = votes.CountVote(
            vote,
            [.. schedulers.Select(IncarnationOf)],
            [.. members.Select(IncarnationOf)],
            clock.Now()
        );
        if (died is null)
            return;
        if (isMembershipTableAuthoritative && IsScheduler(died.Node))
        {
            var closed = new SchedulerPortClosed(died.Node, IsConfirmedByMajority: true, died.StoppedNoLaterThan);
            Context.System.EventStream.Publish(closed);
            return;
        }

        DeclareDead(died);
        var member = cluster.State.Members.FirstOrDefault(m => m.UniqueAddress.Uid == vote.Of.Value);
        if (member is null || member.Status == MemberStatus.Down)
            return;
        log.Warning(
            "Node {0} has crashed: its connections were lost, and a majority of scheduler nodes find its port closed. Downing it.",
            NameOf(member)
        );
        NodeRemoval.Remove(cluster, member, hasCrashed: true);
    }

    private void OnStopReported(Incarnation node, DateTimeOffset stoppedBy)
    {
        log.Debug("Executor process {0} is leaving and started nothing after {1:O}.", node, stoppedBy);
        DeclareDead(new NodeDied(node, stoppedBy));
    }

    private void DeclareDead(NodeDied died)
    {
        votes.RecordDeath(died);
        Context.System.EventStream.Publish(died);
    }

    // Includes joining members, which may be up and in the membership table before gossip tells this node.
    private bool IsScheduler(Incarnation node) =>
        cluster.State.Members.Any(m => IncarnationOf(m) == node && m.HasRole(NodeRoles.Scheduler));

    private IEnumerable<Member> GetSchedulerMembers() => GetActiveMembers().Where(m => m.HasRole(NodeRoles.Scheduler));

    private IEnumerable<Member> GetActiveMembers() =>
        cluster.State.Members.Where(m => m.Status is MemberStatus.Up or MemberStatus.Leaving);

    private sealed record Probed(UniqueAddress Member, DateTimeOffset? RefusedSince);
}

/// <summary>Asks the local crash detector for processes that are certainly dead. Answered by one <see cref="NodeDied"/>
/// each.</summary>
internal sealed record AskDead;

/// <summary>
/// A process starts nothing more: it has certainly died, has reported its stop, or was downed and its last lease has
/// expired. Also published on the event stream.
/// </summary>
/// <param name="StoppedNoLaterThan">The process started nothing after this time, by its own clock. Null if unknown.</param>
internal sealed record NodeDied(Incarnation Node, DateTimeOffset? StoppedNoLaterThan);

/// <summary>How far an executor's clock is ahead of this node's. Published on a scheduler node's event stream with each
/// lease request.</summary>
/// <param name="RoundTrip">Upper bound of the amount by which the offset may be too low. Null if unknown.</param>
internal sealed record ClockOffsetMeasured(Incarnation Node, TimeSpan Offset, TimeSpan? RoundTrip);

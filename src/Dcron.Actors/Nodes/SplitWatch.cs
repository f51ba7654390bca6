using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Protocol;
using static Dcron.Actors.Nodes.ClusterMembers;

namespace Dcron.Actors.Nodes;

/// <summary>
/// Dcron's split-brain resolver, which <see cref="SplitWatchProvider"/> starts on every node. It acts only if no
/// membership table decides (see <see cref="MembershipActor"/>). All nodes compute the same <see cref="Survivors"/>
/// from gossip. A losing node downs only itself, and the surviving scheduler nodes down the losers. All of its state
/// comes from gossip.
/// </summary>
/// <param name="cluster">Passed in, because the cluster extension is still being created when this actor
/// starts.</param>
/// <param name="stableAfter">How long reachability must stay unchanged before a decision.</param>
internal sealed class SplitWatch(Cluster cluster, TimeSpan stableAfter) : UntypedActor, IWithTimers
{
    private const string StableTimerKey = "stable";
    private const string DecisionDeadlineTimerKey = "overdue";

    // If reachability keeps changing, decide from the persistent reports after this many stable-after periods.
    private const int MaxStabilityPeriods = 3;

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly IScheduler clock = Context.System.Scheduler;
    private readonly ReachabilityTracker reachability = new();
    private bool isMembershipTableAuthoritative;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(MembershipMode));
        cluster.Subscribe(
            Self,
            ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents,
            typeof(ClusterEvent.IClusterDomainEvent)
        );
    }

    protected override void PostStop()
    {
        cluster.Unsubscribe(Self);
        Context.System.EventStream.Unsubscribe(Self);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ClusterEvent.IMemberEvent:
                ScheduleDecision();
                break;
            case ClusterEvent.IClusterDomainEvent m when Reachability.ReadUnreachablePairs(m) is { } now:
                OnReachabilityChanged(now);
                break;
            case ClusterEvent.IClusterDomainEvent:
                break;
            case DecisionDue:
                ResolveSplitBrain();
                break;
            case MembershipMode m:
                isMembershipTableAuthoritative = m.IsTableAuthoritative;
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnReachabilityChanged(IReadOnlyList<UnreachablePair> reports)
    {
        reachability.Update(reports, clock.MonotonicClock);
        ScheduleDecision();
    }

    private void ScheduleDecision()
    {
        if (reachability.AreAllReachable)
        {
            Timers.CancelAll();
            return;
        }

        Timers.StartSingleTimer(StableTimerKey, DecisionDue.Instance, stableAfter);
        if (!Timers.IsTimerActive(DecisionDeadlineTimerKey))
            Timers.StartSingleTimer(DecisionDeadlineTimerKey, DecisionDue.Instance, MaxStabilityPeriods * stableAfter);
    }

    private void ResolveSplitBrain()
    {
        Timers.CancelAll();
        ScheduleDecision();
        var members = ReachabilityTracker.GetActiveMembers(cluster);
        var self = members.Find(m => m.UniqueAddress == cluster.SelfUniqueAddress);
        if (self is null || DefersToMembershipTable(self, members))
            return;
        var lasting = reachability.GetPairsUnreachableFor(stableAfter, clock.MonotonicClock);
        var voters = members.ConvertAll(ReachabilityTracker.ToVoter);
        var survivors = Survivors.FindSurvivingMembers(voters, lasting, cluster.Settings.MonitoredByNrOfMembers);
        if (!survivors.Contains(self.UniqueAddress))
        {
            var reason = survivors.IsEmpty
                ? "no side of the network partition has a quorum"
                : "a quorum of scheduler nodes is continuing without it";
            var connectivity = DescribeConnectivity(members, lasting);
            log.Warning("This node is shutting down because {0}. Connectivity: {1}.", reason, connectivity);
            NodeRemoval.RemoveSelf(cluster);
        }
        else if (self.HasRole(NodeRoles.Scheduler))
        {
            foreach (var member in members.Where(m => !survivors.Contains(m.UniqueAddress)))
            {
                log.Warning(
                    "Node {0} was downed because of a network partition between it and other nodes. Connectivity: {1}.",
                    NameOf(member),
                    DescribeConnectivity(members, lasting)
                );
                NodeRemoval.Remove(cluster, member);
            }
        }
    }

    // Whether the membership table decides instead of this resolver. Non-scheduler nodes cannot read the table, but can
    // tell from the scheduler nodes' roles whether they use it.
    private bool DefersToMembershipTable(Member self, List<Member> members)
    {
        if (self.HasRole(NodeRoles.Scheduler))
            return isMembershipTableAuthoritative;
        var schedulers = members.Where(m => m.HasRole(NodeRoles.Scheduler)).ToList();
        if (schedulers.Count > 0)
            isMembershipTableAuthoritative = schedulers.TrueForAll(m => NodeRoles.SupportsMembershipTable(m.Roles));
        return isMembershipTableAuthoritative;
    }

    private static string DescribeConnectivity(List<Member> members, List<UnreachablePair> unheard)
    {
        var names = members.ToDictionary(m => m.UniqueAddress, NameOf);
        var byObserver = unheard
            .Where(u => names.ContainsKey(u.Observer) && names.ContainsKey(u.Subject))
            .GroupBy(u => names[u.Observer], u => names[u.Subject]);
        return string.Join("; ", byObserver.Select(g => $"{g.Key} cannot reach {string.Join(", ", g)}"));
    }

    private sealed class DecisionDue : INoSerializationVerificationNeeded
    {
        public static readonly DecisionDue Instance = new();
    }
}

using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Protocol;
using Dcron.Core.Nodes;
using static Dcron.Actors.Nodes.ClusterMembers;

namespace Dcron.Actors.Nodes;

/// <summary>Dcron's split-brain resolver, which <see cref="SplitWatchProvider"/> starts on every node. It acts only if no membership table decides (see <see cref="MembershipActor"/>). All nodes compute the same <see cref="Survivors"/> from gossip. A losing node downs only itself, and the surviving scheduler nodes down the losers. All of its state comes from gossip.</summary>
/// <param name="cluster">Passed in, because the cluster extension is still being created when this actor starts.</param>
/// <param name="stableAfter">How long reachability must stay unchanged before a decision.</param>
internal sealed class SplitWatch(Cluster cluster, TimeSpan stableAfter) : UntypedActor, IWithTimers
{
    private const string Stable = "stable";
    private const string Overdue = "overdue";

    // If reachability keeps changing, decide after this many stable-after periods, from the reports that have persisted.
    private const int MaxWaits = 3;

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly IScheduler clock = Context.System.Scheduler;
    private readonly ReachabilityTracker hearing = new();
    private bool listRules;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(MembershipMode));
        cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IClusterDomainEvent));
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
            case ClusterEvent.IMemberEvent: Wait(); break;
            case ClusterEvent.IClusterDomainEvent m when Reachability.ReadFrom(m) is { } now: Note(now); break;
            case ClusterEvent.IClusterDomainEvent: break;
            case Due: Decide(); break;
            case MembershipMode m: listRules = m.Holds; break;
            default: Unhandled(message); break;
        }
    }

    private void Note(IReadOnlyList<Unheard> now)
    {
        hearing.Note(now, clock.MonotonicClock);
        Wait();
    }

    private void Wait()
    {
        if (hearing.IsGood)
        {
            Timers.CancelAll();
            return;
        }

        Timers.StartSingleTimer(Stable, Due.Instance, stableAfter);
        if (!Timers.IsTimerActive(Overdue)) Timers.StartSingleTimer(Overdue, Due.Instance, MaxWaits * stableAfter);
    }

    private void Decide()
    {
        Timers.CancelAll();
        Wait();
        var members = ReachabilityTracker.Concerned(cluster);
        if (members.Find(m => m.UniqueAddress == cluster.SelfUniqueAddress) is not { } self || LeavesItToTheList(self, members)) return;
        var lasting = hearing.Lasting(stableAfter, clock.MonotonicClock);
        var survivors = Survivors.Of(members.ConvertAll(ReachabilityTracker.Voter), lasting, cluster.Settings.MonitoredByNrOfMembers);
        if (!survivors.Contains(self.UniqueAddress))
        {
            log.Warning("This node is shutting down because {0}. Connectivity: {1}.",
                survivors.IsEmpty ? "no side of the network partition has a quorum" : "a quorum of scheduler nodes is continuing without it",
                Told(members, lasting));
            NodeRemoval.RemoveSelf(cluster);
        }
        else if (self.HasRole(NodeRoles.Scheduler))
        {
            foreach (var member in members.Where(m => !survivors.Contains(m.UniqueAddress)))
            {
                log.Warning("Node {0} was downed because of a network partition between it and other nodes. Connectivity: {1}.",
                    NameOf(member), Told(members, lasting));
                NodeRemoval.Remove(cluster, member);
            }
        }
    }

    // Other nodes cannot read the membership table, but can tell from the roles whether the scheduler nodes use it.
    private bool LeavesItToTheList(Member self, List<Member> members)
    {
        if (self.HasRole(NodeRoles.Scheduler)) return listRules;
        var schedulers = members.Where(m => m.HasRole(NodeRoles.Scheduler)).ToList();
        if (schedulers.Count > 0) listRules = schedulers.TrueForAll(m => NodeRoles.KeepsList(m.Roles));
        return listRules;
    }

    private static string Told(List<Member> members, List<Unheard> unheard)
    {
        var names = members.ToDictionary(m => m.UniqueAddress, NameOf);
        return string.Join("; ", unheard.Where(u => names.ContainsKey(u.By) && names.ContainsKey(u.Of)).GroupBy(u => names[u.By], u => names[u.Of])
            .Select(g => $"{g.Key} cannot reach {string.Join(", ", g)}"));
    }

    private sealed class Due : INoSerializationVerificationNeeded
    {
        public static readonly Due Instance = new();
    }
}

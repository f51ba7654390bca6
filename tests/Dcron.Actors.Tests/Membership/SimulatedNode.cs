using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Executor;
using Dcron.Actors.Membership;
using Dcron.Actors.Nodes;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Membership;

/// <summary>One node process: its gossip state, the real membership coordinator and execution lease, and a minimal
/// model of the scheduler.</summary>
internal sealed class SimulatedNode(SimulatedWorld world, string name, int host, bool schedules, Incarnation process)
{
    private readonly ExecutionLease lease = new(SimulatedWorld.Lease, world, new FakeTimeProvider());
    private readonly Dictionary<Incarnation, TimeSpan> lastHeardAt = [];
    private readonly Dictionary<Incarnation, TimeSpan> firstSeenAt = [];
    private readonly ReachabilityTracker reachability = new();
    private readonly SortedDictionary<long, SimulatedStatus> members = [];
    private Dictionary<Incarnation, SimulatedStatus>? view;
    private TimeSpan nextStorePoll;
    private TimeSpan nextLeaseRequest;
    private long heartbeatCount;
    private TimeSpan? evictedSince;
    private UnreachableTracker? unreachableTracker;
    private bool isPolling;
    private int lastChangeId;

    public ListedNode Self { get; } = new(process, name, $"host{host}:4053");

    public int Host => host;
    public bool HasSchedulerRole => schedules;
    public bool IsAlive { get; set; } = true;

    /// <summary>Since when the node has been running with uninterrupted store access.</summary>
    public TimeSpan HealthySince { get; set; }

    /// <summary>True while the node is trying to begin a term.</summary>
    public bool IsBeginningTerm { get; set; }

    public TimeSpan FrozenUntil { get; set; }
    public bool IsRunning => IsAlive && world.Now >= FrozenUntil;
    public bool IsMember => View.ContainsKey(process);
    public MembershipCoordinator? Coordinator { get; private set; }

    /// <summary>The status of each known process, including removed ones. A status only advances.</summary>
    public IReadOnlyDictionary<long, SimulatedStatus> Members => members;

    /// <summary>The members that have not been removed.</summary>
    public IReadOnlyDictionary<Incarnation, SimulatedStatus> View =>
        view ??= members
            .Where(m => m.Value < SimulatedStatus.Removed)
            .ToDictionary(m => new Incarnation(m.Key), m => m.Value);

    /// <summary>Null if the node is not the active scheduler.</summary>
    public Term? Term { get; set; }

    public bool HasLease => lease.IsValid;

    /// <summary>Since when the node may have been given work. Null if it never held a lease.</summary>
    public TimeSpan? FirstLeaseAt { get; private set; }

    /// <summary>The last tick at which the lease was valid, even if the node was frozen.</summary>
    public TimeSpan LastLeaseAt { get; set; }

    /// <summary>False for a node of release 0.3.0.</summary>
    public bool WritesLeaseTraces { get; set; } = true;

    public void Start()
    {
        if (schedules)
            Coordinator = new MembershipCoordinator(
                Self,
                "sim",
                world.Seeds,
                () => $"{process}-{++lastChangeId}",
                world.Timeouts.AcceptableHeartbeatPause,
                world.Timeouts.ConfiguredStableAfter is null
            )
            {
                ChecksRevocations = world.Revocations.ChecksRevocations(host),
            };
    }

    public void SetStatus(long member, SimulatedStatus standing)
    {
        members[member] = standing;
        view = null;
    }

    public void RecordHeartbeat(SimulatedNode other) => lastHeardAt[other.Self.Process] = world.Now;

    public TimeSpan GetLastHeartbeat(Incarnation other) => lastHeardAt.GetValueOrDefault(other, TimeSpan.MinValue);

    public void StartMonitoring(Incarnation other) => lastHeardAt.TryAdd(other, world.Now);

    /// <summary>Members that have been silent for longer than the failure detector's timeout.</summary>
    public IEnumerable<Incarnation> GetUnreachableMembers() =>
        View.Keys.Where(m =>
            m != process
            && View[m] != SimulatedStatus.Down
            && lastHeardAt.TryGetValue(m, out var at)
            && world.Now - at > world.GetDetectionDelay(process, m)
        );

    public void Tick()
    {
        if (IsMember)
            UpdateReachability();
        if (schedules)
        {
            Coordinator!.RecordGossip(BuildGossipView(), world.Now);
            if (world.Now >= nextStorePoll && !isPolling)
                PollStore();
            foreach (var expired in Coordinator.TakeExpiredLeases(world.Now, world.UtcNow))
                world.Singleton.RecordExpiredLease(expired);
            world.ExecuteSteps(this, Coordinator.DecideNextSteps(world.Now, world.UtcNow));
        }
        else if (!IsMember)
        {
            world.Gossip.JoinViaAnyScheduler(this);
        }

        if (IsMember && world.Now >= nextLeaseRequest)
            RequestLease();
    }

    public void PollStoreNow() => nextStorePoll = world.Now;

    private void PollStore()
    {
        nextStorePoll = TimeSpan.MaxValue;
        var asked = world.Now;
        var own = Coordinator!.CreateHeartbeat(++heartbeatCount, asked);
        if (!WritesLeaseTraces)
            own = own with { LeaseTrace = null };
        isPolling = true;
        world.AskStore(
            this,
            store => store.WriteHeartbeatAndRead(own),
            (answer, took) =>
            {
                Coordinator!.RecordObservation(
                    new MembershipObservation(answer.List, answer.Beats, asked, took, !world.Store.HasTerms)
                );
                ScheduleNextPoll();
            },
            ScheduleNextPoll
        );

        void ScheduleNextPoll()
        {
            isPolling = false;
            if (nextStorePoll > world.Now)
                nextStorePoll = Coordinator!.GetNextPollTime(asked, !reachability.AreAllReachable);
        }
    }

    private void RequestLease()
    {
        nextLeaseRequest = world.Now + SimulatedWorld.Second;
        var voters = View.Where(m => m.Value is SimulatedStatus.Up && world.IsSchedulerNode(m.Key))
            .Select(m => GetAddress(m.Key))
            .ToList();
        var joining = View.Where(m => m.Value is SimulatedStatus.Joining && world.IsSchedulerNode(m.Key))
            .Select(m => GetAddress(m.Key))
            .ToList();
        var stamp = lease.BeginRequest(voters, joining);
        var isStranger = false;
        foreach (
            var scheduler in View.Where(m => m.Value != SimulatedStatus.Down && world.IsSchedulerNode(m.Key))
                .Select(m => m.Key)
        )
        {
            world.AskNode(this, scheduler, other =>
            {
                if (other.View.TryGetValue(process, out var standing) && standing == SimulatedStatus.Up)
                {
                    var verdict = other.Coordinator!.AnswerLeaseRequest(process, world.Now);
                    return () =>
                    {
                        lease.RecordConfirmation(GetAddress(scheduler), stamp, verdict);
                        FirstLeaseAt ??= lease.IsValid ? world.Now : null;
                    };
                }

                return () => { };
            });
        }

        // Detect eviction: the processes that replaced this executor's schedulers do not know it.
        if (!schedules)
            isStranger = world.Gossip.IsEvicted(this);
        evictedSince = isStranger ? evictedSince ?? world.Now : null;
        if (
            evictedSince is { } since
            && world.Now - since > EvictionDetector.RequiredEvictionConfirmations * SimulatedWorld.Second
        )
            world.Terminate(this, "a stranger here");
    }

    private void UpdateReachability() =>
        reachability.Update([.. world.Gossip.GetUnreachabilityReports(this).Select(ToUnreachabilityReport)], world.Now);

    private GossipView BuildGossipView()
    {
        if (!IsMember)
            return GossipView.None;
        var view = View;
        ImmutableArray<GossipMember> nodes =
        [
            .. view.Select(m => new GossipMember(
                world.GetListedNode(m.Key),
                world.IsSchedulerNode(m.Key),
                true,
                m.Value switch
                {
                    SimulatedStatus.Joining => GossipMemberStatus.Joining,
                    SimulatedStatus.Up => GossipMemberStatus.Up,
                    _ => GossipMemberStatus.Down,
                }
            )
            {
                IsExecutor = true,
                LeaseDuration = SimulatedWorld.Lease,
            }),
        ];
        var voters = view.Where(m => m.Value != SimulatedStatus.Down)
            .Select(m => new Voter(GetUniqueAddress(m.Key), world.IsSchedulerNode(m.Key), m.Value == SimulatedStatus.Up)
            {
                CanDetectUnreachable = CanDetectFailures(m.Key),
            })
            .OrderBy(v => v.Id.Address.Host, StringComparer.Ordinal)
            .ToList();
        var oldest = view.Where(m => m.Value != SimulatedStatus.Joining && world.IsSchedulerNode(m.Key))
            .OrderBy(m => m.Key.Value)
            .Select(m => GetUniqueAddress(m.Key));
        unreachableTracker ??= new UnreachableTracker(
            GetUniqueAddress(process),
            reachability,
            world.Timeouts.StableAfter,
            monitorsPerMember: 9
        );
        return new GossipView(nodes, unreachableTracker.FindLostMembers(voters, oldest.FirstOrDefault(), world.Now))
        {
            Unreachable = unreachableTracker.UnreachableMembers,
            CurrentlyUnreachable = unreachableTracker.FindCurrentlyUnreachable(voters),
        };
    }

    private UnreachablePair ToUnreachabilityReport((Incarnation By, Incarnation Of) unheard) =>
        new(GetUniqueAddress(unheard.By), GetUniqueAddress(unheard.Of));

    private bool CanDetectFailures(Incarnation member)
    {
        var isFirst = firstSeenAt.Count == 0;
        foreach (var known in View.Keys)
            firstSeenAt.TryAdd(known, isFirst && known != process ? TimeSpan.MinValue / 2 : world.Now);
        return world.Now - firstSeenAt[member] > 2 * world.Timeouts.StableAfter;
    }

    private UniqueAddress GetUniqueAddress(Incarnation other) => new(GetAddress(other), (int)other.Value);

    private Address GetAddress(Incarnation other) => new("akka.tcp", "dcron", $"host{world.GetHost(other)}", 4053);
}

internal enum SimulatedStatus
{
    Joining = 1,
    Up = 2,
    Down = 3,
    Removed = 4,
}

/// <summary>A scheduler's term, and when each lost executor's work may be reassigned.</summary>
internal sealed record Term(long Number, TimeSpan Since, MemberList VerifiedTable)
{
    public OldLeaseWait OldLeases { get; } = new(SimulatedWorld.Lease);
    public bool HasResolvedOldWork { get; set; }

    /// <summary>The processes that the scheduler has connected to.</summary>
    public HashSet<Incarnation> Executors { get; } = [];

    public Dictionary<Incarnation, TimeSpan> ReassignAt { get; } = [];
}

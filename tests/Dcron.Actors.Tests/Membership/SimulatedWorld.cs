using System.Collections.Immutable;
using Dcron.Actors.Tests.Simulation;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Tests.Membership;

/// <summary>
/// Simulates scheduler and executor nodes, their network and store, and a service manager that restarts them. Gossip,
/// the singleton and the failure detector are minimal models. The membership and execution lease logic is real.
/// </summary>
internal sealed partial class SimulatedWorld : IBootClock
{
    public static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(3);
    public static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxTimeWithoutScheduler = TimeSpan.FromSeconds(15);

    private readonly Random random;
    private readonly List<SimulatedNode> processes = [];
    private readonly Dictionary<Incarnation, SimulatedNode> byProcess = [];
    private readonly PriorityQueue<Action, (TimeSpan At, int Order)> scheduledActions = new();
    private readonly HashSet<(int From, int To)> brokenLinks = [];
    private readonly Dictionary<int, TimeSpan> storeDelays = [];
    private readonly HashSet<int> hostsWithoutStore = [];
    private readonly HashSet<(string Name, Incarnation Process)> reassigned = [];
    private readonly List<string> eventLog = [];
    private int order;
    private long lastProcess;
    private long term;
    private TimeSpan unscheduledSince;

    public SimulatedWorld(int schedulers, int executors, int seed, bool hasCertificates = false)
    {
        this.hasCertificates = hasCertificates;
        random = new Random(seed);
        SchedulerCount = schedulers;
        for (var host = 0; host < schedulers + executors; host++)
            StartNode(host);
    }

    public int SchedulerCount { get; }
    public int HostCount => processes.Select(p => p.Host).Distinct().Count();
    public SimulatedStore Store { get; } = new();
    public ImmutableArray<string> Seeds => [];
    public TimeSpan Now { get; private set; } = TimeSpan.FromHours(1);
    public DateTimeOffset Clock => DateTimeOffset.UnixEpoch + Now;
    public IEnumerable<SimulatedNode> Alive => processes.Where(p => p.IsAlive);
    public string EventLog => string.Join('\n', eventLog);

    /// <summary>The scheduler of the latest term. Null if it has stopped.</summary>
    public SimulatedNode? Scheduler => processes.Find(p => p.Term?.Number == term);

    /// <summary>If true, membership table writes succeed but their responses are lost.</summary>
    public bool LosesWriteResponses { get; set; }

    long IBootClock.Milliseconds => (long)Now.TotalMilliseconds;

    public void Advance(TimeSpan time)
    {
        for (var end = Now + time; Now < end; )
        {
            Now += Tick;
            while (scheduledActions.TryPeek(out _, out var next) && next.At <= Now)
                scheduledActions.Dequeue()();
            ExchangeGossip();
            foreach (var node in processes.Where(p => p.IsRunning).ToList())
                if (node.IsRunning)
                    node.Tick();
            RunSchedulers();
            CheckInvariants();
        }
    }

    public void AdvanceUntil(Func<bool> condition)
    {
        for (var end = Now + TimeSpan.FromMinutes(1); !condition(); Advance(Tick))
            Require(Now < end, "what the story waits for has not happened");
    }

    public void ResetSchedulingGap() => unscheduledSince = Now;

    /// <summary>Whether the node's armed attempts have been moved to other nodes.</summary>
    public bool IsWorkReassigned(SimulatedNode node) => reassigned.Contains((node.Self.Name, node.Self.Process));

    // ---- Faults

    /// <param name="isMachine">True if the whole machine fails, so that connections time out instead of being
    /// refused.</param>
    public void Kill(int host, bool isMachine, TimeSpan backAfter)
    {
        if (FindNodeOn(host) is not { } node)
            return;
        Log($"{node.Self.Name} {(isMachine ? "and its machine are" : "is")} gone for {backAfter.TotalSeconds:0.0} s");
        Remove(node, backAfter);
        if (!isMachine)
            DetectClosedPort(node);
    }

    public void Freeze(int host, TimeSpan time)
    {
        if (FindNodeOn(host) is not { } node)
            return;
        Log($"{node.Self.Name} stands still for {time.TotalSeconds:0.0} s");
        node.FrozenUntil = Now + time;
    }

    /// <summary>Drops messages between the given hosts and all others, in one or both directions.</summary>
    public void Partition(IReadOnlyCollection<int> part, bool isOneWay, bool withStore, TimeSpan time)
    {
        Log(
            $"cut {string.Join(",", part)}{(isOneWay ? " one way" : "")}{(withStore ? "" : ", also from the store")} for {time.TotalSeconds:0.0} s"
        );
        var pairs = part.SelectMany(a => Enumerable.Range(0, 20).Except(part).Select(b => (a, b))).ToList();
        if (!isOneWay)
            pairs.AddRange(pairs.Select(p => (p.b, p.a)).ToList());
        brokenLinks.UnionWith(pairs);
        if (!withStore)
            hostsWithoutStore.UnionWith(part);
        ScheduleAfter(time, () =>
        {
            brokenLinks.ExceptWith(pairs);
            if (!withStore)
                hostsWithoutStore.ExceptWith(part);
        });
    }

    public void StartStoreOutage(TimeSpan time)
    {
        Log($"the store is away for {time.TotalSeconds:0.0} s");
        var all = Enumerable.Range(0, 20).ToList();
        hostsWithoutStore.UnionWith(all);
        ScheduleAfter(time, () => hostsWithoutStore.ExceptWith(all));
    }

    public void DelayStoreResponses(int host, TimeSpan delay, TimeSpan time)
    {
        Log($"the store answers host{host} after {delay.TotalSeconds:0.0} s for {time.TotalSeconds:0.0} s");
        storeDelays[host] = delay;
        ScheduleAfter(time, () => storeDelays.Remove(host));
    }

    /// <summary>Simulates a firewall that refuses connections to a live node.</summary>
    public void RefuseConnections(int host)
    {
        if (FindNodeOn(host) is not { } node)
            return;
        Log($"others are refused by {node.Self.Name}, which lives");
        DetectClosedPort(node);
    }

    public void Heal()
    {
        brokenLinks.Clear();
        hostsWithoutStore.Clear();
        storeDelays.Clear();
        foreach (var node in processes)
            node.FrozenUntil = TimeSpan.Zero;
        Log("all heals");
    }

    /// <summary>
    /// Asserts that all live nodes form one cluster with one active scheduler, and that the membership table agrees.
    /// </summary>
    public void CheckHealed()
    {
        var alive = Alive
            .Select(p => p.Self.Process)
            .Order(Comparer<Incarnation>.Create((a, b) => a.Value.CompareTo(b.Value)))
            .ToList();
        foreach (var node in Alive)
            Require(
                node.View.Keys.ToHashSet().SetEquals(alive),
                $"{node.Self.Name} sees {FormatNames(node.View.Keys)}, and {FormatNames(alive)} live"
            );
        Require(
            Store
                .List!.Members.Select(m => m.Process)
                .ToHashSet()
                .SetEquals(Alive.Where(p => p.HasSchedulerRole).Select(p => p.Self.Process)),
            $"the list says {string.Join(", ", Store.List.Members.Select(m => m.Name + m.Process))}"
        );
        Require(Alive.Count(p => p.Term is not null) == 1, $"{Alive.Count(p => p.Term is not null)} schedule");
    }

    // ---- Used by the nodes

    /// <summary>The failure detection delay, which differs for each pair of nodes.</summary>
    public TimeSpan GetDetectionDelay(Incarnation by, Incarnation of) =>
        TimeSpan.FromSeconds(4) + TimeSpan.FromMilliseconds(100 * ((by.Value * 7 + of.Value * 3) % 12));

    public int HostOf(Incarnation process) => byProcess[process].Host;

    public string NameOf(Incarnation process) => byProcess[process].Self.Name + process;

    public ListedNode NodeOf(Incarnation process) => byProcess[process].Self;

    public bool IsSchedulerNode(Incarnation process) => byProcess[process].HasSchedulerRole;

    /// <param name="mayApplyUnanswered">True if a request that gets no response may still have been applied.</param>
    public void AskStore<T>(
        SimulatedNode node,
        Func<SimulatedStore, T> ask,
        Action<T, TimeSpan> answered,
        Action? failed = null,
        bool mayApplyUnanswered = false
    )
    {
        var delay = storeDelays.GetValueOrDefault(node.Host, TimeSpan.FromMilliseconds(random.Next(5, 150)));
        var asked = Now;
        ScheduleAfter(delay / 2, () =>
        {
            var isLost = hostsWithoutStore.Contains(node.Host);
            var isDone = !isLost || (mayApplyUnanswered && random.Next(4) == 0);
            var answer = isDone ? ask(Store) : default;
            ScheduleAfter(delay / 2 + (isLost ? Second : TimeSpan.Zero), () => WhenRunning(node, () =>
                {
                    if (isLost || (mayApplyUnanswered && LosesWriteResponses))
                        failed?.Invoke();
                    else
                        answered(answer!, Now - asked);
                }));
        });
    }

    public void AskNode(SimulatedNode from, Incarnation to, Func<SimulatedNode, Action> answer)
    {
        if (!byProcess.TryGetValue(to, out var other) || !CanReceiveFrom(other.Host, from.Host))
            return;
        ScheduleAfter(TimeSpan.FromMilliseconds(random.Next(1, 50)), () => WhenRunning(other, () =>
            {
                var then = answer(other);
                if (CanReceiveFrom(from.Host, other.Host))
                    ScheduleAfter(TimeSpan.FromMilliseconds(random.Next(1, 50)), () => WhenRunning(from, then));
            }));
    }

    public IEnumerable<(Incarnation By, Incarnation Of)> GetUnreachabilityReports(SimulatedNode node) =>
        from member in node.View.Keys
        let other = byProcess[member]
        where other == node || (other.IsRunning && CanReceiveFrom(node.Host, other.Host) && other.IsMember)
        from unheard in other.GetUnreachableMembers()
        select (member, unheard);

    public void ExecuteSteps(SimulatedNode node, IEnumerable<MembershipStep> steps)
    {
        foreach (var step in steps)
        {
            switch (step)
            {
                case MembershipStep.Write x:
                    CheckFounder(node, x.Next);
                    AskStore(
                        node,
                        store => store.TryReplace(x.Next, node.Self.Process, Now),
                        (isStored, _) => OnTableWritten(node, isStored),
                        () => OnTableWritten(node, null),
                        mayApplyUnanswered: true
                    );
                    break;
                case MembershipStep.RemoveMembers x:
                    foreach (
                        var removed in x.Nodes.Where(n =>
                            node.Members.GetValueOrDefault(n.Process.Value, SimulatedStatus.Removed)
                            < SimulatedStatus.Down
                        )
                    )
                        node.SetStatus(removed.Process.Value, SimulatedStatus.Down);
                    break;
                case MembershipStep.Join x:
                    Require(!IsRevokedSinceStart(node), $"{node.Self.Name} tries to join though it is revoked");
                    Join(node, x.Addresses);
                    break;
                case MembershipStep.FoundCluster:
                    Log($"{node.Self.Name}{node.Self.Process} begins a cluster");
                    node.SetStatus(node.Self.Process.Value, SimulatedStatus.Up);
                    break;
                case MembershipStep.ReadRevocations:
                    ReadRevocations(node);
                    break;
                case MembershipStep.StopProcess x:
                    Require(
                        node.Coordinator!.List is null
                            || !x.Why.Contains("removed it from the cluster", StringComparison.Ordinal)
                            || !Store.List!.Contains(node.Self.Process),
                        $"{node.Self.Name} ends though it is on the list"
                    );
                    Terminate(node, x.Why);
                    break;
                default:
                    throw new InvalidOperationException(step.ToString());
            }
        }
    }

    public void Terminate(SimulatedNode node, string why)
    {
        Log($"{node.Self.Name}{node.Self.Process} ends: {why}");
        Remove(node, Second);
        DetectClosedPort(node);
    }

    public void JoinViaAnyScheduler(SimulatedNode node) =>
        Join(
            node,
            [
                .. processes
                    .Where(p => p is { IsAlive: true, HasSchedulerRole: true, IsMember: true })
                    .Select(p => p.Self.Address),
            ]
        );

    /// <summary>True if schedulers respond at the node's known addresses, and none of them knows the node.</summary>
    public bool IsEvicted(SimulatedNode node)
    {
        var answering = node
            .View.Keys.Where(IsSchedulerNode)
            .Select(HostOf)
            .Distinct()
            .Select(FindNodeOn)
            .Where(p =>
                p is { IsRunning: true, IsMember: true }
                && CanReceiveFrom(node.Host, p.Host)
                && CanReceiveFrom(p.Host, node.Host)
            )
            .ToList();
        return answering.Count > 0 && answering.TrueForAll(p => !p!.View.ContainsKey(node.Self.Process));
    }

    private void OnTableWritten(SimulatedNode node, bool? isStored)
    {
        node.Coordinator!.RecordWriteResult(isStored);
        node.PollStoreNow();
    }

    private void Join(SimulatedNode node, ImmutableArray<string> addresses)
    {
        var host = processes.FirstOrDefault(p =>
            p.IsRunning
            && p != node
            && addresses.Contains(p.Self.Address)
            && p.View.GetValueOrDefault(p.Self.Process) == SimulatedStatus.Up
            && CanReceiveFrom(p.Host, node.Host)
            && CanReceiveFrom(node.Host, p.Host)
        );
        if (host is null)
            return;
        // The host's previous process must be removed first. A new process at its address proves that it is dead.
        var before = host.View.Keys.Where(m => HostOf(m) == node.Host && m != node.Self.Process).ToList();
        foreach (var old in before)
            host.SetStatus(old.Value, SimulatedStatus.Down);
        if (before.Count > 0)
            return;
        if (!node.HasSchedulerRole && host.Members.GetValueOrDefault(node.Self.Process.Value) >= SimulatedStatus.Down)
        {
            Terminate(node, "it was taken out before its welcome arrived");
            return;
        }

        if (!host.Members.ContainsKey(node.Self.Process.Value))
            host.SetStatus(node.Self.Process.Value, SimulatedStatus.Joining);
        host.StartMonitoring(node.Self.Process);
        // Other nodes may learn of the new member long before it receives its welcome.
        ScheduleAfter(TimeSpan.FromMilliseconds(random.Next(10, 1500)), () =>
        {
            if (!host.IsRunning || !host.View.ContainsKey(node.Self.Process) || !CanReceiveFrom(node.Host, host.Host))
                return;
            WhenRunning(node, () =>
            {
                if (node.IsMember)
                    return;
                foreach (var (member, standing) in host.Members)
                    node.SetStatus(member, standing);
                foreach (var member in host.View.Keys)
                    node.StartMonitoring(member);
            });
        });
    }

    // ---- Processes

    private void StartNode(int host)
    {
        var process = new Incarnation(++lastProcess);
        var schedules = host < SchedulerCount;
        var node = new SimulatedNode(this, (schedules ? "s" : "e") + host, host, schedules, process)
        {
            HealthySince = Now,
        };
        processes.Add(node);
        byProcess[process] = node;
        node.Start();
    }

    private void Remove(SimulatedNode node, TimeSpan backAfter)
    {
        node.IsAlive = false;
        node.Term = null;
        // Exit code 78: the service manager does not restart it.
        if (!hostsAwareOfRevocation.Contains(node.Host))
            ScheduleAfter(backAfter, () => StartNode(node.Host));
    }

    public SimulatedNode? FindNodeOn(int host) => processes.Find(p => p.IsAlive && p.Host == host);

    private void ScheduleAfter(TimeSpan time, Action what) => scheduledActions.Enqueue(what, (Now + time, ++order));

    // A frozen node handles its messages when it resumes.
    private void WhenRunning(SimulatedNode node, Action what)
    {
        if (!node.IsAlive)
            return;
        if (node.IsRunning)
            what();
        else
            ScheduleAfter(Tick, () => WhenRunning(node, what));
    }

    private void Log(string what) => eventLog.Add($"{(Now - TimeSpan.FromHours(1)).TotalSeconds, 6:0.0} {what}");

    private string FormatNames(IEnumerable<Incarnation> of) =>
        string.Join(", ", of.Select(p => byProcess[p].Self.Name + p));

    private void Require(bool condition, string violation)
    {
        if (condition)
            return;
        var origin = TimeSpan.FromHours(1);
        var lastWrites = Store
            .Written.TakeLast(6)
            .Select(w =>
            {
                var change = w.List.Changes[^1];
                var nodes = string.Join(", ", change.Nodes.Select(n => n.Name + n.Process));
                return $"{(w.At - origin).TotalSeconds:0.0} {NameOf(w.By)} {w.List.Number} {change.Kind} {nodes}";
            });
        throw new GuaranteeViolationException(
            $"at {(Now - origin).TotalSeconds:0.0} s {violation}\n{EventLog}\n{string.Join('\n', lastWrites)}"
        );
    }
}

using System.Collections.Immutable;
using Dcron.Actors.Tests.Simulation;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Tests.Membership;

/// <summary>Simulates scheduler and executor nodes, their network and store, and a service manager that restarts them.
/// Gossip, the singleton and the failure detector are minimal models. The membership and execution lease logic is
/// real.</summary>
internal sealed class SimulatedWorld : IBootClock
{
    public static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(3);
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private readonly List<SimulatedNode> processes = [];
    private readonly Dictionary<Incarnation, SimulatedNode> nodesByProcess = [];
    private readonly PriorityQueue<Action, (TimeSpan At, int Order)> scheduledActions = new();
    private readonly HashSet<(int From, int To)> brokenLinks = [];
    private readonly Dictionary<int, TimeSpan> storeDelays = [];
    private readonly HashSet<int> hostsWithoutStore = [];
    private readonly List<string> eventLog = [];
    private int lastActionNumber;

    public SimulatedWorld(
        int schedulers,
        int executors,
        int seed,
        bool hasCertificates = false,
        FailureTimeouts? timeouts = null
    )
    {
        Timeouts = timeouts ?? FailureTimeouts.Default;
        Gossip = new SimulatedGossip(this);
        Singleton = new SimulatedSingleton(this);
        Revocations = new SimulatedRevocations(this, hasCertificates);
        Random = new Random(seed);
        SchedulerCount = schedulers;
        for (var host = 0; host < schedulers + executors; host++)
            StartNode(host);
    }

    public FailureTimeouts Timeouts { get; }
    public SimulatedGossip Gossip { get; }
    public SimulatedSingleton Singleton { get; }
    public SimulatedRevocations Revocations { get; }

    /// <summary>The only source of randomness, so that a seed reproduces a scenario.</summary>
    public Random Random { get; }

    /// <summary>Every node process that was ever started, including dead ones.</summary>
    public IReadOnlyList<SimulatedNode> Nodes => processes;

    public long LastProcessId { get; private set; }

    public int SchedulerCount { get; }
    public int HostCount => processes.Select(p => p.Host).Distinct().Count();
    public SimulatedStore Store { get; } = new();
    public ImmutableArray<string> Seeds => [];
    public TimeSpan Now { get; private set; } = TimeSpan.FromHours(1);
    public DateTimeOffset UtcNow => DateTimeOffset.UnixEpoch + Now;
    public IEnumerable<SimulatedNode> LiveNodes => processes.Where(p => p.IsAlive);
    public string EventLog => string.Join('\n', eventLog);

    public SimulatedNode? Scheduler => Singleton.ActiveNode;

    /// <summary>If true, membership table writes succeed but their responses are lost.</summary>
    public bool LosesWriteResponses { get; set; }

    long IBootClock.ElapsedMilliseconds => (long)Now.TotalMilliseconds;

    public void Advance(TimeSpan time)
    {
        for (var end = Now + time; Now < end; )
        {
            Now += Tick;
            while (scheduledActions.TryPeek(out _, out var next) && next.At <= Now)
                scheduledActions.Dequeue()();
            Gossip.ExchangeGossip();
            foreach (var node in processes.Where(p => p.IsRunning).ToList())
                if (node.IsRunning)
                    node.Tick();
            Singleton.RunSchedulers();
            Singleton.CheckInvariants();
        }
    }

    public void AdvanceUntil(Func<bool> condition)
    {
        for (var end = Now + TimeSpan.FromMinutes(1); !condition(); Advance(Tick))
            Require(Now < end, "what the story waits for has not happened");
    }

    // ---- Faults

    /// <param name="isMachine">True if the whole machine fails, so that connections time out instead of being
    /// refused.</param>
    public void Kill(int host, bool isMachine, TimeSpan backAfter)
    {
        if (FindNodeOn(host) is not { } node)
            return;
        Log($"{node.Self.Name} {(isMachine ? "and its machine are" : "is")} gone for {backAfter.TotalSeconds:0.0} s");
        StopNode(node, backAfter);
        if (!isMachine)
            Gossip.DetectClosedPort(node);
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
        Gossip.DetectClosedPort(node);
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

    /// <summary>Asserts that all live nodes form one cluster with one active scheduler, and that the membership table
    /// agrees.</summary>
    public void CheckHealed()
    {
        var alive = LiveNodes
            .Select(p => p.Self.Process)
            .Order(Comparer<Incarnation>.Create((a, b) => a.Value.CompareTo(b.Value)))
            .ToList();
        foreach (var node in LiveNodes)
            Require(
                node.View.Keys.ToHashSet().SetEquals(alive),
                $"{node.Self.Name} sees {FormatNames(node.View.Keys)}, and {FormatNames(alive)} live"
            );
        Require(
            Store
                .List!.Members.Select(m => m.Process)
                .ToHashSet()
                .SetEquals(LiveNodes.Where(p => p.HasSchedulerRole).Select(p => p.Self.Process)),
            $"the list says {string.Join(", ", Store.List.Members.Select(m => m.Name + m.Process))}"
        );
        Require(LiveNodes.Count(p => p.Term is not null) == 1, $"{LiveNodes.Count(p => p.Term is not null)} schedule");
    }

    // ---- Used by the nodes and the models

    /// <summary>The failure detection delay, which differs for each pair of nodes.</summary>
    public TimeSpan GetDetectionDelay(Incarnation by, Incarnation of) =>
        Timeouts.AcceptableHeartbeatPause
        + Second
        + TimeSpan.FromMilliseconds(100 * ((by.Value * 7 + of.Value * 3) % 12));

    public bool CanReceiveFrom(int host, int other) =>
        host == other
        || (!brokenLinks.Contains((other, host)) && !Revocations.IsRevoked(host) && !Revocations.IsRevoked(other));

    public bool IsCutOffFromStore(int host) => hostsWithoutStore.Contains(host);

    public bool HasSlowStore(int host) => storeDelays.ContainsKey(host);

    public SimulatedNode GetNode(Incarnation process) => nodesByProcess[process];

    public int GetHost(Incarnation process) => nodesByProcess[process].Host;

    public string FormatName(Incarnation process) => nodesByProcess[process].Self.Name + process;

    public ListedNode GetListedNode(Incarnation process) => nodesByProcess[process].Self;

    public bool IsSchedulerNode(Incarnation process) => nodesByProcess[process].HasSchedulerRole;

    /// <param name="mayApplyUnanswered">True if a request that gets no response may still have been applied.</param>
    public void AskStore<T>(
        SimulatedNode node,
        Func<SimulatedStore, T> ask,
        Action<T, TimeSpan> answered,
        Action? failed = null,
        bool mayApplyUnanswered = false
    )
    {
        var delay = storeDelays.GetValueOrDefault(node.Host, TimeSpan.FromMilliseconds(Random.Next(5, 150)));
        var asked = Now;
        ScheduleAfter(delay / 2, () =>
        {
            var isLost = hostsWithoutStore.Contains(node.Host);
            var isDone = !isLost || (mayApplyUnanswered && Random.Next(4) == 0);
            var answer = isDone ? ask(Store) : default;
            ScheduleAfter(delay / 2 + (isLost ? Second : TimeSpan.Zero), () => RunWhenResumed(node, () =>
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
        if (!nodesByProcess.TryGetValue(to, out var other) || !CanReceiveFrom(other.Host, from.Host))
            return;
        ScheduleAfter(TimeSpan.FromMilliseconds(Random.Next(1, 50)), () => RunWhenResumed(other, () =>
            {
                var then = answer(other);
                if (CanReceiveFrom(from.Host, other.Host))
                    ScheduleAfter(TimeSpan.FromMilliseconds(Random.Next(1, 50)), () => RunWhenResumed(from, then));
            }));
    }

    public void ExecuteSteps(SimulatedNode node, IEnumerable<MembershipStep> steps)
    {
        foreach (var step in steps)
        {
            switch (step)
            {
                case MembershipStep.Write x:
                    Require(
                        !Revocations.WasRevokedBeforeStart(node),
                        $"{node.Self.Name} writes list {x.NextTable.Number} though it is revoked"
                    );
                    AskStore(
                        node,
                        store => store.TryReplace(x.NextTable, node.Self.Process, Now),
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
                    Require(
                        !Revocations.WasRevokedBeforeStart(node),
                        $"{node.Self.Name} tries to join though it is revoked"
                    );
                    Gossip.Join(node, x.Addresses);
                    break;
                case MembershipStep.FoundCluster:
                    Log($"{node.Self.Name}{node.Self.Process} begins a cluster");
                    node.SetStatus(node.Self.Process.Value, SimulatedStatus.Up);
                    break;
                case MembershipStep.ReadRevocations:
                    Revocations.ReadRevocations(node);
                    break;
                case MembershipStep.StopProcess x:
                    Require(
                        node.Coordinator!.Table is null
                            || !x.Reason.Contains("removed it from the cluster", StringComparison.Ordinal)
                            || !Store.List!.Contains(node.Self.Process),
                        $"{node.Self.Name} ends though it is on the list"
                    );
                    Terminate(node, x.Reason);
                    break;
                default:
                    throw new InvalidOperationException(step.ToString());
            }
        }
    }

    public void Terminate(SimulatedNode node, string why)
    {
        Log($"{node.Self.Name}{node.Self.Process} ends: {why}");
        StopNode(node, Second);
        Gossip.DetectClosedPort(node);
    }

    private void OnTableWritten(SimulatedNode node, bool? isStored)
    {
        node.Coordinator!.RecordWriteResult(isStored);
        node.PollStoreNow();
    }

    // ---- Processes

    private void StartNode(int host)
    {
        var process = new Incarnation(++LastProcessId);
        var schedules = host < SchedulerCount;
        var node = new SimulatedNode(this, (schedules ? "s" : "e") + host, host, schedules, process)
        {
            HealthySince = Now,
        };
        processes.Add(node);
        nodesByProcess[process] = node;
        node.Start();
    }

    private void StopNode(SimulatedNode node, TimeSpan backAfter)
    {
        node.IsAlive = false;
        node.Term = null;
        // A node that knows of its revocation exits with code 78, and is not restarted.
        if (!Revocations.IsAwareOfRevocation(node.Host))
            ScheduleAfter(backAfter, () => StartNode(node.Host));
    }

    public SimulatedNode? FindNodeOn(int host) => processes.Find(p => p.IsAlive && p.Host == host);

    public void ScheduleAfter(TimeSpan time, Action action) =>
        scheduledActions.Enqueue(action, (Now + time, ++lastActionNumber));

    // A frozen node handles its messages when it resumes.
    public void RunWhenResumed(SimulatedNode node, Action action)
    {
        if (!node.IsAlive)
            return;
        if (node.IsRunning)
            action();
        else
            ScheduleAfter(Tick, () => RunWhenResumed(node, action));
    }

    public void Log(string message) => eventLog.Add($"{(Now - TimeSpan.FromHours(1)).TotalSeconds, 6:0.0} {message}");

    private string FormatNames(IEnumerable<Incarnation> of) =>
        string.Join(", ", of.Select(p => nodesByProcess[p].Self.Name + p));

    public void Require(bool condition, string violation)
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
                return $"{(w.At - origin).TotalSeconds:0.0} {FormatName(w.By)} {w.List.Number} {change.Kind} {nodes}";
            });
        throw new GuaranteeViolationException(
            $"at {(Now - origin).TotalSeconds:0.0} s {violation}\n{EventLog}\n{string.Join('\n', lastWrites)}"
        );
    }
}

/// <summary>The Akka settings that decide how long a node may be silent.</summary>
internal sealed record FailureTimeouts(TimeSpan AcceptableHeartbeatPause, TimeSpan? ConfiguredStableAfter)
{
    public static readonly FailureTimeouts Default = FromSeconds(3, null);

    /// <summary>The option for a faster failover in docs/operate/high-availability.md.</summary>
    public static readonly FailureTimeouts Short = FromSeconds(1, 1);

    public TimeSpan StableAfter => ConfiguredStableAfter ?? TimeSpan.FromSeconds(5);

    public static FailureTimeouts FromSeconds(int pause, int? stableAfter) =>
        new(TimeSpan.FromSeconds(pause), stableAfter * SimulatedWorld.Second);
}

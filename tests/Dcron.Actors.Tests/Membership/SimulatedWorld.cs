using System.Collections.Immutable;
using Dcron.Actors.Tests.Simulation;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Tests.Membership;

/// <summary>Simulates scheduler and executor nodes, their network and store, and a service manager that restarts them. Gossip, the singleton and the failure detector are minimal models. The membership and execution lease logic is real.</summary>
internal sealed partial class SimulatedWorld : IBootClock
{
    public static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan Warrant = TimeSpan.FromSeconds(3);
    public static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WithoutScheduler = TimeSpan.FromSeconds(15);

    private readonly Random random;
    private readonly List<SimulatedNode> processes = [];
    private readonly Dictionary<Incarnation, SimulatedNode> byProcess = [];
    private readonly PriorityQueue<Action, (TimeSpan At, int Order)> later = new();
    private readonly HashSet<(int From, int To)> cut = [];
    private readonly Dictionary<int, TimeSpan> delays = [];
    private readonly HashSet<int> withoutStore = [];
    private readonly HashSet<(string Name, Incarnation Process)> givenUp = [];
    private readonly List<string> story = [];
    private int order;
    private long lastProcess;
    private long term;
    private TimeSpan unscheduledSince;

    public SimulatedWorld(int schedulers, int executors, int seed, bool hasCertificates = false)
    {
        this.hasCertificates = hasCertificates;
        random = new Random(seed);
        Schedulers = schedulers;
        for (var host = 0; host < schedulers + executors; host++) StartNode(host);
    }

    public int Schedulers { get; }
    public int Hosts => processes.Select(p => p.Host).Distinct().Count();
    public SimulatedStore Store { get; } = new();
    public ImmutableArray<string> Seeds => [];
    public TimeSpan Now { get; private set; } = TimeSpan.FromHours(1);
    public DateTimeOffset Clock => DateTimeOffset.UnixEpoch + Now;
    public IEnumerable<SimulatedNode> Alive => processes.Where(p => p.IsAlive);
    public string Story => string.Join('\n', story);

    /// <summary>The scheduler of the latest term. Null if it has stopped.</summary>
    public SimulatedNode? Scheduler => processes.Find(p => p.Term?.Number == term);

    /// <summary>If true, membership table writes succeed but their responses are lost.</summary>
    public bool LosesAnswers { get; set; }

    long IBootClock.Milliseconds => (long)Now.TotalMilliseconds;

    public void Pass(TimeSpan time)
    {
        for (var end = Now + time; Now < end;)
        {
            Now += Tick;
            while (later.TryPeek(out _, out var next) && next.At <= Now) later.Dequeue()();
            Gossip();
            foreach (var node in processes.Where(p => p.IsRunning).ToList())
                if (node.IsRunning) node.Live();
            Schedule();
            Check();
        }
    }

    public void PassUntil(Func<bool> isSo)
    {
        for (var end = Now + TimeSpan.FromMinutes(1); !isSo(); Pass(Tick)) Require(Now < end, "what the story waits for has not happened");
    }

    public void CountGapAnew() => unscheduledSince = Now;

    /// <summary>Whether the node's armed attempts have been moved to other nodes.</summary>
    public bool IsGivenUp(SimulatedNode node) => givenUp.Contains((node.Self.Name, node.Self.Process));

    // ---- Faults

    /// <param name="isMachine">True if the whole machine fails, so that connections time out instead of being refused.</param>
    public void Kill(int host, bool isMachine, TimeSpan backAfter)
    {
        if (On(host) is not { } node) return;
        Tell($"{node.Self.Name} {(isMachine ? "and its machine are" : "is")} gone for {backAfter.TotalSeconds:0.0} s");
        Remove(node, backAfter);
        if (!isMachine) FindRefused(node);
    }

    public void Stop(int host, TimeSpan time)
    {
        if (On(host) is not { } node) return;
        Tell($"{node.Self.Name} stands still for {time.TotalSeconds:0.0} s");
        node.StoppedUntil = Now + time;
    }

    /// <summary>Drops messages between the given hosts and all others, in one or both directions.</summary>
    public void Cut(IReadOnlyCollection<int> part, bool isOneWay, bool withStore, TimeSpan time)
    {
        Tell($"cut {string.Join(",", part)}{(isOneWay ? " one way" : "")}{(withStore ? "" : ", also from the store")} for {time.TotalSeconds:0.0} s");
        var pairs = part.SelectMany(a => Enumerable.Range(0, 20).Except(part).Select(b => (a, b))).ToList();
        if (!isOneWay) pairs.AddRange(pairs.Select(p => (p.b, p.a)).ToList());
        cut.UnionWith(pairs);
        if (!withStore) withoutStore.UnionWith(part);
        After(time, () =>
        {
            cut.ExceptWith(pairs);
            if (!withStore) withoutStore.ExceptWith(part);
        });
    }

    public void Outage(TimeSpan time)
    {
        Tell($"the store is away for {time.TotalSeconds:0.0} s");
        var all = Enumerable.Range(0, 20).ToList();
        withoutStore.UnionWith(all);
        After(time, () => withoutStore.ExceptWith(all));
    }

    public void SlowStore(int host, TimeSpan delay, TimeSpan time)
    {
        Tell($"the store answers host{host} after {delay.TotalSeconds:0.0} s for {time.TotalSeconds:0.0} s");
        delays[host] = delay;
        After(time, () => delays.Remove(host));
    }

    /// <summary>Simulates a firewall that refuses connections to a live node.</summary>
    public void Refuse(int host)
    {
        if (On(host) is not { } node) return;
        Tell($"others are refused by {node.Self.Name}, which lives");
        FindRefused(node);
    }

    public void Heal()
    {
        cut.Clear();
        withoutStore.Clear();
        delays.Clear();
        foreach (var node in processes) node.StoppedUntil = TimeSpan.Zero;
        Tell("all heals");
    }

    /// <summary>Asserts that all live nodes form one cluster with one active scheduler, and that the membership table agrees.</summary>
    public void CheckHealed()
    {
        var alive = Alive.Select(p => p.Self.Process).Order(Comparer<Incarnation>.Create((a, b) => a.Value.CompareTo(b.Value))).ToList();
        foreach (var node in Alive)
            Require(node.View.Keys.ToHashSet().SetEquals(alive), $"{node.Self.Name} sees {Names(node.View.Keys)}, and {Names(alive)} live");
        Require(Store.List!.Members.Select(m => m.Process).ToHashSet().SetEquals(Alive.Where(p => p.Schedules).Select(p => p.Self.Process)), $"the list says {string.Join(", ", Store.List.Members.Select(m => m.Name + m.Process))}");
        Require(Alive.Count(p => p.Term is not null) == 1, $"{Alive.Count(p => p.Term is not null)} schedule");
    }

    // ---- Used by the nodes

    /// <summary>The failure detection delay, which differs for each pair of nodes.</summary>
    public TimeSpan DetectedAfter(Incarnation by, Incarnation of) => TimeSpan.FromSeconds(4) + TimeSpan.FromMilliseconds(100 * ((by.Value * 7 + of.Value * 3) % 12));

    public int HostOf(Incarnation process) => byProcess[process].Host;

    public string NameOf(Incarnation process) => byProcess[process].Self.Name + process;

    public ListedNode NodeOf(Incarnation process) => byProcess[process].Self;

    public bool SchedulesOf(Incarnation process) => byProcess[process].Schedules;

    /// <param name="mayArrive">True if a request that gets no response may still have been applied.</param>
    public void AskStore<T>(SimulatedNode node, Func<SimulatedStore, T> ask, Action<T, TimeSpan> answered, Action? failed = null, bool mayArrive = false)
    {
        var delay = delays.GetValueOrDefault(node.Host, TimeSpan.FromMilliseconds(random.Next(5, 150)));
        var asked = Now;
        After(delay / 2, () =>
        {
            var isLost = withoutStore.Contains(node.Host);
            var isDone = !isLost || (mayArrive && random.Next(4) == 0);
            var answer = isDone ? ask(Store) : default;
            After(delay / 2 + (isLost ? Second : TimeSpan.Zero), () => WhenRunning(node, () =>
            {
                if (isLost || (mayArrive && LosesAnswers)) failed?.Invoke();
                else answered(answer!, Now - asked);
            }));
        });
    }

    public void Ask(SimulatedNode from, Incarnation to, Func<SimulatedNode, Action> answer)
    {
        if (!byProcess.TryGetValue(to, out var other) || !Hears(other.Host, from.Host)) return;
        After(TimeSpan.FromMilliseconds(random.Next(1, 50)), () => WhenRunning(other, () =>
        {
            var then = answer(other);
            if (Hears(from.Host, other.Host)) After(TimeSpan.FromMilliseconds(random.Next(1, 50)), () => WhenRunning(from, then));
        }));
    }

    public IEnumerable<(Incarnation By, Incarnation Of)> ComplaintsKnownTo(SimulatedNode node) =>
        from member in node.View.Keys
        let other = byProcess[member]
        where other == node || (other.IsRunning && Hears(node.Host, other.Host) && other.IsMember)
        from unheard in other.Unheard()
        select (member, unheard);

    public void Carry(SimulatedNode node, IEnumerable<MembershipStep> steps)
    {
        foreach (var step in steps)
        {
            switch (step)
            {
                case MembershipStep.Write x:
                    CheckFounder(node, x.Next);
                    AskStore(node, store => store.TryReplace(x.Next, node.Self.Process, Now), (isStored, _) => Written(node, isStored), () => Written(node, null), mayArrive: true);
                    break;
                case MembershipStep.RemoveMembers x:
                    foreach (var out_ in x.Nodes.Where(n => node.Members.GetValueOrDefault(n.Process.Value, Standing.Removed) < Standing.Down)) node.Set(out_.Process.Value, Standing.Down);
                    break;
                case MembershipStep.Join x:
                    Require(!IsRevokedSinceStart(node), $"{node.Self.Name} tries to join though it is revoked");
                    Join(node, x.Addresses);
                    break;
                case MembershipStep.Begin:
                    Tell($"{node.Self.Name}{node.Self.Process} begins a cluster");
                    node.Set(node.Self.Process.Value, Standing.Up);
                    break;
                case MembershipStep.ReadRevocations:
                    ReadRevocations(node);
                    break;
                case MembershipStep.End x:
                    Require(node.Keeper!.List is null || !x.Why.Contains("removed it from the cluster", StringComparison.Ordinal)
                        || !Store.List!.Has(node.Self.Process), $"{node.Self.Name} ends though it is on the list");
                    End(node, x.Why);
                    break;
                default: throw new InvalidOperationException(step.ToString());
            }
        }
    }

    public void End(SimulatedNode node, string why)
    {
        Tell($"{node.Self.Name}{node.Self.Process} ends: {why}");
        Remove(node, Second);
        FindRefused(node);
    }

    public void JoinByAsking(SimulatedNode node) => Join(node, [.. processes.Where(p => p is { IsAlive: true, Schedules: true, IsMember: true }).Select(p => p.Self.Address)]);

    /// <summary>True if schedulers respond at the node's known addresses, and none of them knows the node.</summary>
    public bool IsStranger(SimulatedNode node)
    {
        var answering = node.View.Keys.Where(SchedulesOf).Select(HostOf).Distinct().Select(On).Where(p => p is { IsRunning: true, IsMember: true } && Hears(node.Host, p.Host) && Hears(p.Host, node.Host)).ToList();
        return answering.Count > 0 && answering.TrueForAll(p => !p!.View.ContainsKey(node.Self.Process));
    }

    private void Written(SimulatedNode node, bool? isStored)
    {
        node.Keeper!.NoteWritten(isStored);
        node.LookAgain();
    }

    private void Join(SimulatedNode node, ImmutableArray<string> addresses)
    {
        var host = processes.FirstOrDefault(p => p.IsRunning && p != node && addresses.Contains(p.Self.Address) && p.View.GetValueOrDefault(p.Self.Process) == Standing.Up && Hears(p.Host, node.Host) && Hears(node.Host, p.Host));
        if (host is null) return;
        // The host's previous process must be removed first. A new process at its address proves that it is dead.
        var before = host.View.Keys.Where(m => HostOf(m) == node.Host && m != node.Self.Process).ToList();
        foreach (var old in before) host.Set(old.Value, Standing.Down);
        if (before.Count > 0) return;
        if (!node.Schedules && host.Members.GetValueOrDefault(node.Self.Process.Value) >= Standing.Down)
        {
            End(node, "it was taken out before its welcome arrived");
            return;
        }

        if (!host.Members.ContainsKey(node.Self.Process.Value)) host.Set(node.Self.Process.Value, Standing.Joining);
        host.Meet(node.Self.Process);
        // Other nodes may learn of the new member long before it receives its welcome.
        After(TimeSpan.FromMilliseconds(random.Next(10, 1500)), () =>
        {
            if (!host.IsRunning || !host.View.ContainsKey(node.Self.Process) || !Hears(node.Host, host.Host)) return;
            WhenRunning(node, () =>
            {
                if (node.IsMember) return;
                foreach (var (member, standing) in host.Members) node.Set(member, standing);
                foreach (var member in host.View.Keys) node.Meet(member);
            });
        });
    }

    // ---- Processes

    private void StartNode(int host)
    {
        var process = new Incarnation(++lastProcess);
        var schedules = host < Schedulers;
        var node = new SimulatedNode(this, (schedules ? "s" : "e") + host, host, schedules, process) { AbleSince = Now };
        processes.Add(node);
        byProcess[process] = node;
        node.Start();
    }

    private void Remove(SimulatedNode node, TimeSpan backAfter)
    {
        node.IsAlive = false;
        node.Term = null;
        // Exit code 78: the service manager does not restart it.
        if (!knowRevoked.Contains(node.Host)) After(backAfter, () => StartNode(node.Host));
    }

    public SimulatedNode? On(int host) => processes.Find(p => p.IsAlive && p.Host == host);

    private void After(TimeSpan time, Action what) => later.Enqueue(what, (Now + time, ++order));

    // A frozen node handles its messages when it resumes.
    private void WhenRunning(SimulatedNode node, Action what)
    {
        if (!node.IsAlive) return;
        if (node.IsRunning) what();
        else After(Tick, () => WhenRunning(node, what));
    }

    private void Tell(string what) => story.Add($"{(Now - TimeSpan.FromHours(1)).TotalSeconds,6:0.0} {what}");

    private string Names(IEnumerable<Incarnation> of) => string.Join(", ", of.Select(p => byProcess[p].Self.Name + p));

    private void Require(bool condition, string violation)
    {
        if (condition) return;
        var origin = TimeSpan.FromHours(1);
        var lastWrites = Store.Written.TakeLast(6).Select(w =>
        {
            var change = w.List.Changes[^1];
            var nodes = string.Join(", ", change.Nodes.Select(n => n.Name + n.Process));
            return $"{(w.At - origin).TotalSeconds:0.0} {NameOf(w.By)} {w.List.Number} {change.Kind} {nodes}";
        });
        throw new BrokenPromise($"at {(Now - origin).TotalSeconds:0.0} s {violation}\n{Story}\n{string.Join('\n', lastWrites)}");
    }
}

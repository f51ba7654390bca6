using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>The executors known to a partition. Buffers the orders for each until the round that produced them is durable.</summary>
internal sealed class KnownNodes
{
    private readonly Dictionary<Incarnation, Slot> slots = [];
    private readonly Dictionary<string, List<Slot>> byName = [];
    private readonly Dictionary<Incarnation, List<Slot>> byPredecessor = [];
    private readonly List<Slot> ordered = [];
    private readonly List<Slot> uncounted = [];
    private readonly NodeList eligible = new();
    private HashSet<string> drained = [];
    private HashSet<Incarnation>? awaited;

    /// <summary>Number of executors that have not sent this partition their ledger yet. Null until the set of executors is known.</summary>
    public int? Awaited => awaited?.Count;

    /// <summary>A live view of the nodes that can accept new work, sorted by name.</summary>
    public IReadOnlyList<NodeInfo> Eligible => eligible;

    public void Await(IEnumerable<Incarnation> processes) => awaited = [.. processes.Where(process => !slots.ContainsKey(process))];

    /// <summary>A superset of the jobs that this round placed on the process. Disarm orders count, because an attempt planned and revoked in one decision is never armed.</summary>
    public IEnumerable<JobId> OrderedInThisRound(Incarnation on)
    {
        foreach (var order in slots.GetValueOrDefault(on)?.Orders ?? [])
        {
            if (order is Order.Arm arm) yield return arm.Attempt.Id.Execution.Job;
            else if (order is Order.Disarm disarm) yield return disarm.Attempt.Execution.Job;
        }
    }

    /// <param name="predecessors">Earlier processes of the node, whose attempts it reports on.</param>
    public void Ready(NodeInfo node, IActorRef link, long session, ImmutableArray<Incarnation> predecessors)
    {
        Forget(node.Incarnation);
        awaited?.ExceptWith(predecessors.Add(node.Incarnation));
        var slot = slots[node.Incarnation] = new Slot(node, link, session, predecessors);
        Add(byName, node.Name, slot);
        foreach (var predecessor in predecessors) Add(byPredecessor, predecessor, slot);
        Elect(node.Name);
    }

    /// <param name="why">The node's new standing.</param>
    public void Unavailable(Incarnation on, NodeStanding why)
    {
        awaited?.Remove(on);
        if (!slots.TryGetValue(on, out var slot)) return;
        (slot.Eligible, slot.Why) = (false, why);
        Elect(slot.Node.Name);
    }

    /// <summary>The standing of the process's node, which may also have an earlier or later process. Null if the process is unknown.</summary>
    public RosterChange? StandingOf(Incarnation on, DateTimeOffset at)
    {
        if (!slots.TryGetValue(on, out var slot)) return null;
        var able = eligible.Find(slot.Node.Name);
        var standing = able is not null ? NodeStanding.Able : slot.Eligible ? NodeStanding.Draining : slot.Why;
        return new RosterChange(at, slot.Node.Name, standing, (able ?? slot.Node).Tags);
    }

    /// <summary>Updates the drained nodes, and returns the processes whose drain state changed.</summary>
    public IReadOnlyList<Incarnation> Take(Drains now)
    {
        var before = drained;
        drained = [.. now.Nodes.Select(drain => drain.Node)];
        var changed = slots.Values.Select(s => s.Node).Where(node => drained.Contains(node.Name) != before.Contains(node.Name)).ToList();
        foreach (var node in changed) Elect(node.Name);
        return [.. changed.Select(node => node.Incarnation)];
    }

    /// <summary>The process's node. Null if it is drained or the process is unknown.</summary>
    public NodeInfo? Working(Incarnation on) => slots.TryGetValue(on, out var slot) && !drained.Contains(slot.Node.Name) ? slot.Node : null;

    public bool Knows(Incarnation on) => slots.ContainsKey(on);

    /// <summary>Whether the process is reachable and not stopping. Its node may be drained.</summary>
    public bool IsEligible(Incarnation on) => slots.TryGetValue(on, out var slot) && slot.Eligible;

    public bool IsDrained(Incarnation on) => slots.TryGetValue(on, out var slot) && drained.Contains(slot.Node.Name);

    /// <summary>Removes the process and returns its predecessors, which are left without a successor.</summary>
    public ImmutableArray<Incarnation> Gone(Incarnation on)
    {
        if (Forget(on) is not { } slot) return [];
        Elect(slot.Node.Name);
        return slot.Predecessors;
    }

    /// <summary>Whether a later process of the same node is known and can report what this one started.</summary>
    public bool IsAnsweredFor(Incarnation on) => byPredecessor.ContainsKey(on);

    /// <summary>Whether the process can report what an earlier process of its node started.</summary>
    public bool AnswersFor(Incarnation on, Incarnation earlier) => slots.TryGetValue(on, out var slot) && slot.Predecessors.Contains(earlier);

    /// <summary>The process responsible for this one's attempts: its successor, or else itself.</summary>
    public Incarnation Answering(Incarnation on)
    {
        // A dead process may still be known when its successor answers, and its ledger may even arrive last.
        return byPredecessor.GetValueOrDefault(on)?.FindLast(slot => !IsAnsweredFor(slot.Node.Incarnation))?.Node.Incarnation ?? on;
    }

    /// <summary>Buffers an order. It is dropped if the process is unknown, because its ledger will later show what is missing.</summary>
    public void Order(Incarnation to, Order order)
    {
        if (!slots.TryGetValue(to, out var slot)) return;
        if (slot.Orders.Count == 0) ordered.Add(slot);
        slot.Orders.Add(order);
        if (order is Order.Arm && slot.Placed++ == slot.Counted) uncounted.Add(slot);
    }

    public void Note(NodeLoads loads)
    {
        foreach (var said in loads.Nodes)
        {
            if (said is not { Armed: { } armed, Running: { } running } || !byName.TryGetValue(said.Name, out var named)) continue;
            foreach (var slot in named)
            {
                // Attempts placed in the meantime are included in this report or the next.
                slot.Placed = 0;
                slot.Node = slot.Node with { Busy = armed + running, Capacity = said.MaxRunning ?? 0 };
                uncounted.Add(slot);
            }
        }

        Recount();
    }

    /// <summary>Adds the attempts placed since the last report to the nodes' loads.</summary>
    public void Recount()
    {
        foreach (var slot in uncounted)
        {
            slot.Counted = slot.Placed;
            Elect(slot.Node.Name);
        }

        uncounted.Clear();
    }

    public void SendOrders(IActorRef self)
    {
        foreach (var slot in ordered)
        {
            if (slot.Orders.Count == 0) continue;
            slot.Link.Tell(new SendOrders(slot.Session, [.. slot.Orders]), self);
            slot.Orders.Clear();
        }

        ordered.Clear();
    }

    // The process that reported last gets the node's work, unless it has a successor: a dead process's ledger may arrive late.
    private void Elect(string name)
    {
        var slot = byName.GetValueOrDefault(name)?.FindLast(s => s.Eligible && !IsAnsweredFor(s.Node.Incarnation));
        if (slot is null || drained.Contains(name)) eligible.Remove(name);
        else eligible.Set(slot.Placed == 0 ? slot.Node : slot.Node with { Busy = slot.Node.Busy + slot.Placed });
    }

    private Slot? Forget(Incarnation on)
    {
        if (!slots.Remove(on, out var slot)) return null;
        slot.Orders.Clear();
        if (slot.Placed != slot.Counted) uncounted.Remove(slot);
        Remove(byName, slot.Node.Name, slot);
        foreach (var predecessor in slot.Predecessors) Remove(byPredecessor, predecessor, slot);
        return slot;
    }

    private static void Add<TKey>(Dictionary<TKey, List<Slot>> index, TKey key, Slot slot)
        where TKey : notnull
    {
        if (!index.TryAdd(key, [slot])) index[key].Add(slot);
    }

    private static void Remove<TKey>(Dictionary<TKey, List<Slot>> index, TKey key, Slot slot)
        where TKey : notnull
    {
        if (index[key].Remove(slot) && index[key].Count == 0) index.Remove(key);
    }

    private sealed class Slot(NodeInfo node, IActorRef link, long session, ImmutableArray<Incarnation> predecessors)
    {
        public ImmutableArray<Incarnation> Predecessors { get; } = predecessors;
        public NodeInfo Node { get; set; } = node;

        /// <summary>Attempts that this partition has armed there since the node's last load report.</summary>
        public int Placed { get; set; }

        /// <summary>How many of the placed attempts are included in the eligible node's load.</summary>
        public int Counted { get; set; }

        public IActorRef Link { get; } = link;
        public long Session { get; } = session;
        public bool Eligible { get; set; } = true;

        /// <summary>The reason that it is not eligible.</summary>
        public NodeStanding Why { get; set; } = NodeStanding.Able;
        public List<Order> Orders { get; } = [];
    }
}

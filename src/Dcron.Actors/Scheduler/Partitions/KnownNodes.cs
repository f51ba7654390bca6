using Akka.Actor;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// The executors known to a partition. Buffers the orders for each until the round that produced them is durable.
/// </summary>
internal sealed class KnownNodes
{
    private readonly Dictionary<Incarnation, ExecutorEntry> entries = [];
    private readonly Dictionary<string, List<ExecutorEntry>> byName = [];
    private readonly Dictionary<Incarnation, List<ExecutorEntry>> byPredecessor = [];
    private readonly List<ExecutorEntry> withPendingOrders = [];
    private readonly List<ExecutorEntry> uncounted = [];
    private readonly NodeList eligible = new();
    private HashSet<string> drained = [];
    private HashSet<Incarnation>? awaited;

    /// <summary>
    /// Number of executors that have not sent this partition their ledger yet. Null until the set of executors is
    /// known.
    /// </summary>
    public int? AwaitedCount => awaited?.Count;

    /// <summary>A live view of the nodes that can accept new work, sorted by name.</summary>
    public IReadOnlyList<NodeInfo> Eligible => eligible;

    public void Await(IEnumerable<Incarnation> processes) =>
        awaited = [.. processes.Where(process => !entries.ContainsKey(process))];

    /// <summary>
    /// A superset of the jobs that this round placed on the process. Disarm orders count, because an attempt planned
    /// and revoked in one decision is never armed.
    /// </summary>
    public IEnumerable<JobId> OrderedInThisRound(Incarnation on)
    {
        foreach (var order in entries.GetValueOrDefault(on)?.Orders ?? [])
        {
            if (order is Order.Arm arm)
                yield return arm.Attempt.Id.Execution.Job;
            else if (order is Order.Disarm disarm)
                yield return disarm.Attempt.Execution.Job;
        }
    }

    /// <param name="predecessors">Earlier processes of the node, whose attempts it reports on.</param>
    public void MarkReady(NodeInfo node, IActorRef link, long session, ImmutableArray<Incarnation> predecessors)
    {
        Forget(node.Incarnation);
        awaited?.ExceptWith(predecessors.Add(node.Incarnation));
        var entry = entries[node.Incarnation] = new ExecutorEntry(node, link, session, predecessors);
        Add(byName, node.Name, entry);
        foreach (var predecessor in predecessors)
            Add(byPredecessor, predecessor, entry);
        RefreshEligibility(node.Name);
    }

    /// <param name="why">The node's new availability status.</param>
    public void MarkUnavailable(Incarnation on, NodeStanding why)
    {
        awaited?.Remove(on);
        if (!entries.TryGetValue(on, out var entry))
            return;
        entry.Eligible = false;
        entry.Standing = why;
        RefreshEligibility(entry.Node.Name);
    }

    /// <summary>The availability of the process's node, which may also have an earlier or later process. Null if the
    /// process is unknown.</summary>
    public RosterChange? StandingOf(Incarnation on, DateTimeOffset at)
    {
        if (!entries.TryGetValue(on, out var entry))
            return null;
        var able = eligible.Find(entry.Node.Name);
        var standing =
            able is not null ? NodeStanding.Able
            : entry.Eligible ? NodeStanding.Draining
            : entry.Standing;
        return new RosterChange(at, entry.Node.Name, standing, (able ?? entry.Node).Tags);
    }

    /// <summary>Updates the drained nodes, and returns the processes whose drain state changed.</summary>
    public IReadOnlyList<Incarnation> ApplyDrains(Drains drains)
    {
        var before = drained;
        drained = [.. drains.Nodes.Select(drain => drain.Node)];
        var changed = entries
            .Values.Select(s => s.Node)
            .Where(node => drained.Contains(node.Name) != before.Contains(node.Name))
            .ToList();
        foreach (var node in changed)
            RefreshEligibility(node.Name);
        return [.. changed.Select(node => node.Incarnation)];
    }

    /// <summary>The process's node. Null if it is drained or the process is unknown.</summary>
    public NodeInfo? FindUndrained(Incarnation on) =>
        entries.TryGetValue(on, out var entry) && !drained.Contains(entry.Node.Name) ? entry.Node : null;

    public bool Knows(Incarnation on) => entries.ContainsKey(on);

    /// <summary>Whether the process is reachable and not stopping. Its node may be drained.</summary>
    public bool IsEligible(Incarnation on) => entries.TryGetValue(on, out var entry) && entry.Eligible;

    public bool IsDrained(Incarnation on) =>
        entries.TryGetValue(on, out var entry) && drained.Contains(entry.Node.Name);

    /// <summary>Removes the process and returns its predecessors, which are left without a successor.</summary>
    public ImmutableArray<Incarnation> RemoveProcess(Incarnation on)
    {
        if (Forget(on) is not { } entry)
            return [];
        RefreshEligibility(entry.Node.Name);
        return entry.Predecessors;
    }

    /// <summary>Whether a later process of the same node is known and can report what this one started.</summary>
    public bool HasSuccessor(Incarnation on) => byPredecessor.ContainsKey(on);

    /// <summary>Whether the process can report what an earlier process of its node started.</summary>
    public bool IsSuccessorOf(Incarnation on, Incarnation earlier) =>
        entries.TryGetValue(on, out var entry) && entry.Predecessors.Contains(earlier);

    /// <summary>The process responsible for this one's attempts: its successor, or else itself.</summary>
    public Incarnation GetResponsibleProcess(Incarnation on)
    {
        // A dead process may still be known when its successor answers, and its ledger may even arrive last.
        return byPredecessor
            .GetValueOrDefault(on)
            ?.FindLast(entry => !HasSuccessor(entry.Node.Incarnation))
            ?.Node.Incarnation
            ?? on;
    }

    /// <summary>
    /// Buffers an order. It is dropped if the process is unknown, because its ledger will later show what is missing.
    /// </summary>
    public void QueueOrder(Incarnation to, Order order)
    {
        if (!entries.TryGetValue(to, out var entry))
            return;
        if (entry.Orders.Count == 0)
            withPendingOrders.Add(entry);
        entry.Orders.Add(order);
        if (order is Order.Arm && entry.Placed++ == entry.Counted)
            uncounted.Add(entry);
    }

    public void UpdateLoads(NodeLoads loads)
    {
        foreach (var reported in loads.Nodes)
        {
            if (
                reported is not { Armed: { } armed, Running: { } running }
                || !byName.TryGetValue(reported.Name, out var named)
            )
                continue;
            foreach (var entry in named)
            {
                // Attempts placed in the meantime are included in this report or the next.
                entry.Placed = 0;
                entry.Node = entry.Node with { Busy = armed + running, Capacity = reported.MaxRunning ?? 0 };
                uncounted.Add(entry);
            }
        }

        Recount();
    }

    /// <summary>Adds the attempts placed since the last report to the nodes' loads.</summary>
    public void Recount()
    {
        foreach (var entry in uncounted)
        {
            entry.Counted = entry.Placed;
            RefreshEligibility(entry.Node.Name);
        }

        uncounted.Clear();
    }

    public void SendOrders(IActorRef self)
    {
        foreach (var entry in withPendingOrders)
        {
            if (entry.Orders.Count == 0)
                continue;
            entry.Link.Tell(new SendOrders(entry.Session, [.. entry.Orders]), self);
            entry.Orders.Clear();
        }

        withPendingOrders.Clear();
    }

    // The process that reported last gets the node's work, unless it has a successor: a dead process's ledger may
    // arrive late.
    private void RefreshEligibility(string name)
    {
        var entry = byName.GetValueOrDefault(name)?.FindLast(s => s.Eligible && !HasSuccessor(s.Node.Incarnation));
        if (entry is null || drained.Contains(name))
            eligible.Remove(name);
        else
            eligible.Set(entry.Placed == 0 ? entry.Node : entry.Node with { Busy = entry.Node.Busy + entry.Placed });
    }

    private ExecutorEntry? Forget(Incarnation on)
    {
        if (!entries.Remove(on, out var entry))
            return null;
        entry.Orders.Clear();
        if (entry.Placed != entry.Counted)
            uncounted.Remove(entry);
        Remove(byName, entry.Node.Name, entry);
        foreach (var predecessor in entry.Predecessors)
            Remove(byPredecessor, predecessor, entry);
        return entry;
    }

    private static void Add<TKey>(Dictionary<TKey, List<ExecutorEntry>> index, TKey key, ExecutorEntry entry)
        where TKey : notnull
    {
        if (!index.TryAdd(key, [entry]))
            index[key].Add(entry);
    }

    private static void Remove<TKey>(Dictionary<TKey, List<ExecutorEntry>> index, TKey key, ExecutorEntry entry)
        where TKey : notnull
    {
        if (index[key].Remove(entry) && index[key].Count == 0)
            index.Remove(key);
    }

    private sealed class ExecutorEntry(
        NodeInfo node,
        IActorRef link,
        long session,
        ImmutableArray<Incarnation> predecessors
    )
    {
        public ImmutableArray<Incarnation> Predecessors { get; } = predecessors;
        public NodeInfo Node { get; set; } = node;

        /// <summary>Counts only the attempts that this partition has armed.</summary>
        public int Placed { get; set; }

        public int Counted { get; set; }

        public IActorRef Link { get; } = link;
        public long Session { get; } = session;
        public bool Eligible { get; set; } = true;

        /// <summary>Says why the executor is not eligible.</summary>
        public NodeStanding Standing { get; set; } = NodeStanding.Able;
        public List<Order> Orders { get; } = [];
    }
}

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>The executors known to a partition. It buffers the orders for each executor until the events that produced
/// them are durable.</summary>
internal sealed class KnownNodes
{
    private readonly Dictionary<Incarnation, ExecutorEntry> entriesByProcess = [];
    private readonly Dictionary<string, List<ExecutorEntry>> entriesByNodeName = [];
    private readonly Dictionary<Incarnation, List<ExecutorEntry>> entriesByPredecessor = [];
    private readonly List<ExecutorEntry> entriesWithPendingOrders = [];
    private readonly List<ExecutorEntry> entriesWithStaleLoad = [];
    private readonly NodeList eligibleNodes = new();
    private HashSet<string> drainedNodeNames = [];
    private HashSet<Incarnation>? processesWithoutLedger;

    /// <summary>Number of executors that have not sent this partition their ledger yet. Null until the set of executors
    /// is known.</summary>
    public int? MissingLedgerCount => processesWithoutLedger?.Count;

    /// <summary>A live view of the nodes that can accept new work, sorted by name.</summary>
    public IReadOnlyList<NodeInfo> EligibleNodes => eligibleNodes;

    /// <summary>The latest durable entry, which the executors witness with their orders.</summary>
    public StreamPosition? JournalPosition { get; set; }

    public void ExpectLedgersFrom(IEnumerable<Incarnation> processes) =>
        processesWithoutLedger = [.. processes.Where(process => !entriesByProcess.ContainsKey(process))];

    /// <summary>Returns at least the jobs that the current <see cref="PartitionRound"/> placed on the process. Disarm
    /// orders count, because an attempt that is planned and revoked in one decision gets no arm order.</summary>
    public IEnumerable<JobId> GetJobsWithPendingOrders(Incarnation on)
    {
        foreach (var order in entriesByProcess.GetValueOrDefault(on)?.PendingOrders ?? [])
        {
            if (order is Order.Arm arm)
                yield return arm.Attempt.Id.Execution.Job;
            else if (order is Order.Disarm disarm)
                yield return disarm.Attempt.Execution.Job;
        }
    }

    /// <summary>The <see cref="NodeInfo.AvailableSince"/> of a process that has sent its ledger. A repeated handshake
    /// is no arrival, unless the process was unreachable before it. Nor is a prompt reconnection after a failover.</summary>
    public DateTimeOffset? GetArrivalTime(NodeReady ready, DateTimeOffset now, DateTimeOffset activeSince)
    {
        var connectedAt = ready.FirstHandshakeAt ?? now;
        var hasStayedAway = connectedAt - activeSince > PlanningContext.ReconnectionPeriod;
        return entriesByProcess.GetValueOrDefault(ready.Node.Incarnation) switch
        {
            null => ready.PreviousTerm == 0 || hasStayedAway ? connectedAt : null,
            { Availability: NodeStanding.Unreachable } => now,
            var known => known.Node.AvailableSince,
        };
    }

    /// <param name="predecessors">Earlier processes of the node, whose attempts it reports on.</param>
    public void MarkReady(NodeInfo node, IActorRef link, long session, ImmutableArray<Incarnation> predecessors)
    {
        RemoveEntry(node.Incarnation);
        processesWithoutLedger?.ExceptWith(predecessors.Add(node.Incarnation));
        var entry = entriesByProcess[node.Incarnation] = new ExecutorEntry(node, link, session, predecessors);
        AddToIndex(entriesByNodeName, node.Name, entry);
        foreach (var predecessor in predecessors)
            AddToIndex(entriesByPredecessor, predecessor, entry);
        RefreshEligibility(node.Name);
    }

    /// <param name="why">The node's new availability status.</param>
    public void MarkUnavailable(Incarnation on, NodeStanding why)
    {
        processesWithoutLedger?.Remove(on);
        if (!entriesByProcess.TryGetValue(on, out var entry))
            return;
        entry.IsEligible = false;
        entry.Availability = why;
        RefreshEligibility(entry.Node.Name);
    }

    /// <summary>The availability of the process's node, which may also have an earlier or later process. Null if the
    /// process is unknown.</summary>
    public RosterChange? GetNodeAvailability(Incarnation on, DateTimeOffset at)
    {
        if (!entriesByProcess.TryGetValue(on, out var entry))
            return null;
        var able = eligibleNodes.Find(entry.Node.Name);
        var standing =
            able is not null ? NodeStanding.Able
            : entry.IsEligible ? NodeStanding.Draining
            : entry.Availability;
        return new RosterChange(at, entry.Node.Name, standing, (able ?? entry.Node).Tags);
    }

    /// <summary>Updates the drained nodes, and returns the processes whose drain state changed.</summary>
    public IReadOnlyList<Incarnation> ApplyDrains(Drains drains, DateTimeOffset now)
    {
        var before = drainedNodeNames;
        drainedNodeNames = [.. drains.Nodes.Select(drain => drain.Node)];
        var changed = entriesByProcess
            .Values.Select(s => s.Node)
            .Where(node => drainedNodeNames.Contains(node.Name) != before.Contains(node.Name))
            .ToList();
        foreach (var node in changed)
        {
            if (before.Contains(node.Name))
                entriesByProcess[node.Incarnation].Node = node with { AvailableSince = now };
            RefreshEligibility(node.Name);
        }

        return [.. changed.Select(node => node.Incarnation)];
    }

    /// <summary>The process's node. Null if it is drained or the process is unknown.</summary>
    public NodeInfo? FindNodeIfNotDrained(Incarnation on) =>
        entriesByProcess.TryGetValue(on, out var entry) && !drainedNodeNames.Contains(entry.Node.Name)
            ? entry.Node
            : null;

    public bool ContainsProcess(Incarnation on) => entriesByProcess.ContainsKey(on);

    /// <summary>Whether the process is reachable and not stopping. Its node may be drained.</summary>
    public bool IsEligible(Incarnation on) => entriesByProcess.TryGetValue(on, out var entry) && entry.IsEligible;

    public bool IsDrained(Incarnation on) =>
        entriesByProcess.TryGetValue(on, out var entry) && drainedNodeNames.Contains(entry.Node.Name);

    /// <summary>Removes the process and returns its predecessors, which are left without a successor.</summary>
    public ImmutableArray<Incarnation> RemoveProcess(Incarnation on)
    {
        if (RemoveEntry(on) is not { } entry)
            return [];
        RefreshEligibility(entry.Node.Name);
        return entry.Predecessors;
    }

    /// <summary>Whether a later process of the same node is known and can report what this one started.</summary>
    public bool HasSuccessor(Incarnation on) => entriesByPredecessor.ContainsKey(on);

    /// <summary>Whether the process can report what an earlier process of its node started.</summary>
    public bool IsSuccessorOf(Incarnation on, Incarnation earlier) =>
        entriesByProcess.TryGetValue(on, out var entry) && entry.Predecessors.Contains(earlier);

    /// <summary>Returns the process that is responsible for the given process's attempts: its successor if it has one,
    /// or else the given process itself.</summary>
    public Incarnation GetSuccessorOrSelf(Incarnation on)
    {
        // Choose the successor that has no successor itself. A dead process may still be known here, and its ledger may
        // even have arrived last.
        var successor = entriesByPredecessor.GetValueOrDefault(on)?.FindLast(e => !HasSuccessor(e.Node.Incarnation));
        return successor?.Node.Incarnation ?? on;
    }

    /// <summary>Buffers an order. It is dropped if the process is unknown, because its ledger will later show what is
    /// missing.</summary>
    public void QueueOrder(Incarnation to, Order order)
    {
        if (!entriesByProcess.TryGetValue(to, out var entry))
            return;
        if (entry.PendingOrders.Count == 0)
            entriesWithPendingOrders.Add(entry);
        entry.PendingOrders.Add(order);
        if (order is Order.Arm && entry.PlacementsSinceLoadReport++ == entry.PlacementsIncludedInLoad)
            entriesWithStaleLoad.Add(entry);
    }

    public void UpdateLoads(NodeLoads loads)
    {
        foreach (var reported in loads.Nodes)
        {
            if (reported is not { Armed: { } armed, Running: { } running })
                continue;
            if (!entriesByNodeName.TryGetValue(reported.Name, out var named))
                continue;
            foreach (var entry in named)
            {
                // Reset the local count: the attempts placed since the previous load report are included in this report
                // or the next.
                entry.PlacementsSinceLoadReport = 0;
                entry.Node = entry.Node with
                {
                    AssignedAttemptCount = armed + running,
                    Capacity = reported.MaxRunning ?? 0,
                };
                entriesWithStaleLoad.Add(entry);
            }
        }

        AddPlacementsToLoads();
    }

    /// <summary>Adds the attempts placed since the last report to the nodes' loads.</summary>
    public void AddPlacementsToLoads()
    {
        foreach (var entry in entriesWithStaleLoad)
        {
            entry.PlacementsIncludedInLoad = entry.PlacementsSinceLoadReport;
            RefreshEligibility(entry.Node.Name);
        }

        entriesWithStaleLoad.Clear();
    }

    public void SendOrders(IActorRef self)
    {
        foreach (var entry in entriesWithPendingOrders)
        {
            if (entry.PendingOrders.Count == 0)
                continue;
            entry.Link.Tell(new SendOrders(entry.SessionNumber, [.. entry.PendingOrders], JournalPosition), self);
            entry.PendingOrders.Clear();
        }

        entriesWithPendingOrders.Clear();
    }

    // The process that reported last gets the node's work, unless it has a successor: a dead process's ledger may
    // arrive late.
    private void RefreshEligibility(string name)
    {
        var named = entriesByNodeName.GetValueOrDefault(name);
        var entry = named?.FindLast(s => s.IsEligible && !HasSuccessor(s.Node.Incarnation));
        if (entry is null || drainedNodeNames.Contains(name))
        {
            eligibleNodes.Remove(name);
            return;
        }

        var node = entry.Node;
        if (entry.PlacementsSinceLoadReport != 0)
            node = node with { AssignedAttemptCount = node.AssignedAttemptCount + entry.PlacementsSinceLoadReport };
        eligibleNodes.AddOrReplace(node);
    }

    private ExecutorEntry? RemoveEntry(Incarnation on)
    {
        if (!entriesByProcess.Remove(on, out var entry))
            return null;
        entry.PendingOrders.Clear();
        if (entry.PlacementsSinceLoadReport != entry.PlacementsIncludedInLoad)
            entriesWithStaleLoad.Remove(entry);
        RemoveFromIndex(entriesByNodeName, entry.Node.Name, entry);
        foreach (var predecessor in entry.Predecessors)
            RemoveFromIndex(entriesByPredecessor, predecessor, entry);
        return entry;
    }

    private static void AddToIndex<TKey>(Dictionary<TKey, List<ExecutorEntry>> index, TKey key, ExecutorEntry entry)
        where TKey : notnull
    {
        if (!index.TryAdd(key, [entry]))
            index[key].Add(entry);
    }

    private static void RemoveFromIndex<TKey>(
        Dictionary<TKey, List<ExecutorEntry>> index,
        TKey key,
        ExecutorEntry entry
    )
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
        public int PlacementsSinceLoadReport { get; set; }

        public int PlacementsIncludedInLoad { get; set; }

        public IActorRef Link { get; } = link;
        public long SessionNumber { get; } = session;
        public bool IsEligible { get; set; } = true;

        /// <summary>The executor's availability status, which gives the reason if it is not eligible for new
        /// work.</summary>
        public NodeStanding Availability { get; set; } = NodeStanding.Able;
        public List<Order> PendingOrders { get; } = [];
    }
}

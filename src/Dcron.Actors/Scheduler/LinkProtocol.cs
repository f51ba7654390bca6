namespace Dcron.Actors.Scheduler;

// Messages between the scheduler, its partitions and its links. They never leave the node, so they have no serializer.

/// <summary>Scheduler to link: whether the member is reachable according to gossip.</summary>
internal sealed record LinkReachable(bool IsReachable);

/// <summary>Scheduler to link: its linked executor was removed.</summary>
/// <param name="NodeGoneMessage">The message to forward to the partitions. Null if the executor may still hold a lease.</param>
internal sealed record LinkEnded(NodeGone? NodeGoneMessage);

/// <summary>Partition to link: orders for its executor. They are dropped if the link is down or if they predate this
/// session's ledger. Each ledger therefore reflects all orders sent before it, and reconciliation covers the
/// rest.</summary>
internal sealed record SendOrders(long Session, ImmutableArray<Order> Orders, StreamPosition? Position = null);

/// <summary>Partition to scheduler, after a store rollback: the jobs that may have run.</summary>
internal sealed record RollbackAffects(ImmutableArray<string> Jobs, string Stream, DateTimeOffset LastEventAt);

/// <summary>Link to partitions: the executor has sent its ledger and can accept work. Each partition gets the entries
/// of its own jobs.</summary>
/// <param name="Predecessors">Earlier processes of the node. An attempt planned on one of them never started unless it
/// is among the entries.</param>
internal sealed record NodeReady(
    NodeInfo Node,
    IActorRef Link,
    ImmutableArray<LedgerEntry> LedgerEntries,
    long PreviousTerm,
    long Session,
    ImmutableArray<Incarnation> Predecessors
)
{
    /// <inheritdoc cref="LedgerReport.ReturnGrace"/>
    public TimeSpan ReturnGrace { get; init; }

    /// <inheritdoc cref="LedgerReport.WatchesCrontabs"/>
    public bool WatchesCrontabs { get; init; }

    /// <summary>Null in the first handshake. A restarted partition must not take a later one for an arrival.</summary>
    public DateTimeOffset? FirstHandshakeAt { get; init; }
}

/// <summary>To partitions: plan nothing more on this process. Armed attempts stay armed.</summary>
/// <param name="IsRemoved">True if it is no longer a member, false if it is only unreachable.</param>
internal sealed record NodeUnavailable(Incarnation Process, bool IsRemoved = false);

/// <summary>To partitions: the node is about to leave, so its armed attempts move to other nodes.</summary>
internal sealed record NodeLeaving(Incarnation Process);

/// <summary>To partitions: the node is gone and its last lease expired, so its armed attempts cannot start.</summary>
/// <param name="StoppedNoLaterThan">The node started nothing after this time, by its own clock. If null, it may have started
/// attempts until now.</param>
internal sealed record NodeGone(Incarnation Process, DateTimeOffset? StoppedNoLaterThan = null)
{
    /// <summary>Creates the message for a departed node that may still start its armed attempts when they are due. Only
    /// that node can report what it ran.</summary>
    public static NodeGone CreateUnfenced(Incarnation on) => new(on, DateTimeOffset.MaxValue);
}

/// <summary>To partitions: the executors that are in the cluster. If an open attempt is assigned to any other executor,
/// that executor is gone.</summary>
internal sealed record NodesKnown(ImmutableHashSet<Incarnation> Members)
{
    /// <summary>Determines whose attempts may be reassigned to another node. If null, all may.</summary>
    public MemberList? MembershipTable { get; init; }
}

/// <summary>To a partition that has started: the cluster's executors, whose ledgers have been requested.</summary>
internal sealed record NodesAwaited(ImmutableHashSet<Incarnation> Processes);

/// <summary>Link to partition: an executor's reports about the partition's jobs.</summary>
internal sealed record NodeReports(Incarnation Process, ImmutableArray<Report> Reports);

/// <summary>Scheduler to partitions, once per cluster start: <c>@reboot</c> jobs are due.</summary>
internal sealed record ClusterStarted;

/// <summary>Partition to scheduler: it has recovered, fenced its journal, and needs the executors' state.</summary>
internal sealed record PartitionUp(int Index)
{
    /// <summary>True if the partition has not restarted in this term, and so has missed no message.</summary>
    public bool IsFirstStart { get; init; }

    public ImmutableDictionary<JobId, ImmutableArray<JobId>> ParentsByJob { get; init; } =
        ImmutableDictionary<JobId, ImmutableArray<JobId>>.Empty;
}

/// <summary>Partition to scheduler: it has stopped, possibly after a failed write. It recovers as soon as the journal
/// is available.</summary>
internal sealed record PartitionDown(int Index);

/// <summary>A client's command, routed from the scheduler to a partition.</summary>
/// <param name="ReservationNumber">The number for the <see cref="ParentsSaved"/> that must follow, or 0 if none is
/// required.</param>
internal sealed record RoutedCommand(JobCommand Command, IActorRef ReplyTo, long ReservationNumber = 0);

/// <summary>Pause actor to partitions: the current rules. Answered by <see cref="PausesApplied"/> once they apply to
/// every job and no revocation is pending.</summary>
internal sealed record ApplyPauses(PauseRules Rules, IActorRef ReplyTo);

/// <summary>Partition to the pause actor.</summary>
/// <param name="UnresponsiveNodes">Nodes that did not confirm the revocations in time.</param>
internal sealed record PausesApplied(int PartitionIndex, long RulesVersion, IReadOnlyList<string> UnresponsiveNodes);

/// <summary>Partition to scheduler: it has jobs that are placed by load, and needs <see cref="NodeLoads"/>.</summary>
internal sealed record LoadsWanted;

/// <summary>Scheduler to partitions: the load of each node. Sent every two seconds once requested.</summary>
internal sealed record NodeLoads(ImmutableArray<NodeView> Nodes);

/// <summary>Partition to scheduler: slot usage of changed jobs. Sent only if there are concurrency limits.</summary>
/// <param name="StartSequenceNr">For a full report, the journal sequence number at which the partition started. Null for an
/// incremental one.</param>
/// <param name="LastAppliedGrantNumber">The last grant that the partition has applied.</param>
internal sealed record SlotsReported(
    int PartitionIndex,
    long? StartSequenceNr,
    long LastAppliedGrantNumber,
    ImmutableArray<JobSlots> JobSlotUsage
)
{
    /// <summary>The limits that the partition used to count slots, compared by reference.</summary>
    public SlotLimits? Limits { get; init; }
}

/// <summary>After a reload, to the scheduler and on to its partitions. Each of them answers with
/// <see cref="SlotsReported"/> for all of its jobs.</summary>
internal sealed record LimitsChanged(SlotLimits Limits);

/// <summary>Scheduler to partition: these requests for slots have been granted. Answered by
/// <see cref="SlotsReported"/>.</summary>
/// <param name="StartSequenceNr">As the partition last reported it. If it has restarted since, the slots may have gone to other
/// attempts.</param>
internal sealed record SlotsGranted(
    long StartSequenceNr,
    long LastGrantNumber,
    ImmutableArray<SlotQueue.QueueEntry> Entries
);

/// <summary>Partition to scheduler, with each heartbeat: its journal statistics.</summary>
internal sealed record JournalReported(int PartitionIndex, JournalView Statistics);

internal sealed record RoutedRedaction(JobId Job, IActorRef ReplyTo) : INoSerializationVerificationNeeded;

using Dcron.Core.Executions;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Stores;

namespace Dcron.Core.Executor;

/// <summary>The protocol between the scheduler and an executor. Every message carries the scheduler's term or the
/// executor's incarnation, so that stale messages are rejected.</summary>
public abstract record ExecutorMessage;

/// <summary>
/// Scheduler to executor: starts a new term or link, and resets the order numbers. Repeated until a
/// <see cref="LedgerReport"/> arrives.
/// </summary>
/// <param name="Session">Echoed in the reply. A restarted link uses a new value, so that a stale ledger is not mistaken
/// for the current one.</param>
public sealed record Hello(long Term, Incarnation To, long Session = 0) : ExecutorMessage
{
    /// <summary>The scheduler honours <see cref="LedgerReport.ReturnGrace"/>. False from releases up to
    /// 0.2.0.</summary>
    public bool AwaitsReturn { get; init; }
}

/// <summary>Executor to scheduler: everything the executor holds.</summary>
/// <param name="PreviousTerm">The highest term that this process saw before this one, or 0 if there is none.</param>
/// <param name="Session">The session of the <see cref="Hello"/> that this answers.</param>
/// <param name="Part">The zero-based part number. A long ledger is split across several messages.</param>
/// <param name="More">Another part follows.</param>
public sealed record LedgerReport(
    long Term,
    Incarnation From,
    long PreviousTerm,
    ImmutableArray<LedgerEntry> Entries,
    long Session = 0,
    int Part = 0,
    bool More = false
) : ExecutorMessage
{
    /// <summary>Earlier processes of the node. An attempt sent to them that is missing from the entries either never
    /// started or was acknowledged.</summary>
    public ImmutableArray<Incarnation> Predecessors { get; init; } = [];

    /// <summary>Null unless a reload has changed the node's tags.</summary>
    public NodeProfile? Profile { get; init; }

    /// <summary>How long attempts stay open after this process exits, so that its successor can adopt them. Zero if
    /// adoption is disabled.</summary>
    public TimeSpan ReturnGrace { get; init; }

    /// <summary>If false, the node has no crontab lines and sends no <see cref="CrontabReport"/>.</summary>
    public bool WatchesCrontabs { get; init; }

    /// <summary>Null if the node has not used a store yet.</summary>
    public StoreWitness? Witness { get; init; }
}

/// <summary>Scheduler to executor: a batch of orders, numbered from 1 per link. Batches are resent until acknowledged,
/// and executed once and in order.</summary>
public sealed record OrderBatch(long Term, Incarnation Recipient, long SequenceNumber, ImmutableArray<Order> Orders)
    : ExecutorMessage
{
    /// <summary>The journal entries that these orders follow from.</summary>
    public StoreWitness? Witness { get; init; }
}

/// <summary>Executor to scheduler: acknowledges all batches up to this number.</summary>
public sealed record OrdersTaken(long Term, Incarnation From, long Number) : ExecutorMessage
{
    /// <summary>The node's tags have changed since its ledger. Sent each second until a new <see cref="Hello"/>
    /// arrives. Earlier releases ignore it.</summary>
    public bool WantsHello { get; init; }
}

/// <summary>Executor to scheduler: attempt state changes. Results are resent until acknowledged.</summary>
public sealed record ReportBatch(long Term, Incarnation Sender, ImmutableArray<Report> Reports) : ExecutorMessage;

/// <summary>Executor to every scheduler node, each second: requests a renewal of the execution lease.</summary>
/// <param name="Stamp">The executor's boot clock in milliseconds. It is echoed in <see cref="Pulse"/>, so that a stale
/// reply does not extend the lease.</param>
public sealed record PulseRequest(
    string Node,
    Incarnation From,
    long Stamp,
    DateTimeOffset Clock,
    int Armed,
    int Running,
    int Queued
) : ExecutorMessage
{
    /// <summary>The executor's slot limit, excluding <see cref="MaxRequests"/>. Zero if not reported.</summary>
    public int Capacity { get; init; }

    /// <inheritdoc cref="Dcron.Core.Nodes.NodeView.MaxRequests"/>
    public int MaxRequests { get; init; }

    /// <inheritdoc cref="Dcron.Core.Nodes.NodeView.RunningRequests"/>
    public int RunningRequests { get; init; }

    /// <inheritdoc cref="Dcron.Core.Nodes.NodeView.InheritsAllVariables"/>
    public bool InheritsAllVariables { get; init; }

    /// <inheritdoc cref="Dcron.Core.Nodes.NodeView.CouldAdopt"/>
    public bool CouldAdopt { get; init; }

    /// <inheritdoc cref="Dcron.Core.Nodes.NodeView.Adoptable"/>
    public int Adoptable { get; init; }

    /// <summary>Why commands cannot start, cannot be adopted or were recently lost, with the remedy. Null if the shim
    /// works or is not used.</summary>
    public string? ShimProblem { get; init; }

    /// <summary>A problem with the node's watched crontabs, or null if there is none.</summary>
    public string? CrontabProblem { get; init; }

    /// <summary>The node's current profile. Only a linked executor sends it, after a configuration reload that changed
    /// its tags or failed.</summary>
    public NodeProfile? Profile { get; init; }

    /// <summary>The shortest round-trip time of the last few lease renewals, or null if unknown.</summary>
    public TimeSpan? RoundTrip { get; init; }
}

/// <summary>Scheduler node to executor: confirms its membership and renews its execution lease, counted from the
/// request's timestamp.</summary>
/// <param name="Term">The highest term the sender knows.</param>
public sealed record Pulse(long Term, Incarnation Recipient, long RequestBootClockMs) : ExecutorMessage
{
    /// <summary>The executor's status according to the membership table, if the cluster has one.</summary>
    public MembershipVerdict MembershipStatus { get; init; }
}

/// <summary>Executor to scheduler, each second during shutdown: send no more work, and move the armed attempts
/// elsewhere.</summary>
public sealed record DrainNotice(long Term, Incarnation From) : ExecutorMessage
{
    /// <summary>The time, by the node's clock, after which it started nothing. Set only in a member's last notice,
    /// which goes to every scheduler node. Earlier releases ignore it.</summary>
    public DateTimeOffset? StoppedBy { get; init; }
}

/// <summary>An instruction from the scheduler to an executor.</summary>
public abstract record Order
{
    public sealed record Arm(ArmedAttempt Attempt) : Order;

    /// <summary>
    /// Revokes an armed attempt. Answered by <see cref="Report.Disarmed"/> or <see cref="Report.DisarmRefused"/>.
    /// </summary>
    /// <param name="RevocationId">Echoed in the reply, to distinguish revocations when an attempt is armed and revoked
    /// more than once.</param>
    public sealed record Disarm(AttemptId Attempt, long RevocationId = 0) : Order;

    /// <summary>Stops a running attempt with the outcome Cancelled.</summary>
    public sealed record Kill(AttemptId Attempt, string Reason) : Order;

    /// <summary>Stops an adopted attempt that the scheduler has closed or that this process may not own. Its outcome is
    /// Lost.</summary>
    public sealed record CutOff(AttemptId Attempt) : Order;

    /// <summary>Requests a <see cref="CrontabReport"/>, because the scheduler has new <see cref="CrontabOrders"/> to
    /// send in reply.</summary>
    public sealed record SyncCrontabs : Order;

    /// <summary>Confirms that the scheduler has persisted the result.</summary>
    public sealed record Acknowledge(AttemptId Attempt) : Order;
}

/// <summary>A state change of an attempt, sent from an executor to the scheduler.</summary>
public abstract record Report(AttemptId Attempt)
{
    public sealed record Started(AttemptId Attempt, DateTimeOffset At) : Report(Attempt);

    public sealed record Finished(AttemptId Attempt, AttemptResult Result) : Report(Attempt);

    /// <summary>The attempt has not started and never will.</summary>
    public sealed record Disarmed(AttemptId Attempt, long RevocationId = 0) : Report(Attempt);

    /// <summary>The revocation came too late: the attempt is running or has ended.</summary>
    public sealed record DisarmRefused(AttemptId Attempt) : Report(Attempt);
}

/// <summary>Executor to a history actor. Resent, possibly to another node, until <see cref="AttemptsRecorded"/>
/// arrives.</summary>
public sealed record RecordAttempts(Incarnation Sender, long BatchNumber, ImmutableArray<AttemptRecord> Records)
    : ExecutorMessage;

/// <summary>History actor to executor: the batch with this number is durable.</summary>
public sealed record AttemptsRecorded(Incarnation To, long Number) : ExecutorMessage;

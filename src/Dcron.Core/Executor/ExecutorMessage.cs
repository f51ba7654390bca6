using System.Collections.Immutable;
using Dcron.Core.Executions;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Core.Executor;

/// <summary>
/// The protocol between the scheduler and an executor. Every message names the term of its scheduler or the incarnation of its
/// executor, so that the old ones of either are refused.
/// </summary>
public abstract record ExecutorMessage;

/// <summary>Scheduler to executor, until answered by <see cref="LedgerReport"/>: a new term has begun, or a new link. Restarts the order numbers.</summary>
/// <param name="Session">Comes back in the answer; a link that starts over takes a new one, so that an older ledger is not taken for the present one.</param>
public sealed record Hello(long Term, Incarnation To, long Session = 0) : ExecutorMessage
{
    /// <summary>The scheduler honours <see cref="LedgerReport.ReturnGrace"/>. False from releases up to 0.2.0.</summary>
    public bool AwaitsReturn { get; init; }
}

/// <summary>Executor to scheduler: everything the executor holds.</summary>
/// <param name="PreviousTerm">The highest term this process had heard of before; 0: none, it is new.</param>
/// <param name="Session">Of the hello that is answered.</param>
/// <param name="Part">A long ledger comes in several messages, counted from zero.</param>
/// <param name="More">Another part follows.</param>
public sealed record LedgerReport(long Term, Incarnation From, long PreviousTerm, ImmutableArray<LedgerEntry> Entries, long Session = 0, int Part = 0, bool More = false) : ExecutorMessage
{
    /// <summary>Earlier processes of the node: what they had been handed and is not among the entries they never started, or it has been acknowledged.</summary>
    public ImmutableArray<Incarnation> Predecessors { get; init; } = [];

    /// <summary>Null: no reload has changed the node's tags.</summary>
    public NodeProfile? Profile { get; init; }

    /// <summary>How long its attempts stay open after this process is gone, so that a successor can adopt them. Zero: the node does not adopt.</summary>
    public TimeSpan ReturnGrace { get; init; }

    /// <summary>False: the node has no crontab lines, and sends no <see cref="CrontabReport"/>.</summary>
    public bool WatchesCrontabs { get; init; }
}

/// <summary>Scheduler to executor: orders, numbered from 1 per link; carried out once and in order, repeated until acknowledged.</summary>
public sealed record OrderBatch(long Term, Incarnation To, long Number, ImmutableArray<Order> Orders) : ExecutorMessage;

/// <summary>Executor to scheduler: every batch up to this number has been taken.</summary>
public sealed record OrdersTaken(long Term, Incarnation From, long Number) : ExecutorMessage
{
    /// <summary>The node's tags have changed since its ledger. Sent each second until a new <see cref="Hello"/> arrives. Earlier releases ignore it.</summary>
    public bool WantsHello { get; init; }
}

/// <summary>Executor to scheduler: what happened. Finished attempts are repeated until acknowledged.</summary>
public sealed record ReportBatch(long Term, Incarnation From, ImmutableArray<Report> Reports) : ExecutorMessage;

/// <summary>Executor to every scheduler-role node, each second: may I go on starting armed work?</summary>
/// <param name="Stamp">The executor's own boot clock, in milliseconds; comes back in <see cref="Pulse"/>, so an old answer grants nothing.</param>
public sealed record PulseRequest(string Node, Incarnation From, long Stamp, DateTimeOffset Clock, int Armed, int Running, int Queued) : ExecutorMessage
{
    /// <summary>How many attempts may run there at once, not counting <see cref="MaxRequests"/>; 0: not said.</summary>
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

    /// <summary>Why its commands cannot start, cannot be adopted or were recently lost, with the remedy; null: its shim works, or it has none.</summary>
    public string? ShimProblem { get; init; }

    /// <summary>What is wrong with its watched crontabs; null: nothing.</summary>
    public string? CrontabProblem { get; init; }

    /// <summary>Only from a linked executor, after a reload that changed its tags or failed.</summary>
    public NodeProfile? Profile { get; init; }

    /// <summary>How long the quickest of the last few pulses between the two took there and back; null: not known.</summary>
    public TimeSpan? RoundTrip { get; init; }
}

/// <summary>Scheduler-role node to executor: you are a member as far as I know. Leave to start armed work lasts one warrant from the stamp.</summary>
/// <param name="Term">The highest term the sender knows.</param>
public sealed record Pulse(long Term, Incarnation To, long Stamp) : ExecutorMessage
{
    /// <summary>What the list of scheduler nodes says of it, where there is one.</summary>
    public MembershipVerdict Word { get; init; }
}

/// <summary>Executor to scheduler, each second while it lasts: the node is about to stop; give it nothing more and move what is armed.</summary>
public sealed record DrainNotice(long Term, Incarnation From) : ExecutorMessage
{
    /// <summary>Only in a member's last notice, to every scheduler node: by its own clock it started nothing after. Earlier releases ignore it.</summary>
    public DateTimeOffset? StoppedBy { get; init; }
}

/// <summary>One thing the scheduler tells an executor to do.</summary>
public abstract record Order
{
    public sealed record Arm(ArmedAttempt Attempt) : Order;

    /// <summary>Do not start it. Answered by <see cref="Report.Disarmed"/> or <see cref="Report.DisarmRefused"/>.</summary>
    /// <param name="Revocation">Comes back in the answer: the same attempt may be armed and revoked again, and an answer to the first revocation says nothing of the second.</param>
    public sealed record Disarm(AttemptId Attempt, long Revocation = 0) : Order;

    /// <summary>Stop it if it runs; its outcome is then Cancelled.</summary>
    public sealed record Kill(AttemptId Attempt, string Reason) : Order;

    /// <summary>Stop an adopted attempt that the scheduler has closed or that this process may not answer for. Its outcome is then Lost.</summary>
    public sealed record CutOff(AttemptId Attempt) : Order;

    /// <summary>Send a <see cref="CrontabReport"/>, because the answer has changed.</summary>
    public sealed record SyncCrontabs : Order;

    /// <summary>The result is durable with the scheduler.</summary>
    public sealed record Acknowledge(AttemptId Attempt) : Order;
}

/// <summary>One thing an executor tells the scheduler.</summary>
public abstract record Report(AttemptId Attempt)
{
    public sealed record Started(AttemptId Attempt, DateTimeOffset At) : Report(Attempt);

    public sealed record Finished(AttemptId Attempt, AttemptResult Result) : Report(Attempt);

    /// <summary>It has not started and never will.</summary>
    public sealed record Disarmed(AttemptId Attempt, long Revocation = 0) : Report(Attempt);

    /// <summary>Too late: it runs or has ended.</summary>
    public sealed record DisarmRefused(AttemptId Attempt) : Report(Attempt);
}

/// <summary>Executor to a history actor; answered by <see cref="AttemptsRecorded"/>, else sent again, perhaps to another.</summary>
public sealed record RecordAttempts(Incarnation From, long Number, ImmutableArray<AttemptRecord> Records) : ExecutorMessage;

/// <summary>History actor to executor: that batch is durable.</summary>
public sealed record AttemptsRecorded(Incarnation To, long Number) : ExecutorMessage;

using Dcron.Core.Executions;
using Dcron.Core.Nodes;

namespace Dcron.Core.History;

/// <summary>The outcome of one due time.</summary>
/// <param name="Node">The node, or a comma-separated list if no single node decided the outcome. Null if there is
/// none.</param>
public sealed record AccountingEntry(
    DateTimeOffset Due,
    DueTimeOutcome Outcome,
    string Reason,
    string? Node,
    ExecutionId? Execution
)
{
    /// <summary>For a dependent job, the execution suffix of the manual run or backfill that started the workflow. It
    /// distinguishes entries with the same due time. Empty for scheduled workflows and all other jobs.</summary>
    public string Suffix { get; init; } = "";

    /// <summary>When the first attempt started, by its node's clock. Null if none has started or the time is
    /// unknown.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the scheduler planned or skipped the due time. Null if it has not yet or the time is
    /// unknown.</summary>
    public DateTimeOffset? DecidedAt { get; init; }

    /// <summary>The eligible nodes at the time of the decision, or now if it is still pending. Null if
    /// unknown.</summary>
    public Candidates? Candidates { get; init; }

    /// <summary>The expected start time of the first started attempt. Null if none has started or the time is
    /// unknown.</summary>
    public DateTimeOffset? ToStartAt { get; init; }

    /// <summary>Null unless the execution has several nodes, and has finished on some.</summary>
    public ExecutionSummary? Summary { get; init; }

    public TimeSpan? Lateness => Dcron.Core.History.Lateness.Compute(Due, ToStartAt, StartedAt);

    /// <summary>Whether an operator marked the due time as succeeded.</summary>
    public bool IsMarkedSucceeded() =>
        Outcome == DueTimeOutcome.Skipped && StoredReason.IsMarkedSucceeded(Primitives.Outcome.Skipped, Reason);
}

using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.History;

/// <summary>What became of one due time.</summary>
/// <param name="Outcome">
/// A word for people and programs: an outcome, <c>Open</c> (armed or running), <c>Pending</c> (not yet planned), <c>Trimmed</c> (its record was
/// deleted, as the history policy says) or <c>Unknown</c> (nothing is recorded: a fault worth reporting).
/// </param>
/// <param name="Node">Several, joined by commas, where an execution ran on several and none of them decided its outcome alone; null: none.</param>
public sealed record AccountingEntry(DateTimeOffset Due, string Outcome, string Reason, string? Node, ExecutionId? Execution)
{
    /// <summary>
    /// Of a job that runs after others: the suffix that its execution has, or would have had, which is that of the run by hand or backfill that
    /// began the chain. Tells it from the others of the same second; empty where a schedule began it, and for all other jobs.
    /// </summary>
    public string Suffix { get; init; } = "";

    /// <summary>When the first of its attempts started, by the clock of its node; null: none has, or that is not known.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the scheduler decided; null: it has not yet, or that is not known.</summary>
    public DateTimeOffset? DecidedAt { get; init; }

    /// <summary>The nodes that could have run it when that was decided, or can now where it is not; null: not known.</summary>
    public Candidates? Candidates { get; init; }

    /// <summary>When that attempt was to start; null: none has, or that is not known.</summary>
    public DateTimeOffset? ToStartAt { get; init; }

    public TimeSpan? Lateness => Dcron.Core.History.Lateness.Of(Due, ToStartAt, StartedAt);

    /// <summary>Whether somebody marked the due time as succeeded.</summary>
    public bool IsMark() => Outcome == nameof(Primitives.Outcome.Skipped) && StoredReason.IsMark(Primitives.Outcome.Skipped, Reason);
}

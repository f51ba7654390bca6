namespace Dcron.Core.Executions;

/// <summary>An execution as stored in the history.</summary>
/// <param name="Attempts">Sorted by node, then by number.</param>
public sealed record RecordedExecution(ExecutionId Id, ImmutableArray<AttemptRecord> Attempts);

/// <summary>A job's history for a range of due times.</summary>
/// <param name="Executions">Oldest first.</param>
/// <param name="Skips">Every skip that touches the range, oldest first.</param>
/// <param name="TrimmedThrough">History retention has deleted the records up to this due time. Null if none were
/// deleted.</param>
public sealed record RecordedRange(
    ImmutableArray<RecordedExecution> Executions,
    ImmutableArray<SkipRecord> Skips,
    DateTimeOffset? TrimmedThrough = null
);

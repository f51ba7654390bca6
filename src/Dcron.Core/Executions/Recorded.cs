namespace Dcron.Core.Executions;

/// <summary>An execution as stored in the history.</summary>
/// <param name="Attempts">Sorted by node, then by number, unless the execution is condensed.</param>
public sealed record RecordedExecution(ExecutionId Id, ImmutableArray<AttemptRecord> Attempts)
{
    /// <summary>Set if attempts or output were left out, so that it can no longer be computed.</summary>
    public ExecutionSummary? Summary { get; init; }

    /// <summary>Whether <see cref="Attempts"/> are only samples, of which the first decides the outcome. See
    /// <see cref="ExecutionSummaries.Condense"/>.</summary>
    public bool IsCondensed => Summary?.AttemptCount > Attempts.Length;

    /// <summary>Whether these attempts are all recorded. A condensed execution can only compare their number.</summary>
    public bool HasAttempts(IEnumerable<AttemptId> attempts) =>
        IsCondensed
            ? Summary!.AttemptCount - Attempts.Count(a => a.Id.Node.Length == 0)
                >= attempts.Count(id => id.Node.Length > 0)
            : !attempts.Except(Attempts.Select(a => a.Id)).Any();
}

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

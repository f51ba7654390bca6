namespace Dcron.Core.Jobs;

/// <summary>The progress of a requested run of past due times.</summary>
/// <param name="Id">The suffix of its executions.</param>
/// <param name="From">The start of the requested period.</param>
/// <param name="MaxParallel">The maximum number of its executions that may be unfinished at once.</param>
/// <param name="At">When the backfill began.</param>
/// <param name="Total">The total number of due times.</param>
/// <param name="Left">The due times that have not started, oldest first.</param>
public sealed record Backfill(
    string Id,
    DateTimeOffset From,
    DateTimeOffset To,
    int MaxParallel,
    DateTimeOffset At,
    int Total,
    ImmutableArray<DateTimeOffset> Left
)
{
    /// <summary>The maximum number of due times per request.</summary>
    public const int MaxDueTimes = 1000;

    public const int MaxParallelExecutions = 100;

    /// <summary>Begins the ID of every backfill that can trigger dependent jobs, and no manual run's suffix.</summary>
    public const string IdPrefix = "b";

    public int Succeeded { get; init; }

    /// <summary>The number of executions that ended without success.</summary>
    public int Failed { get; init; }

    /// <summary>The number of due times that had not started when the backfill was cancelled.</summary>
    public int Cancelled { get; init; }

    /// <summary>Null while the backfill is in progress.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    public int Running => Total - Left.Length - Succeeded - Failed - Cancelled;

    internal Backfill RecordPlanned(ExecutionId execution) =>
        Id == execution.Suffix ? this with { Left = Left.Remove(execution.Due) } : this;

    internal Backfill RecordResult(JobEvent.ExecutionEnded e)
    {
        if (EndedAt is not null || Id != e.Execution.Suffix)
            return this;
        if (e.Outcome == Outcome.Succeeded)
            return (this with { Succeeded = Succeeded + 1 }).EndIfComplete(e.At);
        return (this with { Failed = Failed + 1 }).EndIfComplete(e.At);
    }

    internal Backfill Cancel(DateTimeOffset at) =>
        EndedAt is null ? (this with { Cancelled = Cancelled + Left.Length, Left = [] }).EndIfComplete(at) : this;

    private Backfill EndIfComplete(DateTimeOffset at) =>
        Left.IsEmpty && Running == 0 ? this with { EndedAt = at } : this;
}

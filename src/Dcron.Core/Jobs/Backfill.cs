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

    public const int ParallelLimit = 100;

    public int Succeeded { get; init; }

    /// <summary>The number of executions that ended without success.</summary>
    public int Failed { get; init; }

    /// <summary>The number of due times that had not started when the backfill was cancelled.</summary>
    public int Cancelled { get; init; }

    /// <summary>Null while the backfill is in progress.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    public int Running => Total - Left.Length - Succeeded - Failed - Cancelled;
}

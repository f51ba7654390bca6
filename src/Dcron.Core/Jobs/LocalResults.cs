using Dcron.Core.Executions;

namespace Dcron.Core.Jobs;

/// <summary>An execution of a per-node crontab line, as reported by the node that planned it.</summary>
/// <param name="StartedAt">The start time of the running attempt, or null if none is running.</param>
/// <param name="FinalOutcome">Null until the execution has ended.</param>
public sealed record LocalRun(OpenExecution Execution, DateTimeOffset? StartedAt, LastOutcome? FinalOutcome)
{
    public JobId Job => Execution.Id.Job;

    /// <summary>The node knows the execution only from an outdated state, so an earlier process may have reported its
    /// result.</summary>
    public bool MayHaveEndedEarlier { get; init; }
}

/// <summary>The results of a node's per-node crontab lines, oldest first. Delivery is idempotent.</summary>
/// <param name="Records">The attempt records for the history, with output.</param>
public sealed record LocalResults(
    ImmutableArray<LocalRun> Runs,
    ImmutableArray<SkipRecord> Skips,
    ImmutableArray<AttemptRecord> Records
)
{
    public static readonly LocalResults None = new([], [], []);

    public bool IsEmpty => Runs.IsEmpty && Skips.IsEmpty && Records.IsEmpty;

    public static LocalResults Concat(IReadOnlyList<LocalResults> parts) =>
        new(
            [.. parts.SelectMany(part => part.Runs)],
            [.. parts.SelectMany(part => part.Skips)],
            [.. parts.SelectMany(part => part.Records)]
        );
}

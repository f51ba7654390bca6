using Dcron.Core.Executions;

namespace Dcron.Core.History;

/// <summary>Measures the time from an attempt's expected start to its actual start. Intentional delays do not count:
/// jitter, retry delays, and waits for upstream jobs, an overlapping run or a concurrency limit.</summary>
public static class Lateness
{
    /// <summary>Null if the attempt has not started. Negative if a node's clock is ahead.</summary>
    /// <param name="toStart">The expected start time, or null to use the due time.</param>
    public static TimeSpan? Compute(DateTimeOffset due, DateTimeOffset? toStart, DateTimeOffset? startedAt) =>
        startedAt - (toStart ?? due);

    /// <summary>The earliest expected start among an execution's started attempts. Null if none has started or the time
    /// is unknown.</summary>
    public static DateTimeOffset? GetExpectedStart(RecordedExecution execution) =>
        execution.Attempts.Where(a => a.Result.StartedAt is not null).Min(a => a.ExpectedStartAt);

    /// <summary>The lateness of the execution's first attempt.</summary>
    public static TimeSpan? Compute(RecordedExecution execution) =>
        Compute(execution.Id.Due, GetExpectedStart(execution), execution.Attempts.Min(a => a.Result.StartedAt));
}

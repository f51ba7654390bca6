using Dcron.Core.Executions;

namespace Dcron.Core.History;

/// <summary>
/// How late Dcron was: from the instant at which work was to start until it did. What was meant is no lateness: a jitter, the delay before a
/// retry, the run of the jobs that it runs after, a wait for its turn or for a slot under a limit.
/// </summary>
public static class Lateness
{
    /// <summary>Null: it has not started. Less than zero where a node's clock is ahead.</summary>
    /// <param name="toStart">Null: that is not known, and taken to be when it was due.</param>
    public static TimeSpan? Of(DateTimeOffset due, DateTimeOffset? toStart, DateTimeOffset? startedAt) => startedAt - (toStart ?? due);

    /// <summary>When the first of an execution's attempts that have started was to start; null: none has, or that is not known.</summary>
    public static DateTimeOffset? ToStart(RecordedExecution execution) => execution.Attempts.Where(a => a.Result.StartedAt is not null).Min(a => a.ToStartAt);

    /// <summary>Of its first attempt.</summary>
    public static TimeSpan? Of(RecordedExecution execution) => Of(execution.Id.Due, ToStart(execution), execution.Attempts.Min(a => a.Result.StartedAt));
}

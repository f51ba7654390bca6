namespace Dcron.Core.Jobs;

/// <summary>The number of executions planned in the current one-minute window.</summary>
public readonly record struct JobRate(DateTimeOffset Since, int Count)
{
    public static readonly JobRate None;

    private static readonly TimeSpan WindowLength = TimeSpan.FromMinutes(1);

    /// <summary>Adds an execution, or subtracts a revoked one that will be planned again. Dependent runs are not
    /// counted, because the runaway guard already covers their upstream jobs.</summary>
    internal JobRate AdjustCount(OpenExecution execution, DateTimeOffset at, int by)
    {
        if (execution.Trigger is Trigger.CatchUp or Trigger.Backfill or Trigger.After || execution.Forced)
            return this;
        var now = GetWindowAt(at);
        return now.Count + by >= 0 ? now with { Count = now.Count + by } : now;
    }

    internal JobRate GetWindowAt(DateTimeOffset now) =>
        now >= Since && now - Since < WindowLength ? this : new JobRate(now, 0);
}

namespace Dcron.Core.Jobs;

/// <summary>How many executions have been planned since the present minute began.</summary>
public readonly record struct JobRate(DateTimeOffset Since, int Count)
{
    public static readonly JobRate None;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Counts an execution, or takes back one that the schedule is asked for again. What runs after others is as many as they are, and they are
    /// guarded themselves.
    /// </summary>
    internal JobRate Counting(OpenExecution execution, DateTimeOffset at, int by)
    {
        if (execution.Trigger is Trigger.CatchUp or Trigger.Backfill or Trigger.After || execution.Forced) return this;
        var now = At(at);
        return now.Count + by >= 0 ? now with { Count = now.Count + by } : now;
    }

    internal JobRate At(DateTimeOffset now) => now >= Since && now - Since < Period ? this : new JobRate(now, 0);
}

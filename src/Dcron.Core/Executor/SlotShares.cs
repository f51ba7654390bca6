namespace Dcron.Core.Executor;

/// <summary>The slots that one job holds, and its attempts that wait for one.</summary>
internal sealed class JobShare(JobId name)
{
    public JobId Name => name;
    public int HeldSlots { get; set; }
    public Backlog? Backlog { get; set; }
    public DateTimeOffset? RateLimitedUntil { get; set; }
    public long ArrivalOrder { get; set; }
    public HostShare? QueuedUnderHost { get; set; }
    public (int Held, DateTimeOffset StartAt, long Sequence) QueuePriority { get; set; }
}

/// <summary>The slots that requests to one host and port hold, and the jobs whose next attempt goes there.</summary>
/// <param name="slotPool">The pool that the slots belong to.</param>
/// <param name="name">Null for work that is neither an HTTP request nor a crontab line.</param>
internal sealed class HostShare(ExecutorSlots slotPool, string? name)
{
    private static readonly Comparer<JobShare> JobPriorityComparer = Comparer<JobShare>.Create(
        (a, b) => a.QueuePriority.CompareTo(b.QueuePriority)
    );

    public ExecutorSlots Pool => slotPool;
    public string? Name => name;
    public int HeldSlots { get; set; }

    /// <summary>The number of running and waiting attempts.</summary>
    public int AttemptCount { get; set; }

    public SortedSet<JobShare> WaitingJobs { get; } = new(JobPriorityComparer);
    public bool IsQueued { get; set; }
    public (int Reserve, (int, DateTimeOffset, long) First, long Sequence) QueuePriority { get; set; }
}

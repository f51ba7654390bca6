namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>The next evaluation time of each job of a partition. One timer serves all jobs.</summary>
internal sealed class DueQueue
{
    // Times are UTC ticks, which take half the memory.
    private readonly PriorityQueue<JobId, long> queue = new();
    private readonly Dictionary<JobId, long> wakeTimesByJob = [];
    private readonly List<JobId> dueJobsBuffer = [];

    /// <summary>Replaces the job's wake-up time. Null removes it.</summary>
    public void SetWakeTime(JobId job, DateTimeOffset? wake)
    {
        if (wake is not { UtcTicks: var at })
        {
            wakeTimesByJob.Remove(job);
            return;
        }

        // The job's older entries stay in the heap and are skipped when they reach the top.
        if (wakeTimesByJob.TryGetValue(job, out var known) && known == at)
            return;
        wakeTimesByJob[job] = at;
        queue.Enqueue(job, at);
    }

    public DateTimeOffset? GetWakeTime(JobId job) =>
        wakeTimesByJob.TryGetValue(job, out var at) ? new(at, TimeSpan.Zero) : null;

    public DateTimeOffset? NextWakeAt
    {
        get
        {
            while (queue.TryPeek(out var job, out var at))
            {
                if (wakeTimesByJob.TryGetValue(job, out var current) && current == at)
                    return new(at, TimeSpan.Zero);
                queue.Dequeue();
            }

            return null;
        }
    }

    /// <summary>The job with the earliest wake-up time, if any.</summary>
    public JobId? NextJob => NextWakeAt is null ? null : queue.Peek();

    /// <summary>Removes and returns all jobs that are due. The list is reused by the next call.</summary>
    public List<JobId> TakeDueJobs(DateTimeOffset now)
    {
        dueJobsBuffer.Clear();
        while (NextWakeAt is { } at && at <= now)
        {
            var job = queue.Dequeue();
            wakeTimesByJob.Remove(job);
            dueJobsBuffer.Add(job);
        }

        return dueJobsBuffer;
    }
}

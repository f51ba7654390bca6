namespace Dcron.Actors.Projection;

/// <summary>Keeps each job's next due time in the future. The scheduler sends a job only when it changes, and a due
/// time can pass without a change if it was skipped in advance or is waiting for a node.</summary>
internal sealed class NextDueTimeTracker
{
    private readonly PriorityQueue<JobId, long> jobsByNextDueTime = new();

    /// <param name="before">The job's previous view. Null for a new job.</param>
    public void Track(JobView job, JobView? before)
    {
        // Enqueue each due time once, however often the job changes before it.
        if (
            job.NextDueTimes.Length > 1
            && (before is null || before.NextDueTimes.IsEmpty || before.NextDueTimes[0] != job.NextDueTimes[0])
        )
            jobsByNextDueTime.Enqueue(job.Definition.Name, job.NextDueTimes[0].UtcTicks);
    }

    /// <summary>Returns the jobs whose next due time has passed, with that time removed. The last known due time is
    /// kept.</summary>
    public IEnumerable<JobView> AdvanceElapsedDueTimes(DateTimeOffset now, Func<JobId, JobView?> find)
    {
        while (jobsByNextDueTime.TryPeek(out var name, out var dueTicks) && dueTicks <= now.UtcTicks)
        {
            jobsByNextDueTime.Dequeue();
            if (find(name) is not { NextDueTimes.Length: > 1 } job || job.NextDueTimes[0] > now)
                continue;
            var advanced = job with { NextDueTimes = job.NextDueTimes.RemoveAt(0) };
            Track(advanced, job);
            yield return advanced;
        }
    }
}

namespace Dcron.Actors.Projection;

/// <summary>
/// Keeps each job's next due time in the future. The scheduler sends a job only when it changes, and a due time can
/// pass without a change if it was skipped in advance or is waiting for a node.
/// </summary>
internal sealed class PassedTimes
{
    private readonly PriorityQueue<JobId, DateTimeOffset> queue = new();

    /// <param name="before">The job's previous view. Null for a new job.</param>
    public void Track(JobView job, JobView? before)
    {
        // Enqueue each due time once, however often the job changes before it.
        if (job.Next.Length > 1 && (before is null || before.Next.IsEmpty || before.Next[0] != job.Next[0]))
            queue.Enqueue(job.Definition.Name, job.Next[0]);
    }

    /// <summary>
    /// Returns the jobs whose next due time has passed, with that time removed. The last known due time is kept.
    /// </summary>
    public IEnumerable<JobView> AdvancePassed(DateTimeOffset now, Func<JobId, JobView?> find)
    {
        while (queue.TryPeek(out var name, out var due) && due <= now)
        {
            queue.Dequeue();
            if (find(name) is not { Next.Length: > 1 } job || job.Next[0] > now)
                continue;
            var advanced = job with { Next = job.Next.RemoveAt(0) };
            Track(advanced, job);
            yield return advanced;
        }
    }
}

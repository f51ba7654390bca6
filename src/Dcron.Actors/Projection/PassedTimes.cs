using Dcron.Core.Jobs;

namespace Dcron.Actors.Projection;

/// <summary>
/// Sees to it that the next due time of a job lies ahead. The scheduler tells of a job when something happens to it, and a due time may
/// pass without that: it was skipped beforehand, or waits for a node.
/// </summary>
internal sealed class PassedTimes
{
    private readonly PriorityQueue<JobId, DateTimeOffset> queue = new();

    /// <param name="before">The job as it was; null: there was none.</param>
    public void Note(JobView job, JobView? before)
    {
        // One that changes a hundred times before its due time is not looked at a hundred times then.
        if (job.Next.Length > 1 && (before is null || before.Next.IsEmpty || before.Next[0] != job.Next[0])) queue.Enqueue(job.Definition.Name, job.Next[0]);
    }

    /// <summary>The jobs whose next due time has passed, without it. The last one that is known stays.</summary>
    public IEnumerable<JobView> Take(DateTimeOffset now, Func<JobId, JobView?> find)
    {
        while (queue.TryPeek(out var name, out var due) && due <= now)
        {
            queue.Dequeue();
            if (find(name) is not { Next.Length: > 1 } job || job.Next[0] > now) continue;
            var left = job with { Next = job.Next.RemoveAt(0) };
            Note(left, job);
            yield return left;
        }
    }
}

namespace Dcron.Actors.History;

/// <summary>Pending requests to delete a job's entire history, processed one job at a time in request order.</summary>
internal sealed class HistoryDeletionQueue
{
    public static readonly HistoryPolicy KeepNothingPolicy = new(0, null);

    private readonly List<JobId> pendingJobs = [];
    private readonly Dictionary<JobId, List<IActorRef>> requestersByJob = [];

    public bool HasPending => pendingJobs.Count > 0;

    public JobId NextJob => pendingJobs[0];

    public void Add(JobId job, IActorRef asker)
    {
        if (!requestersByJob.TryGetValue(job, out var waiting))
        {
            requestersByJob[job] = waiting = [];
            pendingJobs.Add(job);
        }

        waiting.Add(asker);
    }

    /// <summary>Sends the result of a job's deletion to all its requesters.</summary>
    public void Complete(JobId job, object answer)
    {
        pendingJobs.Remove(job);
        if (!requestersByJob.Remove(job, out var waiting))
            return;
        foreach (var asker in waiting)
            asker.Tell(answer);
    }
}

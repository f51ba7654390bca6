using Akka.Actor;

namespace Dcron.Actors.History;

/// <summary>Pending requests to delete a job's entire history, processed one job at a time in request order.</summary>
internal sealed class Deletions
{
    public static readonly HistoryPolicy KeepNothing = new(0, null);

    private readonly List<JobId> jobs = [];
    private readonly Dictionary<JobId, List<IActorRef>> askers = [];

    public bool HasPending => jobs.Count > 0;

    public JobId Next => jobs[0];

    public void Add(JobId job, IActorRef asker)
    {
        if (!askers.TryGetValue(job, out var waiting))
        {
            askers[job] = waiting = [];
            jobs.Add(job);
        }

        waiting.Add(asker);
    }

    /// <summary>Sends the result of a job's deletion to all its requesters.</summary>
    public void Complete(JobId job, object answer)
    {
        jobs.Remove(job);
        if (!askers.Remove(job, out var waiting))
            return;
        foreach (var asker in waiting)
            asker.Tell(answer);
    }
}

using Akka.Actor;
using Dcron.Core.Definitions;

namespace Dcron.Actors.History;

/// <summary>Jobs whose whole history is to go because somebody asked for it, and who waits for that. One job at a time, in the order of asking.</summary>
internal sealed class Deletions
{
    /// <summary>Nothing of the job is kept.</summary>
    public static readonly HistoryPolicy Nothing = new(0, null);

    private readonly List<JobId> jobs = [];
    private readonly Dictionary<JobId, List<IActorRef>> askers = [];

    public bool Any => jobs.Count > 0;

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

    /// <summary>The history of that job is gone, or cannot be deleted: whoever asked hears so.</summary>
    public void Answer(JobId job, object answer)
    {
        jobs.Remove(job);
        if (!askers.Remove(job, out var waiting)) return;
        foreach (var asker in waiting) asker.Tell(answer);
    }
}

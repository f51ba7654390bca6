using Dcron.Actors.Projection;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;
using Dcron.Ui.Live;

namespace Dcron.Ui.Jobs;

/// <summary>Why jobs that are on cannot run, by the nodes and jobs that there are at the moment.</summary>
/// <param name="nodes">Empty: they are not known yet, and nothing is said of them.</param>
internal sealed class JobBlockers(IReadOnlyCollection<NodeView> nodes, Func<JobId, bool> exists, DateTimeOffset now)
{
    private readonly NodeAvailability availability = new(nodes, now);

    public static readonly JobBlockers None = new([], _ => true, default);

    public static JobBlockers Of(JobReadModel picture, ClusterWatch cluster, DateTimeOffset now) =>
        picture.Complete ? new JobBlockers(cluster.Current?.Members ?? [], job => !cluster.SeesAllJobs || picture.Find(job) is not null, now) : None;

    /// <summary>As a sentence without a full stop; null: nothing is known that keeps it from running, or it is off.</summary>
    public string? Why(JobView job)
    {
        if (job.Pause is not null || job.Fault is not null) return null;
        if (availability.ProblemOf(job) is { } why) return StoredReason.Display(why);
        var lost = LostParents.Of(job.Definition, exists);
        return LostParents.Stop(job.Definition, lost) ? $"upstream job not found: {string.Join(", ", lost)}" : null;
    }
}

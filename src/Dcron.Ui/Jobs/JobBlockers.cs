using Dcron.Actors.Projection;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;
using Dcron.Ui.Live;

namespace Dcron.Ui.Jobs;

/// <summary>Why jobs that are on cannot run, by the nodes and jobs that there are at the moment.</summary>
/// <param name="nodes">Empty: they are not known yet, and nothing is said of them.</param>
internal sealed class JobBlockers(IReadOnlyCollection<NodeView> nodes, Func<JobId, bool> exists)
{
    // Thousands of jobs want the same few kinds of nodes.
    private readonly Dictionary<string, string?> byTags = [];

    public static readonly JobBlockers None = new([], _ => true);

    public static JobBlockers Of(JobReadModel picture, ClusterWatch cluster) =>
        picture.Complete ? new JobBlockers(cluster.Current?.Members ?? [], job => !cluster.SeesAllJobs || picture.Find(job) is not null) : None;

    /// <summary>As a sentence without a full stop; null: nothing is known that keeps it from running, or it is off.</summary>
    public string? Why(JobView job)
    {
        if (job.Pause is not null || job.Fault is not null) return null;
        if (nodes.Count > 0 && WhyNobody(job.Definition.Demand) is { } why) return StoredReason.Display(why);
        var lost = LostParents.Of(job.Definition, exists);
        return LostParents.Stop(job.Definition, lost) ? $"upstream job not found: {string.Join(", ", lost)}" : null;
    }

    private string? WhyNobody(Target target)
    {
        var tags = target.Tags.IsEmpty ? "" : string.Join('\n', target.Tags.Select(t => $"{t.Key}={t.Value}"));
        if (!byTags.TryGetValue(tags, out var why)) byTags[tags] = why = JobWarnings.WhyNobody(target, nodes);
        return why;
    }
}

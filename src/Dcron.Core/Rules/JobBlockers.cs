using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>Why enabled jobs cannot run or are unreported, given the current nodes and jobs.</summary>
/// <param name="nodes">Empty: they are not known yet, and nothing is said about them.</param>
public sealed class JobBlockers(IReadOnlyCollection<NodeView> nodes, Func<JobId, bool> exists, DateTimeOffset now)
{
    private readonly NodeAvailability availability = new(nodes, now);

    public static readonly JobBlockers None = new([], _ => true, default);

    /// <summary>As a sentence without a full stop. Null: nothing is known to block the job, or it is paused or quarantined.</summary>
    public string? Why(JobView job)
    {
        if (job.Pause is not null || job.Fault is not null) return null;
        if (availability.ProblemOf(job) is { } why) return StoredReason.Display(why);
        var lost = LostParents.Of(job.Definition, exists);
        return LostParents.Stop(job.Definition, lost) ? $"upstream job not found: {string.Join(", ", lost)}" : null;
    }
}

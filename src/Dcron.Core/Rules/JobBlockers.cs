using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>Finds why an enabled job cannot run or has unreported runs.</summary>
/// <param name="nodes">Empty if the nodes are not known yet, in which case no node problems are reported.</param>
public sealed class JobBlockers(
    IReadOnlyCollection<NodeView> nodes,
    Func<JobId, bool> jobExists,
    DateTimeOffset now,
    IEnumerable<NodeRecord>? offlineNodes = null
)
{
    private readonly NodeAvailability availability = new(nodes, now);

    // These nodes are about to retire by themselves, with their lines.
    private readonly HashSet<string> disposedNodes =
    [
        .. (offlineNodes ?? []).Where(node => node.ForgetAfter > TimeSpan.Zero).Select(node => node.Name),
    ];

    public static readonly JobBlockers None = new([], _ => true, default);

    /// <summary>Null if no problem is known, or if the job is paused or quarantined.</summary>
    public JobProblem? FindBlockingProblem(JobView job)
    {
        if (job.Pause is not null || job.QuarantineReason is not null)
            return null;
        if (job.Problem is not null)
            return job.Problem;
        if (job.Definition.Crontab is { IsLocal: true, Nodes: [var own] } && disposedNodes.Contains(own))
            return null;
        if (availability.FindProblem(job) is { } problem)
            return problem with { Cause = StoredReason.ToDisplayText(problem.Cause) };
        return MissingParentRules.FindProblem(job.Definition, jobExists);
    }

    /// <summary>Whether a drained node could run the job.</summary>
    public bool HasDrainedNode(JobView job) =>
        nodes.Any(node =>
            node.Drain is not null && Targeting.Matches(job.Definition.EffectiveTarget, node.Name, node.Tags)
        );
}

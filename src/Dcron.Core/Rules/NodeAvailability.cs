using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>
/// Checks many jobs against one snapshot of the nodes, without scanning all nodes for each job. Not thread-safe.
/// </summary>
/// <param name="nodes">Empty if the nodes are not known, in which case no problems are reported.</param>
public sealed class NodeAvailability(IReadOnlyCollection<NodeView> nodes, DateTimeOffset now)
{
    private readonly Dictionary<string, string?> byTags = [];

    private ILookup<string, NodeView> ByName => field ??= nodes.ToLookup(node => node.Name);

    /// <summary>
    /// Why no node can run the job, or why its runs are <see cref="Unreported"/>. Null if neither applies.
    /// </summary>
    public JobProblem? FindProblem(JobView job)
    {
        if (nodes.Count == 0)
            return null;
        var target = job.Definition.EffectiveTarget;
        if (target.AllowedNodes is null)
            return ToProblem(MissReason.NoNode, WhyNoNode(target));

        var holders = target.AllowedNodes.SelectMany(name => ByName[name]).ToList();
        var why = JobWarnings.WhyNoNode(target, holders);
        if (!job.Definition.IsLocal)
            return ToProblem(MissReason.NoNode, why);
        if (holders.Exists(node => node.Drain is not null))
            return ToProblem(MissReason.Drained, why);
        var absence = why is null ? null : $"{Unreported.Reason(job.Definition)}: the node is not connected";
        return ToProblem(MissReason.Unreported, Unreported.WhyOverdue(job, now) ?? absence);
    }

    private static JobProblem? ToProblem(MissReason reason, string? cause) => cause is null ? null : new(reason, cause);

    private string? WhyNoNode(Target target)
    {
        var tags = target.Tags.IsEmpty ? "" : string.Join('\n', target.Tags);
        if (!byTags.TryGetValue(tags, out var why))
            byTags[tags] = why = JobWarnings.WhyNoNode(target, nodes);
        return why;
    }
}

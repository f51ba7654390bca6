using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>Checks many jobs against one snapshot of the nodes, without a full scan per job. Not thread-safe.</summary>
/// <param name="nodes">Empty if the nodes are not known, in which case no problems are reported.</param>
public sealed class NodeAvailability(IReadOnlyCollection<NodeView> nodes, DateTimeOffset now)
{
    private readonly Dictionary<string, string?> noNodeReasonByTags = [];

    private ILookup<string, NodeView> NodesByName => field ??= nodes.ToLookup(node => node.Name);

    /// <summary>Why no node can run the job, or why its runs are <see cref="UnreportedDueTimes"/>. Null
    /// otherwise.</summary>
    public JobProblem? FindProblem(JobView job)
    {
        if (nodes.Count == 0)
            return null;
        var target = job.Definition.EffectiveTarget;
        if (target.AllowedNodes is null)
            return ToProblem(MissReason.NoNode, WhyNoNodeCanRun(target));

        var holders = target.AllowedNodes.SelectMany(name => NodesByName[name]).ToList();
        var why = JobWarnings.WhyNoNodeCanRun(target, holders);
        if (!job.Definition.IsLocal)
            return ToProblem(MissReason.NoNode, why);
        if (holders.Exists(node => node.Drain is not null))
            return ToProblem(MissReason.Drained, why);
        var absence = why is null
            ? null
            : $"{UnreportedDueTimes.FormatReason(job.Definition)}: the node is not connected";
        return ToProblem(MissReason.Unreported, UnreportedDueTimes.DescribeOverdueReport(job, now) ?? absence);
    }

    private static JobProblem? ToProblem(MissReason reason, string? cause) => cause is null ? null : new(reason, cause);

    private string? WhyNoNodeCanRun(Target target)
    {
        var tags = target.Tags.IsEmpty ? "" : string.Join('\n', target.Tags);
        if (!noNodeReasonByTags.TryGetValue(tags, out var why))
            noNodeReasonByTags[tags] = why = JobWarnings.WhyNoNodeCanRun(target, nodes);
        return why;
    }
}

using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>Checks many jobs against the nodes of one moment, without a pass over all nodes for each job. Not thread-safe.</summary>
/// <param name="nodes">Empty: they are not known, and nothing is said about them.</param>
public sealed class NodeAvailability(IReadOnlyCollection<NodeView> nodes, DateTimeOffset now)
{
    private readonly Dictionary<string, string?> byTags = [];

    private ILookup<string, NodeView> ByName => field ??= nodes.ToLookup(node => node.Name);

    /// <summary>Why no node can run the job, or why its runs are <see cref="Unreported"/>. Null: neither applies.</summary>
    public string? ProblemOf(JobView job)
    {
        if (nodes.Count == 0) return null;
        var target = job.Definition.Demand;
        if (target.Among is null) return WhyNobody(target);

        var holders = target.Among.SelectMany(name => ByName[name]).ToList();
        var why = JobWarnings.WhyNobody(target, holders);
        if (!job.Definition.IsLocal || holders.Exists(node => node.Drain is not null)) return why;
        return Unreported.WhyOverdue(job, now) ?? (why is null ? null : $"{Unreported.Reason(job.Definition)}: the node is not connected");
    }

    private string? WhyNobody(Target target)
    {
        var tags = target.Tags.IsEmpty ? "" : string.Join('\n', target.Tags);
        if (!byTags.TryGetValue(tags, out var why)) byTags[tags] = why = JobWarnings.WhyNobody(target, nodes);
        return why;
    }
}

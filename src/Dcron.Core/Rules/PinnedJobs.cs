using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>Jobs that no other node could take over.</summary>
public static class PinnedJobs
{
    /// <summary>The jobs that no other working node can run, sorted by name.</summary>
    public static IReadOnlyList<JobId> FindJobsPinnedTo(
        NodeView node,
        IEnumerable<NodeView> members,
        IEnumerable<JobView> jobs
    )
    {
        var others = members
            .Where(m => m.Name != node.Name && m is { Status: NodeStatus.Up, Drain: null })
            .Where(m => m.Roles.Contains(NodeRoles.Executor))
            .ToList();
        var pinned = jobs.Select(j => j.Definition)
            .Where(j => Fits(j.EffectiveTarget, node) && !others.Exists(m => Fits(j.EffectiveTarget, m)));
        return [.. pinned.Select(j => j.Name).Order()];

        static bool Fits(Target target, NodeView member) => Targeting.Matches(target, member.Name, member.Tags);
    }

    /// <summary>The warning for draining the node, or null if no jobs are pinned to it.</summary>
    public static string? GetDrainWarning(string node, IReadOnlyList<string> pinnedJobs) =>
        pinnedJobs.Count == 0
            ? null
            : $"No other node can run {NameList.Summarize(pinnedJobs)}: {(pinnedJobs.Count == 1 ? "it" : "they")} will not run until {node} is undrained.";
}

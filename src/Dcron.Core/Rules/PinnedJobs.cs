using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>Jobs that no other node could take over.</summary>
public static class PinnedJobs
{
    /// <summary>Those that of all working nodes only this one can run, by name.</summary>
    public static IReadOnlyList<JobId> To(NodeView node, IEnumerable<NodeView> members, IEnumerable<JobView> jobs)
    {
        var others = members.Where(m => m.Name != node.Name && m is { Status: "up", Drain: null } && m.Roles.Contains(NodeRoles.Executor)).Select(m => m.Tags).ToList();
        return [.. jobs.Select(j => j.Definition).Where(j => Targeting.Matches(j.Demand, node.Tags) && !others.Exists(tags => Targeting.Matches(j.Demand, tags))).Select(j => j.Name).Order()];
    }

    /// <summary>What it means for them that the node is taken out of work; null: there are none.</summary>
    public static string? Warn(string node, IReadOnlyList<string> tied) =>
        tied.Count == 0 ? null : $"No other node can run {NameList.Some(tied)}: {(tied.Count == 1 ? "it" : "they")} will not run until {node} is undrained.";
}

using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>Chooses the nodes of a job's executions. Deterministic: node load is passed in.</summary>
public static class Placement
{
    /// <summary>Assumed for a node that has not reported its capacity.</summary>
    private const int DefaultNodeCapacity = 200;

    private const int MinSampledNodes = 64;

    /// <summary>Up to as many eligible nodes as the target requests. Empty if none is eligible.</summary>
    public static IReadOnlyList<NodeInfo> ChooseNodes(JobState job, PlanningContext context, ExecutionId execution)
    {
        var target = job.Definition.EffectiveTarget;
        if (target.Place == PlacementPolicy.Random)
            return Targeting.ChooseNodes(target, context.Nodes, execution);
        var eligible = Targeting.GetEligibleNodes(target, context.Nodes);
        if (target.Nodes is not { } wanted || wanted >= eligible.Count)
            return eligible;
        if (wanted == 1)
            return [ChooseSingleNode(job, eligible, execution)];
        return target.Place == PlacementPolicy.LeastRunning
            ? ChooseLeastBusyNodes(job, eligible, execution, wanted)
            : Targeting.TakeWithWraparound(eligible, GetNextRoundRobinIndex(job.LastNode, eligible), wanted);
    }

    /// <summary>The eligible nodes among those that a manual run names.</summary>
    internal static IReadOnlyList<NodeInfo> GetNamedNodes(
        JobState job,
        PlanningContext context,
        IEnumerable<string> names
    ) => [.. names.Select(name => NodeGroups.FindEligibleNode(job, context, name)).OfType<NodeInfo>()];

    public static NodeInfo? ChooseUnusedNode(
        JobState job,
        PlanningContext context,
        ExecutionId execution,
        IReadOnlyCollection<string> taken
    )
    {
        var target = job.Definition.EffectiveTarget;
        if (target.Place == PlacementPolicy.Random)
            return Targeting.ChooseUnusedNode(target, context.Nodes, execution, taken);
        var free = Targeting.GetUnusedNodes(target, context.Nodes, taken);
        return free.Count == 0 ? null : ChooseSingleNode(job, free, execution);
    }

    private static NodeInfo ChooseSingleNode(JobState job, IReadOnlyList<NodeInfo> nodes, ExecutionId execution)
    {
        if (job.Definition.Target.Place == PlacementPolicy.RoundRobin)
            return nodes[GetNextRoundRobinIndex(job.LastNode, nodes)];
        if (nodes.Count == 1)
            return nodes[0];
        var hash = Targeting.ComputeExecutionHash(execution);
        var count = (ulong)nodes.Count;
        var first = hash % count;
        var second = (first + 1 + hash / count % (count - 1)) % count;
        var a = nodes[(int)first];
        var b = nodes[(int)second];
        return GetLoad(job, b) < GetLoad(job, a) ? b : a;
    }

    // The first node after the last used one in name order, wrapping around. Requires sorted nodes.
    private static int GetNextRoundRobinIndex(string last, IReadOnlyList<NodeInfo> nodes)
    {
        var low = 0;
        var high = nodes.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (string.CompareOrdinal(nodes[middle].Name, last) > 0)
                high = middle;
            else
                low = middle + 1;
        }

        return low % nodes.Count;
    }

    // With many nodes, only a sample is compared, starting at a position chosen by the hash.
    private static IReadOnlyList<NodeInfo> ChooseLeastBusyNodes(
        JobState job,
        IReadOnlyList<NodeInfo> nodes,
        ExecutionId execution,
        int wanted
    )
    {
        var start = (int)(Targeting.ComputeExecutionHash(execution) % (ulong)nodes.Count);
        var drawn = Targeting.TakeWithWraparound(
            nodes,
            start,
            Math.Min(nodes.Count, Math.Max(MinSampledNodes, 2 * wanted))
        );
        var byLoad = drawn.OrderBy(n => GetLoad(job, n)).ThenBy(n => StableHash.Compute($"{execution} {n.Name}"));
        return [.. byLoad.Take(wanted)];
    }

    // Includes the job's own open attempts, even unreported ones, so that attempts planned in one decision are spread
    // across nodes.
    private static double GetLoad(JobState job, NodeInfo node)
    {
        var own = 0;
        foreach (var open in job.Open)
        foreach (var attempt in open.Attempts)
            if (!attempt.IsFinished && attempt.Id.Node == node.Name)
                own++;
        return (double)(node.AssignedAttemptCount + own) / (node.Capacity > 0 ? node.Capacity : DefaultNodeCapacity);
    }
}

namespace Dcron.Core.Nodes;

/// <summary>Identifies one process of a node. A restarted node has a new incarnation.</summary>
public readonly record struct Incarnation(long Value)
{
    /// <summary>Stands for a node's local planner in the scheduler's copy of a per-node crontab line's state. No real
    /// process has this value.</summary>
    public static readonly Incarnation LocalPlanner = new(long.MinValue);

    public override string ToString() => Value.ToString("x");
}

/// <summary>An executor as the planner sees it.</summary>
/// <param name="Name">The node's name, unique in the cluster.</param>
public sealed record NodeInfo(string Name, Incarnation Incarnation, ImmutableSortedDictionary<string, string> Tags)
{
    /// <summary>The known number of attempts that are armed, waiting or running on the node.</summary>
    public int AssignedAttemptCount { get; init; }

    /// <summary>The maximum number of concurrent attempts, or 0 if the node has not reported it yet.</summary>
    public int Capacity { get; init; }

    /// <summary>When the node joined, became reachable again or was undrained. Null if that was before this scheduler
    /// took over.</summary>
    public DateTimeOffset? AvailableSince { get; init; }
}

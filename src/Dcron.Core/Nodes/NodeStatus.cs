namespace Dcron.Core.Nodes;

/// <summary>A node's membership status in Akka.Cluster, unless the node is unreachable or offline.</summary>
public enum NodeStatus
{
    /// <summary>Any status that this release does not know.</summary>
    Unknown,
    Joining,
    WeaklyUp,
    Up,
    Leaving,
    Exiting,
    Down,
    Removed,
    Unreachable,
    Absent,
    Retired,
}

public static class NodeStatusNames
{
    /// <summary>The status name as it appears in API responses, in messages between nodes and in the web UI.</summary>
    public static string ToWireName(this NodeStatus status) => status.ToString().ToLowerInvariant();

    public static NodeStatus Parse(string name) =>
        Enum.TryParse<NodeStatus>(name, ignoreCase: true, out var status) ? status : NodeStatus.Unknown;
}

namespace Dcron.Ui.Nodes;

/// <summary>The label and colour of a node's state, shared by all pages.</summary>
internal static class NodeFormatter
{
    /// <summary>The class is defined in <c>ui.css</c>.</summary>
    public static string GetCssClass(NodeView node)
    {
        if (node.Offline is { IsMissing: false })
            return "stopped";
        if (node.Status != NodeStatus.Up)
            return "bad";
        if (node.Drain is not null)
            return "stopped";
        return (node.Warning ?? GetCrontabProblems(node)) is null ? "ok" : "warn";
    }

    /// <summary>Null if there are no problems. Empty if the details are only in the node's log.</summary>
    public static string? GetCrontabProblems(NodeView node) => node.Problems.GetValueOrDefault("crontabs");

    public static string GetStateLabel(NodeView node) =>
        node is { Status: NodeStatus.Up, Drain: not null } ? "drained" : node.Status.ToWireName();
}

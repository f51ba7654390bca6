using Dcron.Core.Nodes;

namespace Dcron.Ui.Nodes;

/// <summary>What is said of a node's state, and in which colour, wherever nodes are shown.</summary>
internal static class NodeWords
{
    /// <summary>The class of <c>ui.css</c> that gives the colour.</summary>
    public static string Kind(NodeView node) =>
        node.Status != "up" ? "bad" : node.Drain is not null ? "stopped" : (node.Warning ?? CrontabProblems(node)) is not null ? "warn" : "ok";

    /// <summary>Empty: there are some, but only its log has them.</summary>
    public static string? CrontabProblems(NodeView node) => node.Problems.GetValueOrDefault("crontabs");

    public static string State(NodeView node) => node.Status != "up" ? node.Status : node.Drain is not null ? "drained" : "up";
}

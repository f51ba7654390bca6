namespace Dcron.Core.Nodes;

/// <summary>A node that has the connectors gives itself this tag, and their work asks for it.</summary>
public static class ConnectorTag
{
    public const string Name = "dcron-connectors", Value = "on";

    public const string Remedy = "install dcron-connectors beside dcrond, or name its folder in dcron.executor.connectors, and restart the node";

    public static Target AddTo(Target target) => target with { Tags = target.Tags.SetItem(Name, Value) };

    /// <summary>To follow a sentence about the tags that nodes lack.</summary>
    public static string Advice(Target target, IEnumerable<NodeInfo> nodes) =>
        target.Tags.ContainsKey(Name) && !nodes.Any(node => node.Tags.ContainsKey(Name)) ? $"; {Remedy}" : "";
}

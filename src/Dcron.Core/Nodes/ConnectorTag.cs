namespace Dcron.Core.Nodes;

/// <summary>The tag that a node sets when the connectors are installed, and that connector jobs require.</summary>
public static class ConnectorTag
{
    public const string Name = "dcron-connectors",
        Value = "on";

    public const string InstallHint =
        "install dcron-connectors beside dcrond, or name its folder in dcron.executor.connectors, and restart the node";

    public static Target AddTo(Target target) => target with { Tags = target.Tags.SetItem(Name, Value) };

    /// <summary>A remedy to append to a message about missing tags, or empty if this tag is not the problem.</summary>
    public static string GetInstallHintSuffix(Target target, IEnumerable<NodeInfo> nodes) =>
        target.Tags.ContainsKey(Name) && !nodes.Any(node => node.Tags.ContainsKey(Name)) ? $"; {InstallHint}" : "";
}

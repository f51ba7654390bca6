namespace Dcron.Core.Nodes;

/// <summary>Settings that must be equal on all nodes of a role, because each node reads its own configuration and the
/// active scheduler uses its own values.</summary>
public static class AgreedSettings
{
    /// <summary>Finds the settings that differ, with the nodes that have each value.</summary>
    /// <param name="nodes">Each node's name and reported settings. A node that does not report a setting, such as an
    /// older release, is ignored for it.</param>
    public static ImmutableArray<Disagreement> FindDisagreements(
        IEnumerable<(string Node, ImmutableSortedDictionary<string, string> Settings)> nodes
    ) =>
        [
            .. from said in nodes.SelectMany(n => n.Settings.Select(s => (n.Node, s.Key, s.Value)))
            where said.Key != NodeRoles.ForgetAfterKey
            group said by said.Key into setting
            let values = setting
                .GroupBy(s => s.Value, s => s.Node)
                .ToImmutableSortedDictionary(
                    nodes => nodes.Key,
                    nodes => nodes.Order(StringComparer.Ordinal).ToImmutableArray(),
                    StringComparer.Ordinal
                )
            where values.Count > 1
            orderby setting.Key
            select new Disagreement(setting.Key, values),
        ];
}

/// <summary>A setting that is not the same on all nodes.</summary>
/// <param name="Setting">The setting's key, such as <c>dcron.limits.cluster</c>.</param>
public sealed record Disagreement(
    string Setting,
    ImmutableSortedDictionary<string, ImmutableArray<string>> NodesByValue
)
{
    /// <summary>The mismatch and its remedy, as a sentence without a final period.</summary>
    public string Description =>
        $"{Setting} is {FormatValues(NodesByValue)}; set the same value on all of these nodes and reload or restart the ones you change";

    /// <summary>Describes the mismatch from one node's point of view, phrased to follow a prefix such as "node n1:
    /// ".</summary>
    public string DescribeForNode(string node)
    {
        var own = NodesByValue.First(v => v.Value.Contains(node));
        return $"its {Setting} is {own.Key}, but {FormatValues(NodesByValue.Remove(own.Key))}; set the same value on all of these nodes";
    }

    public bool InvolvesNode(string node) => NodesByValue.Values.Any(nodes => nodes.Contains(node));

    private static string FormatValues(ImmutableSortedDictionary<string, ImmutableArray<string>> values) =>
        string.Join(" and ", values.Select(value => $"{value.Key} on {NameList.Summarize(value.Value)}"));
}

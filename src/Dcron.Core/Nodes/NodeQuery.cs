using System.Collections.Immutable;

namespace Dcron.Core.Nodes;

/// <summary>Which nodes somebody looks for; null asks for nothing.</summary>
/// <param name="Text">Words, each of which is in the name, the address, the version or a tag, in any case.</param>
/// <param name="Tags">Each as <c>name=value</c>; a name alone stands for any value, and <c>name=</c> for none.</param>
/// <param name="Status">One of <see cref="Statuses"/>.</param>
public sealed record NodeQuery(string? Text, IReadOnlyList<string> Tags, string? Role, string? Status)
{
    public static readonly ImmutableArray<string> Statuses = ["up", "unreachable", "drained", "warned", "busy", "joining", "leaving", "linked", "member"];

    public List<NodeView> Select(IEnumerable<NodeView> nodes)
    {
        var words = (Text ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var tags = Tags.Select(tag => tag.Split('=', 2)).ToList();
        return [.. nodes.Where(n => (Role is null || n.Roles.Contains(Role)) && HasStatus(n) && tags.All(t => Has(n, t)) && words.All(w => Says(n, w)))];
    }

    /// <summary>Those that need a look, and then members, before all others: for where only the first are shown.</summary>
    public static IEnumerable<NodeView> NotableFirst(IEnumerable<NodeView> nodes) =>
        nodes.OrderBy(n => n.Status != "up" ? 0 : n.Warning is not null ? 1 : !n.IsLinked ? 2 : 3);

    private bool HasStatus(NodeView node) => Status switch
    {
        null => true,
        "drained" => node.Drain is not null,
        "warned" => node.Warning is not null,
        "busy" => node.Running > 0,
        "linked" => node.IsLinked,
        "member" => !node.IsLinked,
        _ => node.Status == Status,
    };

    private static bool Has(NodeView node, string[] tag) =>
        tag is [var name, var value] ? node.Tags.GetValueOrDefault(name, "") == value : node.Tags.ContainsKey(tag[0]);

    private static bool Says(NodeView node, string word) => new[] { node.Name, node.Address, node.Version ?? "" }
        .Concat(node.Tags.Select(tag => $"{tag.Key}={tag.Value}")).Any(text => text.Contains(word, StringComparison.OrdinalIgnoreCase));
}

/// <summary>The nodes that have one value of a tag, counted together.</summary>
/// <param name="Value">Null: they lack the tag.</param>
public sealed record NodeGroup(string? Value, int Nodes, int Up, int Drained, long Armed, long Running, long Queued)
{
    /// <summary>In order of value; those without one last.</summary>
    public static List<NodeGroup> By(string tag, IEnumerable<NodeView> nodes) =>
    [
        .. nodes.GroupBy(n => n.Tags.GetValueOrDefault(tag)).OrderBy(g => g.Key is null).ThenBy(g => g.Key, StringComparer.Ordinal).Select(g => new NodeGroup(
            g.Key, g.Count(), g.Count(n => n.Status == "up"), g.Count(n => n.Drain is not null),
            g.Sum(n => n.Armed ?? 0L), g.Sum(n => n.Running ?? 0L), g.Sum(n => n.Queued ?? 0L))),
    ];
}

namespace Dcron.Core.Nodes;

/// <summary>A filter for nodes. A null criterion matches every node.</summary>
/// <param name="SearchText">Words that must each occur in the name, address, version or a tag, ignoring case.</param>
/// <param name="Tags">Each is <c>name=value</c>. A bare name matches any value, and <c>name=</c> matches nodes without
/// a value.</param>
/// <param name="Status">One of <see cref="Statuses"/>.</param>
public sealed record NodeQuery(string? SearchText, IReadOnlyList<string> Tags, string? Role, string? Status)
{
    public static readonly ImmutableArray<string> Statuses =
    [
        "up",
        "unreachable",
        "drained",
        "warned",
        "busy",
        "joining",
        "leaving",
        "linked",
        "member",
        "absent",
        "retired",
    ];

    /// <summary>Whether the filter asks for nodes that only the active scheduler knows.</summary>
    public bool SelectsOfflineNodes => Status is "absent" or "retired";

    public List<NodeView> Filter(IEnumerable<NodeView> nodes)
    {
        var words = (SearchText ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var tags = Tags.Select(tag => tag.Split('=', 2)).ToList();
        var candidates = nodes.Where(n => (Role is null || n.Roles.Contains(Role)) && HasStatus(n));
        return [.. candidates.Where(n => tags.All(t => HasTag(n, t)) && words.All(w => ContainsWord(n, w)))];
    }

    /// <summary>Sorts nodes that need attention first, then members, for lists that are truncated.</summary>
    public static IEnumerable<NodeView> OrderByUrgency(IEnumerable<NodeView> nodes) =>
        nodes.OrderBy(node =>
            node switch
            {
                { Status: not NodeStatus.Up } => 0,
                { Warning: not null } => 1,
                { IsLinked: false } => 2,
                _ => 3,
            }
        );

    private bool HasStatus(NodeView node) =>
        Status switch
        {
            null => true,
            "drained" => node.Drain is not null,
            "warned" => node.Warning is not null,
            "busy" => node.Running > 0,
            "linked" => node.IsLinked,
            "member" => node is { IsLinked: false, Offline: null },
            _ => node.Status.ToWireName() == Status,
        };

    private static bool HasTag(NodeView node, string[] tag) =>
        tag is [var name, var value] ? node.Tags.GetValueOrDefault(name, "") == value : node.Tags.ContainsKey(tag[0]);

    private static bool ContainsWord(NodeView node, string word) =>
        new[] { node.Name, node.Address, node.Version ?? "" }
            .Concat(node.Tags.Select(tag => $"{tag.Key}={tag.Value}"))
            .Any(text => text.Contains(word, StringComparison.OrdinalIgnoreCase));
}

/// <summary>Totals for the nodes that share one value of a tag.</summary>
/// <param name="TagValue">Null for the nodes without the tag.</param>
public sealed record NodeGroup(
    string? TagValue,
    int NodeCount,
    int UpNodeCount,
    int DrainedNodeCount,
    long ArmedAttemptCount,
    long RunningAttemptCount,
    long QueuedAttemptCount
)
{
    /// <summary>Groups nodes by a tag, ordered by value. Nodes without the tag come last.</summary>
    public static List<NodeGroup> GroupByTag(string tag, IEnumerable<NodeView> nodes) =>
        [
            .. nodes
                .GroupBy(n => n.Tags.GetValueOrDefault(tag))
                .OrderBy(g => g.Key is null)
                .ThenBy(g => g.Key, StringComparer.Ordinal)
                .Select(g => new NodeGroup(
                    g.Key,
                    g.Count(),
                    g.Count(n => n.Status == NodeStatus.Up),
                    g.Count(n => n.Drain is not null),
                    g.Sum(n => n.Armed ?? 0L),
                    g.Sum(n => n.Running ?? 0L),
                    g.Sum(n => n.Queued ?? 0L)
                )),
        ];
}

namespace Dcron.Core.Nodes;

/// <summary>Chooses the nodes of an execution. The choice is deterministic and stateless, and spreads many executions
/// evenly.</summary>
public static class Targeting
{
    private const int MaxRankedNodes = 20;

    /// <summary>Up to as many eligible nodes as the target requests. Empty if none is eligible.</summary>
    public static IReadOnlyList<NodeInfo> ChooseNodes(
        Target target,
        IReadOnlyList<NodeInfo> nodes,
        ExecutionId execution
    )
    {
        var eligible = GetEligibleNodes(target, nodes);
        if (target.Nodes is not { } wanted || wanted >= eligible.Count)
            return eligible;

        var start = ChooseIndex(eligible, execution);
        return wanted == 1 ? NodeList.AsSingleNodeList(eligible, start) : TakeWithWraparound(eligible, start, wanted);
    }

    /// <summary>One eligible node that is not in <paramref name="taken"/>; null when there is none.</summary>
    public static NodeInfo? ChooseUnusedNode(
        Target target,
        IReadOnlyList<NodeInfo> nodes,
        ExecutionId execution,
        IReadOnlyCollection<string> taken
    )
    {
        var free = GetUnusedNodes(target, nodes, taken);
        return free.Count == 0 ? null : free[ChooseIndex(free, execution)];
    }

    // A small group uses rendezvous hashing, so that work stays even while nodes come and go. With a remainder, all work
    // of a departed node moves to the one that has taken its position in the list.
    private static int ChooseIndex(IReadOnlyList<NodeInfo> nodes, ExecutionId execution)
    {
        var hash = ComputeExecutionHash(execution);
        if (nodes.Count > MaxRankedNodes)
            return (int)(hash % (ulong)nodes.Count);
        var best = (Rank: 0UL, Index: 0);
        for (var i = 0; i < nodes.Count; i++)
            if (StableHash.MixBits(hash ^ StableHash.Compute(nodes[i].Name)) is var rank && rank > best.Rank)
                best = (rank, i);
        return best.Index;
    }

    public static NodeInfo? FindNode(IReadOnlyList<NodeInfo> nodes, string name) => AsNodeList(nodes).Find(name);

    public static NodeInfo? FindNode(IReadOnlyList<NodeInfo> nodes, Incarnation process) =>
        AsNodeList(nodes).Find(process);

    public static bool Matches(Target target, NodeInfo node) => Matches(target, node.Name, node.Tags);

    public static bool Matches(Target target, string node, ImmutableSortedDictionary<string, string> tags) =>
        target.AllowedNodes?.Contains(node) != false && HasAllTags(tags, target.Tags);

    public static bool Matches(Target target, ImmutableSortedDictionary<string, string> tags) =>
        HasAllTags(tags, target.Tags);

    /// <summary>Explains why no node matched: the requirements and the closest nodes.</summary>
    public static string WhyNoEligibleNode(Target target, IReadOnlyList<NodeInfo> nodes) =>
        $"no eligible node: {DescribeMismatch(target, nodes)}";

    /// <summary>The explanation of <see cref="WhyNoEligibleNode"/> without its prefix, to complete a sentence about the
    /// target.</summary>
    public static string DescribeMismatch(Target target, IReadOnlyList<NodeInfo> nodes)
    {
        if (target.AllowedNodes is { } holders)
            return $"no node with this crontab line is up ({NameList.Summarize(holders)})";
        if (target.Tags.IsEmpty || nodes.Count == 0)
            return "no executor is up";
        return $"none of {nodes.Count} executors has {FormatTags(target.Tags)}"
            + DescribeClosestMatches(target, nodes)
            + ConnectorTag.GetInstallHintSuffix(target, nodes);
    }

    // Lists the nodes that lack the fewest tags, unless they lack all of them.
    private static string DescribeClosestMatches(Target target, IReadOnlyList<NodeInfo> nodes)
    {
        if (target.Tags.Count == 1)
            return "";
        var lacking = nodes.Select(n => (Node: n, Tags: target.Tags.Where(t => !HasTag(n, t)).ToList())).ToList();
        var least = lacking.Min(l => l.Tags.Count);
        if (least == target.Tags.Count)
            return "";
        var nearest = lacking.Where(l => l.Tags.Count == least).ToList();
        var more =
            nearest.Count > MaxListedClosestMatches ? $" and {nearest.Count - MaxListedClosestMatches} more" : "";
        var listed = nearest.Take(MaxListedClosestMatches).Select(l => $"{l.Node.Name} (lacks {FormatTags(l.Tags)})");
        return $"; nearest: {string.Join(", ", listed)}{more}";

        static bool HasTag(NodeInfo node, KeyValuePair<string, string> tag) =>
            node.Tags.TryGetValue(tag.Key, out var value) && value == tag.Value;
    }

    private const int MaxListedClosestMatches = 3;

    private static string FormatTags(IEnumerable<KeyValuePair<string, string>> tags) =>
        string.Join(" and ", tags.Select(t => $"{t.Key}={t.Value}"));

    internal static bool HasAllTags(
        ImmutableSortedDictionary<string, string> tags,
        ImmutableSortedDictionary<string, string> wanted
    )
    {
        foreach (var (key, value) in wanted)
            if (!tags.TryGetValue(key, out var has) || has != value)
                return false;
        return true;
    }

    public static IReadOnlyList<NodeInfo> GetEligibleNodes(Target target, IReadOnlyList<NodeInfo> nodes)
    {
        if (target.AllowedNodes is { } holders)
            return [.. holders.Select(name => FindNode(nodes, name)).OfType<NodeInfo>()];
        return nodes is NodeList indexed ? indexed.WithTags(target.Tags) : FilterMatching(target, nodes);
    }

    internal static IReadOnlyList<NodeInfo> GetUnusedNodes(
        Target target,
        IReadOnlyList<NodeInfo> nodes,
        IReadOnlyCollection<string> taken
    ) =>
        taken.Count == 0
            ? GetEligibleNodes(target, nodes)
            : [.. GetEligibleNodes(target, nodes).Where(n => !taken.Contains(n.Name))];

    /// <summary>Takes consecutive nodes, wrapping around at the end of the list.</summary>
    internal static IReadOnlyList<NodeInfo> TakeWithWraparound(IReadOnlyList<NodeInfo> nodes, int start, int count) =>
        [.. Enumerable.Range(0, count).Select(i => nodes[(start + i) % nodes.Count])];

    /// <summary>The hash of the execution ID's text, computed without allocating a string for each due time.</summary>
    internal static ulong ComputeExecutionHash(ExecutionId execution)
    {
        Span<char> text = stackalloc char[128];
        var ((year, month, day), time) = execution.Due.UtcDateTime;
        var date = year * 10_000 + month * 100 + day;
        var clock = time.Hour * 10_000 + time.Minute * 100 + time.Second;
        var invariant = CultureInfo.InvariantCulture;
        return
            execution.Suffix is null or ""
            && text.TryWrite(invariant, $"{execution.Job.Value}.{date:D8}T{clock:D6}Z", out var length)
            ? StableHash.Compute(text[..length])
            : StableHash.Compute(execution.ToString());
    }

    private static IReadOnlyList<NodeInfo> FilterMatching(Target target, IReadOnlyList<NodeInfo> nodes) =>
        [.. nodes.Where(n => Matches(target, n))];

    private static NodeList AsNodeList(IReadOnlyList<NodeInfo> nodes)
    {
        if (nodes is NodeList indexed)
            return indexed;
        indexed = new NodeList();
        foreach (var node in nodes)
            indexed.AddOrReplace(node);
        return indexed;
    }
}

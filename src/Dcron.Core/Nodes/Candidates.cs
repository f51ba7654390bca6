namespace Dcron.Core.Nodes;

/// <summary>The nodes that were eligible for an execution, and why the others were not.</summary>
/// <param name="Names">The first eligible nodes, ordered by name.</param>
/// <param name="Count">The total number of eligible nodes.</param>
/// <param name="Others">The first ineligible nodes.</param>
/// <param name="OtherCount">The total number of ineligible nodes.</param>
public sealed record Candidates(
    ImmutableArray<string> Names,
    int Count,
    ImmutableArray<RejectedCandidate> Others,
    int OtherCount
)
{
    public const int MaxListedNames = 10;

    internal const string DrainedReason = "it was being drained";

    /// <param name="standing">The executor states from <see cref="Roster.GetStatesAt"/>.</param>
    /// <param name="nonExecutors">Nodes without the executor role.</param>
    /// <param name="excluded">Returns why a matching node was still excluded, or null if it was not.</param>
    public static Candidates Evaluate(
        Target target,
        IReadOnlyDictionary<string, RosterChange> standing,
        IEnumerable<string> nonExecutors,
        Func<string, string?> excluded
    )
    {
        var names = new List<string>();
        var others = new List<RejectedCandidate>();
        // For a watched crontab job, nodes without its line are not listed, because they would crowd out the nodes that
        // have it.
        var holders = target.AllowedNodes?.ToHashSet();
        foreach (var (name, node) in standing)
        {
            if (node.Standing == NodeStanding.Gone || holders?.Remove(name) == false)
                continue;
            if ((WhyIneligible(target, node) ?? excluded(name)) is { } reason)
                others.Add(new RejectedCandidate(name, reason));
            else
                names.Add(name);
        }

        if (holders is not null)
            others.AddRange(holders.Select(name => new RejectedCandidate(name, "it was not connected")));
        else
            foreach (var name in nonExecutors.Where(name => !standing.ContainsKey(name)))
                others.Add(new RejectedCandidate(name, "it does not have the executor role"));
        others.Sort((a, b) => string.CompareOrdinal(a.Node, b.Node));
        return new([.. names.Take(MaxListedNames)], names.Count, [.. others.Take(MaxListedNames)], others.Count);
    }

    /// <summary>The target's tags that no node has, as <c>name=value</c>.</summary>
    public static ImmutableArray<string> FindUnmatchedTags(Target target, IEnumerable<RosterChange> nodes)
    {
        var known = nodes.Where(n => n.Standing != NodeStanding.Gone).ToList();
        return [.. target.Tags.Where(t => !known.Exists(n => HasTag(n, t))).Select(t => $"{t.Key}={t.Value}")];
    }

    private static string? WhyIneligible(Target target, RosterChange node)
    {
        var missing = target.Tags.Where(t => !HasTag(node, t)).Select(t => $"{t.Key}={t.Value}").ToList();
        if (missing.Count > 0)
            return $"it lacks the tag {string.Join(" and ", missing)}";
        return node.Standing switch
        {
            NodeStanding.Able => null,
            NodeStanding.Draining => DrainedReason,
            NodeStanding.Unreachable => "it was unreachable",
            NodeStanding.Unheard => "it had not connected since the scheduler changed",
            _ => throw new ArgumentOutOfRangeException(nameof(node), node.Standing, "Unknown node state."),
        };
    }

    private static bool HasTag(RosterChange node, KeyValuePair<string, string> tag) =>
        node.Tags.TryGetValue(tag.Key, out var has) && has == tag.Value;

    public bool Equals(Candidates? other) =>
        other is not null
        && Count == other.Count
        && OtherCount == other.OtherCount
        && Names.SequenceEqual(other.Names)
        && Others.SequenceEqual(other.Others);

    public override int GetHashCode() => HashCode.Combine(Count, OtherCount);
}

/// <summary>A node that was not eligible for an execution.</summary>
/// <param name="Reason">Why it was not eligible, phrased to follow a prefix such as "node n1: ".</param>
public sealed record RejectedCandidate(string Node, string Reason);

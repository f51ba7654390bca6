using System.Globalization;

namespace Dcron.Application.Dkron;

/// <summary>Converts Dkron job tags to and from a target. A node must have every tag, <c>value:n</c> selects n matching
/// nodes, and no tags means all nodes.</summary>
internal static class DkronTags
{
    // The default tags of every Dkron server. Jobs use them to mean "any one node".
    private static readonly ImmutableSortedDictionary<string, string> DefaultTags = new Dictionary<string, string>
    {
        ["role"] = "dkron",
        ["dc"] = "dc1",
        ["region"] = "global",
        ["server"] = "true",
    }.ToImmutableSortedDictionary(StringComparer.Ordinal);

    /// <param name="known">Whether any node in this cluster has a tag with that name. Such a tag is matched
    /// literally.</param>
    /// <exception cref="DkronRefusal">A node count is invalid, so no node would ever be chosen.</exception>
    public static Target ToTarget(ImmutableSortedDictionary<string, string>? tags, Func<string, bool> known)
    {
        var wanted = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        int? nodeCount = null;
        foreach (var (key, text) in tags ?? ImmutableSortedDictionary<string, string>.Empty)
        {
            var parts = text.Split(':');
            if (parts.Length == 2)
                nodeCount = Math.Min(nodeCount ?? int.MaxValue, ParseNodeCount(key, text, parts[1]));
            if (DefaultTags.GetValueOrDefault(key) != parts[0] || known(key))
                wanted[key] = parts[0];
        }

        return new Target(wanted.ToImmutable(), nodeCount);
    }

    /// <summary>Returns null if the target has no tags. Dkron cannot express "any one node" without a tag.</summary>
    public static ImmutableSortedDictionary<string, string>? ToTags(Target target)
    {
        if (target.Tags.IsEmpty)
            return null;
        var first = target.Tags.Keys.First();
        return target.Nodes is { } nodes
            ? target.Tags.SetItem(first, string.Create(CultureInfo.InvariantCulture, $"{target.Tags[first]}:{nodes}"))
            : target.Tags;
    }

    private static int ParseNodeCount(string key, string text, string count) =>
        int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && number is > 0 and <= 10_000
            ? number
            : throw new DkronRefusal(
                $"Job validation failed: the tag '{key}' is '{text}', and behind its colon is no number of nodes from 1 to 10000; the job would never run."
            );
}

namespace Dcron.Core.Nodes;

/// <summary>Builds <see cref="NodeView.Problems"/>. The keys are the check names of <c>dcron doctor</c>.</summary>
public static class NodeProblems
{
    public const int MaxTextLength = 600;

    public const int MaxNodesWithDetails = 20;

    /// <summary>The key for problems that <c>NameClashes</c> reports.</summary>
    public const string NameClashKey = "names";

    /// <summary>The key for problems that <see cref="NodeProfile.Exposure"/> reports.</summary>
    public const string SecurityKey = "security";

    // The separator is not a line break, which sanitizing would remove, nor a semicolon, which can occur within a
    // problem's text.
    private const string Separator = " | ";

    public static ImmutableSortedDictionary<string, string> None => ImmutableSortedDictionary<string, string>.Empty;

    /// <param name="shim">Why the node's commands cannot start, cannot be adopted or were recently lost, with the
    /// remedy.</param>
    public static ImmutableSortedDictionary<string, string> Create(
        string? shim,
        NodeProfile? profile,
        string? crontabs = null
    )
    {
        var problems = shim is null ? None : None.Add("shim", TruncateAndSanitize(shim));
        if (crontabs is not null)
            problems = problems.Add("crontabs", TruncateAndSanitize(crontabs));
        if (profile?.CertificateProblem is { } expiry)
            problems = problems.Add("certificates", TruncateAndSanitize(expiry));
        if (profile?.Exposure is { } exposure)
            problems = problems.Add(SecurityKey, TruncateAndSanitize(exposure));
        return profile?.ReloadProblem is { } reload ? problems.Add("reload", TruncateAndSanitize(reload)) : problems;
    }

    /// <summary>Joins as many complete problems as fit, followed by the number of omitted ones.</summary>
    public static string Join(IReadOnlyList<string> problems)
    {
        var length = More(99999).Length;
        var fitting = problems
            .TakeWhile(problem => (length += problem.Length + Separator.Length) <= MaxTextLength)
            .Count();
        var shown = Math.Max(1, fitting);
        var listed = shown < problems.Count ? problems.Take(shown).Append(More(problems.Count - shown)) : problems;
        return TruncateAndSanitize(string.Join(Separator, listed));

        static string More(int count) => $"{count} more in the node's log";
    }

    /// <summary>Splits the texts that <see cref="Join"/> produced, and groups the nodes by problem. A faulty file that
    /// was deployed to many nodes is then listed once.</summary>
    /// <param name="nodes">A node's problems are null if it has none, and empty if <see cref="LimitProblemDetails"/>
    /// has removed them.</param>
    public static ILookup<string, string> GroupNodesByProblem(IEnumerable<(string Name, string? Problems)> nodes) =>
        (
            from node in nodes
            from problem in node.Problems is "" ? ["see the log for the problems"] : Split(node.Problems)
            select (problem, node.Name)
        ).ToLookup(each => each.problem, each => each.Name);

    public static string[] Split(string? joined) => joined?.Split(Separator) ?? [];

    /// <summary>The text comes from another node and is shown in a terminal, so it must be one short line without
    /// control characters.</summary>
    public static string TruncateAndSanitize(string text) =>
        Excerpt.Truncate(text, MaxTextLength).ReplaceControlCharacters();

    /// <summary>Only the first few nodes keep their problem texts. One bad file may affect thousands of nodes, and the
    /// node list must fit into one message.</summary>
    public static IEnumerable<NodeView> LimitProblemDetails(IEnumerable<NodeView> nodes)
    {
        // Count per check, so that advice on every node cannot hide one node's real problem.
        Dictionary<string, int> seen = [];
        string Limit(KeyValuePair<string, string> problem) =>
            (seen[problem.Key] = seen.GetValueOrDefault(problem.Key) + 1) <= MaxNodesWithDetails ? problem.Value : "";
        foreach (var node in nodes)
            yield return node.Problems.IsEmpty
                ? node
                : node with
                {
                    Problems = node.Problems.ToDictionary(problem => problem.Key, Limit).ToImmutableSortedDictionary(),
                };
    }
}

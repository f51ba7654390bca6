namespace Dcron.Ui.Editor;

/// <summary>Converts a map to and from text with one <c>name=value</c> or <c>name: value</c> per line.</summary>
internal static class KeyValueLines
{
    private static readonly string[] MapFieldPaths = ["labels", "work.environment", "work.headers", "target.tags"];

    public static string Format(JsonNode? map) => string.Join('\n', (map as JsonObject ?? []).Select(FormatLine));

    /// <summary>
    /// A line without a separator becomes a name with the value null, which <see cref="FindMissingValues"/> reports.
    /// </summary>
    /// <param name="before">The previous map. Unchanged lines keep their meaning, because a name set through the API
    /// may contain a separator.</param>
    public static JsonObject Parse(string text, JsonNode? before)
    {
        var known = (before as JsonObject ?? []).Where(pair => pair.Value is not null).ToLookup(FormatLine);
        var map = new JsonObject();
        foreach (var line in text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (known[line].FirstOrDefault() is { Value: { } value } same)
                map[same.Key] = JobDraft.FormatValue(value);
            else if (FindSeparator(line) is >= 0 and var at)
                map[line[..at].TrimEnd()] = line[(at + 1)..].TrimStart();
            else
                map[line] = null;
        }

        return map;
    }

    /// <summary>Reports names without a value, which the server would silently drop.</summary>
    public static IEnumerable<Problem> FindMissingValues(Func<string, JsonNode?> find) =>
        from path in MapFieldPaths
        from pair in find(path) as JsonObject ?? []
        where pair.Value is null
        select new Problem(
            path,
            $"has no value for '{Excerpt.TruncateForErrorMessage(pair.Key)}'; write name=value, or name= for an empty value"
        );

    private static string FormatLine(KeyValuePair<string, JsonNode?> pair) =>
        pair.Value is null ? pair.Key : $"{pair.Key}={JobDraft.FormatValue(pair.Value)}";

    // "Authorization: Basic YQ==" splits at its colon, and "k8s:app=web" at its equals sign.
    private static int FindSeparator(string line)
    {
        var equals = line.IndexOf('=');
        var colon = line.IndexOf(": ", StringComparison.Ordinal);
        if (colon >= 0 && (equals < 0 || colon < equals))
            return colon;
        return equals >= 0 ? equals : line.TrimEnd(':').IndexOf(':');
    }
}

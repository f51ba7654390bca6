namespace Dcron.Ui.Editor;

/// <summary>Suggestions for a multi-value field, where a browser datalist would replace all values.</summary>
internal static class FieldSuggestions
{
    private const int MaxSuggestions = 4;

    /// <summary>Suggests completions of the last entry, or else additional entries. Each suggestion includes the
    /// field's full text after it is applied.</summary>
    public static List<(string Entry, string Text)> Suggest(string text, FieldKind kind, IEnumerable<string> known)
    {
        var separator = kind == FieldKind.Pairs ? "\n" : ", ";
        var written = text.Split(separator[0], StringSplitOptions.TrimEntries);
        var completing = known.Contains(written[^1]) ? [] : After(written[..^1], written[^1]);
        return completing.Count > 0 ? completing : After(written, "");

        List<(string, string)> After(string[] kept, string begun)
        {
            var matches = known.Where(entry => entry.Contains(begun, StringComparison.OrdinalIgnoreCase));
            var unused = matches.Where(entry => !kept.Any(other => GetEntryName(other) == GetEntryName(entry)));
            var before = kept.Where(other => other.Length > 0);
            return [.. unused.Take(MaxSuggestions).Select(one => (one, string.Join(separator, before.Append(one))))];
        }
    }

    private static string GetEntryName(string entry) => entry.Split('=')[0];
}

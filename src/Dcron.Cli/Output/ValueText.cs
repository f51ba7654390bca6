namespace Dcron.Cli.Output;

/// <summary>Formats response values for display.</summary>
internal static class ValueText
{
    /// <summary>Uses the API's format, which includes milliseconds only if they are non-zero.</summary>
    public static string ToDisplayText(this DateTimeOffset at) =>
        at.Millisecond == 0 ? Instants.Format(at) : Instants.FormatWithMilliseconds(at);

    public static string ToDisplayText(this DateOnly day) => day.ToString("O");

    /// <summary>Formats pairs as <c>a=1 b=2</c>.</summary>
    public static string ToDisplayText(this IReadOnlyDictionary<string, string> pairs) =>
        string.Join(' ', pairs.Select(pair => $"{pair.Key}={pair.Value}"));

    /// <summary>Formats a string, number or time. Null becomes an empty string.</summary>
    public static string Format(object? value) =>
        value is DateTimeOffset at ? at.ToDisplayText() : value?.ToString() ?? "";

    /// <summary>Formats the <c>change</c> field of a PUT response.</summary>
    public static string FormatChangeKind(string? change) => change is "none" ? "unchanged" : change ?? "";

    /// <summary>An outcome in the words of the web UI. Any other state is unchanged.</summary>
    public static string FormatOutcome(string name, string reason) =>
        Enum.TryParse<Outcome>(name, out var outcome)
        && StatusWords.ForOutcome(outcome, reason.Length == 0 ? null : reason) is var words
            ? char.ToUpperInvariant(words[0]) + words[1..]
            : name;
}

namespace Dcron.Core.Causes;

/// <summary>Splits a run's output into lines for quoting and comparison.</summary>
public static partial class OutputLines
{
    private const int MaxLineLength = 300;
    private const RegexOptions PatternOptions = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;

    /// <summary>Removes colours, control characters and empty lines, and truncates long lines.</summary>
    public static List<string> SplitAndSanitize(string? output) =>
        [.. GetNonEmptyLines(output).Select(line => Truncate(line, 0))];

    /// <summary>The lines that contain the text, ignoring case. Long lines are truncated around the match.</summary>
    public static IEnumerable<string> FindLinesContaining(string? output, string text) =>
        from line in GetNonEmptyLines(output)
        let at = line.IndexOf(text, StringComparison.OrdinalIgnoreCase)
        where at >= 0
        select Truncate(line, at + text.Length > MaxLineLength ? Math.Max(0, at - 40) : 0);

    /// <summary>The line that most likely explains a failure, without its timestamp and log level. Null if there is no
    /// output.</summary>
    public static string? FindCause(List<string> lines) =>
        CauseExtractor.FindCauseLine(lines.FindAll(line => !OutputNotes.IsNote(line)));

    /// <summary>The lines that do not occur in the earlier run, ignoring numbers.</summary>
    public static IEnumerable<string> FindNewLines(List<string> lines, List<string> before)
    {
        var known = before.Select(line => NumberOrHexIdRegex().Replace(line, "#")).ToHashSet();
        return lines.Where(line => !known.Contains(NumberOrHexIdRegex().Replace(line, "#")));
    }

    /// <summary>Equal for lines with the same cause: ignores times, IDs and file names. Not for display.</summary>
    public static string ToGroupingKey(string line) => CauseGrouping.ToGroupingKey(line);

    public static string StripControlSequences(string text) => ControlSequenceRegex().Replace(text, "");

    /// <summary>Keeps only the text after a line's last carriage return, such as a progress bar's final
    /// state.</summary>
    public static IEnumerable<string> RenderAsTerminalLines(string output) =>
        StripControlSequences(output).Split('\n').Select(line => line.TrimEnd().Split('\r')[^1]);

    private static IEnumerable<string> GetNonEmptyLines(string? output) =>
        RenderAsTerminalLines(output ?? "").Where(line => line != "");

    internal static string Truncate(string line, int from) =>
        Excerpt.TakeAndAppendEllipsis(Excerpt.Tail(line, line.Length - from), MaxLineLength);

    // Stored output has U+241B in place of ESC, and U+2407 in place of BEL.
    [GeneratedRegex(
        @"[\e\u241B](\[[0-?]*[ -/]*[@-~]|[\]_][^\a\e\u2407\u241B\n]*([\a\u2407]|[\e\u241B]\\)?|\(.)?|[\p{Cc}-[\t\r\n]]",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex ControlSequenceRegex();

    [GeneratedRegex(@"\b[0-9a-f-]{8,}\b|\d[\d.,]*", PatternOptions, Timeout.Infinite)]
    private static partial Regex NumberOrHexIdRegex();
}

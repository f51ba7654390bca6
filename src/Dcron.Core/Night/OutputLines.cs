using System.Text.RegularExpressions;
using Dcron.Core.Work;

namespace Dcron.Core.Night;

/// <summary>What a run wrote, as lines that can be quoted and compared.</summary>
public static partial class OutputLines
{
    private const int MaxLength = 300;
    private const int NearTheEnd = 60;
    private const int Patience = 10_000;
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;

    /// <summary>Without colours, control characters and empty lines; long ones are cut.</summary>
    public static List<string> Of(string? output) => [.. Whole(output).Select(line => Cut(line, 0))];

    /// <summary>The lines that hold a text, whatever its case; long ones are cut around it.</summary>
    public static IEnumerable<string> With(string? output, string text) =>
        from line in Whole(output)
        let at = line.IndexOf(text, StringComparison.OrdinalIgnoreCase)
        where at >= 0
        select Cut(line, at + text.Length > MaxLength ? Math.Max(0, at - 40) : 0);

    /// <summary>The line that most likely tells why a run failed: the last that names an error, else the last. Null: there is none.</summary>
    public static string? Cause(List<string> lines)
    {
        // Frames of a stack are indented, and often have "error" in a name.
        var end = lines.TakeLast(NearTheEnd).Select(Unmarked).Where(line => !char.IsWhiteSpace(line[0])).ToList();
        var cause = (end.FindLast(Error().IsMatch) ?? end.FindLast(Complaint().IsMatch) ?? end.LastOrDefault() ?? lines.LastOrDefault())?.Trim();
        return cause is not null && Preamble().Replace(cause, "") is { Length: > 0 } bare ? bare : cause;
    }

    /// <summary>The lines of which the other run had none, their numbers aside.</summary>
    public static IEnumerable<string> New(List<string> lines, List<string> before)
    {
        var known = before.Select(line => Number().Replace(line, "#")).ToHashSet();
        return lines.Where(line => !known.Contains(Number().Replace(line, "#")));
    }

    /// <summary>Without what differs from run to run: times, lengths, ids. Short numbers stay, since 404 is not 500 and db1 is not db2.</summary>
    public static string Shape(string line) => Fleeting().Replace(line, "#");

    /// <summary>Without anything that a terminal would act on.</summary>
    public static string Plain(string text) => Control().Replace(text, "");

    private static IEnumerable<string> Whole(string? output) => Plain(output ?? "").Split('\n', '\r').Select(line => line.TrimEnd()).Where(line => line != "");

    private static string Unmarked(string line) =>
        line.StartsWith(ShellWork.StderrMark.TrimEnd(), StringComparison.Ordinal) ? (line + "  ")[ShellWork.StderrMark.Length..] : line;

    private static string Cut(string line, int from)
    {
        if (from > 0) line = "…" + line[(char.IsLowSurrogate(line[from]) ? from + 1 : from)..];
        return line.Length <= MaxLength ? line : line[..(char.IsLowSurrogate(line[MaxLength]) ? MaxLength - 1 : MaxLength)] + "…";
    }

    [GeneratedRegex(@"\e\[[0-?]*[ -/]*[@-~]|\e[\]_][^\a\e\n]*(\a|\e\\)?|\e\(.|[\p{Cc}-[\t\r\n]]", RegexOptions.ExplicitCapture, Patience)]
    private static partial Regex Control();

    [GeneratedRegex(@"(error|exception|fatal|panic)\]?:|\b(?-i:ERROR|FATAL)\b", Options, Patience)]
    private static partial Regex Error();

    [GeneratedRegex(@"\b(error|failed|cannot|can't|could not|unable|denied|refused|not found|no such|no space|not exist|timed out)\b", Options, Patience)]
    private static partial Regex Complaint();

    [GeneratedRegex(
        @"^(\[?(\d{4}-\d\d-\d\d[T ])?\d\d:\d\d:\d\d[\d.,:+Z-]*\]?\s+)?(\[(error|fatal)\]:?\s*|(error|fatal):\s*|(?-i:ERROR)\s+)?", Options, Patience)]
    private static partial Regex Preamble();

    [GeneratedRegex(@"\b[0-9a-f-]{8,}\b|\d[\d.,]*", Options, Patience)]
    private static partial Regex Number();

    [GeneratedRegex(@"\d{4}-\d\d-\d\d|\d\d:\d\d(:\d\d)?([.,]\d+)?|\b[0-9a-f-]{8,}\b|\b\d+(\.\d+)? ?(ms|s|seconds)\b|\d{4,}", Options, Patience)]
    private static partial Regex Fleeting();
}

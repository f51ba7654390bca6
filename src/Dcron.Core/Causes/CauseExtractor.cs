using System.Text.RegularExpressions;
using Dcron.Core.Work;

namespace Dcron.Core.Causes;

/// <summary>
/// Picks the line of a failed run's output that most likely states the cause: the last line of the highest rank.
/// </summary>
internal static partial class CauseExtractor
{
    // Java prints up to 1,024 frames for each exception of a chain.
    private const int MaxLines = 5000;

    // An error that more ordinary lines follow was probably not fatal.
    private const int MaxDistance = 60;
    private const RegexOptions Exact = RegexOptions.ExplicitCapture;
    private const RegexOptions AnyCase = RegexOptions.IgnoreCase | Exact;

    private enum Rank
    {
        /// <summary>A stack frame, a source excerpt or another indented continuation.</summary>
        Detail,

        /// <summary>Printed after every failure of a tool, whatever the cause.</summary>
        Trailer,
        Ordinary,

        /// <summary>Reports a failure that an earlier line usually explains.</summary>
        Consequence,
        Complaint,
        Error,
    }

    public static string? Find(List<string> output)
    {
        var lines = output
            .TakeLast(MaxLines)
            .Select(line => RemoveStderrMark(OutputLines.Truncate(line, 0)))
            .Where(line => !string.IsNullOrWhiteSpace(line))
            .ToList();
        (Rank Rank, string Line)? best = null;
        for (int i = lines.Count - 1, remaining = MaxDistance; i >= 0 && remaining > 0 && best?.Rank != Rank.Error; i--)
        {
            var rank = RankLine(lines, i);
            if (best is null || rank > best.Value.Rank)
                best = (rank, lines[i]);
            // tar and rsync continue after an error, and may list thousands of files before they exit.
            if (
                rank is Rank.Trailer or Rank.Consequence
                && lines[i].Contains("previous errors", StringComparison.Ordinal)
            )
                remaining = MaxLines;
            else if (rank is Rank.Ordinary or Rank.Complaint)
                remaining--;
        }

        return best is { Line: var cause } ? StripPreamble(cause) : null;
    }

    /// <summary>
    /// Whether the line only says that a tool failed. Two jobs with such a line may have different causes.
    /// </summary>
    public static bool IsTrailer(string line) => Trailer().IsMatch(line);

    private static Rank RankLine(List<string> lines, int at)
    {
        var line = lines[at];
        var isIndented = char.IsWhiteSpace(line[0]);
        if (isIndented && Frame().IsMatch(line))
            return Rank.Detail;
        var message = StripPreamble(line);
        if (IsTrailer(message))
            return Rank.Trailer;
        if (at > 0 && DbtHeading().IsMatch(lines[at - 1]))
            return Rank.Error;
        if (line.AsSpan().TrimStart().StartsWith("[cause]: ", StringComparison.Ordinal))
            return Rank.Error;
        if (isIndented && !ExceptionName().IsMatch(message))
            return Rank.Detail;
        if (Consequence().IsMatch(message))
            return Rank.Consequence;
        if (ExceptionName().IsMatch(message) || EndsTraceback(lines, at))
            return Rank.Error;
        if (Informational().IsMatch(line))
            return Rank.Ordinary;
        var text = ZeroCount().Replace(line, "");
        return Error().IsMatch(text) ? Rank.Error
            : Complaint().IsMatch(text) ? Rank.Complaint
            : Rank.Ordinary;
    }

    // A Python exception can have any name. It is the first line after the frames, each of which has at most a few
    // lines of source.
    private static bool EndsTraceback(List<string> lines, int at)
    {
        for (var i = at - 1; i >= Math.Max(0, at - 8) && lines[i][0] == ' '; i--)
            if (lines[i].StartsWith("  File \"", StringComparison.Ordinal))
                return true;
        return false;
    }

    private static string StripPreamble(string line) =>
        Preamble().Replace(line.Trim(), "") is { Length: > 0 } message ? message : line.Trim();

    private static string RemoveStderrMark(string line) =>
        line.StartsWith(ShellWork.StderrMark.TrimEnd(), StringComparison.Ordinal)
            ? (line + "  ")[ShellWork.StderrMark.Length..]
            : line;

    [GeneratedRegex(@"^\s+(at |File "")", Exact, Timeout.Infinite)]
    private static partial Regex Frame();

    [GeneratedRegex(
        @"^(g?make(\[\d+\])?: (\*\*\* \[.*\] Error \d+$|\*\*\* (Waiting for|Deleting file)|(Entering|Leaving) directory|Target .* not remade)"
            + @"|tar( \(child\))?: (Error is not recoverable|Exiting with failure status|Child returned status)"
            + @"|Node\.js v\d|Done\. PASS=\d|Completed with \d+ error)",
        Exact,
        Timeout.Infinite
    )]
    private static partial Regex Trailer();

    [GeneratedRegex(
        @"^rsync error: |^rsync: connection unexpectedly closed|\bBroken pipe\b|\bcurrent transaction is aborted\b|\breturned non-zero exit status\b"
            + @"|^([\w-]+ ){0,2}(failed|exited)( with (exit )?(code|status) \d+)?[.!]?$",
        AnyCase,
        Timeout.Infinite
    )]
    private static partial Regex Consequence();

    // dbt names the model in one line and gives the database's message, indented, in the next.
    [GeneratedRegex(@"\b(Database|Runtime|Compilation) Error in (model|test|seed|snapshot) ", Exact, Timeout.Infinite)]
    private static partial Regex DbtHeading();

    [GeneratedRegex(
        @"^([\w$]+\.)*([A-Z][\w$]*)?(Exception|Error)( \([\w-]+\)| \[\w+\])?(: |$)",
        Exact,
        Timeout.Infinite
    )]
    private static partial Regex ExceptionName();

    [GeneratedRegex(@"^[\d\s\[\]:.,TZ+-]*(INFO|DEBUG|TRACE)\b", Exact, Timeout.Infinite)]
    private static partial Regex Informational();

    [GeneratedRegex(
        @"\b(error|failed)[:=] ?0(?![\w.])|(?<![\w.:] ?)0 (error|failed)\b|, 0 (error|failed)\b",
        AnyCase,
        Timeout.Infinite
    )]
    private static partial Regex ZeroCount();

    [GeneratedRegex(
        @"(error|exception|fatal|panic)\]?:|(?-i:\b(ERROR|FATAL|CRITICAL)\b(?!=)|^Caused by: |^Exception in thread |^g?make\S*: \*\*\* )",
        AnyCase,
        Timeout.Infinite
    )]
    private static partial Regex Error();

    // The lookarounds exclude file names such as docs/error.html.
    [GeneratedRegex(
        @"(?<![\w/.-])(error|failed|cannot|can't|could not|unable|denied|refused|not found|no such|no space|not exist|timed out"
            + @"|quota exceeded|read-only file system|out of memory)(?![\w/-]|\.\w)",
        AnyCase,
        Timeout.Infinite
    )]
    private static partial Regex Complaint();

    [GeneratedRegex(
        @"^(\[?(\d{4}-\d\d-\d\d[T ])?\d\d:\d\d:\d\d[\d.,:+Z-]*\]?\s+)?"
            + @"(Caused by: |Exception in thread ""[^""]*"" |Unhandled exception\. |---> |\[cause\]: )?"
            + @"(\[(error|fatal)\]:?\s*|(error|fatal):\s*|(?-i:ERROR)\s+)?",
        AnyCase,
        Timeout.Infinite
    )]
    private static partial Regex Preamble();
}

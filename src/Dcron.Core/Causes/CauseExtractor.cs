using Dcron.Core.Work;

namespace Dcron.Core.Causes;

/// <summary>Picks the line of a failed run's output that most likely states the cause: the last line of the highest
/// rank.</summary>
internal static partial class CauseExtractor
{
    // Java prints up to 1,024 frames for each exception of a chain.
    private const int MaxLinesToScan = 5000;

    // An error line that is followed by more than this many ordinary lines was probably not fatal.
    private const int MaxOrdinaryLinesAfterError = 60;
    private const RegexOptions CaseSensitiveOptions = RegexOptions.ExplicitCapture;
    private const RegexOptions IgnoreCaseOptions = RegexOptions.IgnoreCase | CaseSensitiveOptions;

    private enum Rank
    {
        /// <summary>A stack frame, a source excerpt or another indented continuation.</summary>
        ContinuationLine,

        /// <summary>Printed after every failure of a tool, whatever the cause.</summary>
        GenericFailure,
        Ordinary,

        /// <summary>Reports a failure that an earlier line usually explains.</summary>
        SecondaryError,
        FailureKeyword,
        Error,
    }

    public static string? FindCauseLine(List<string> output)
    {
        var lines = output
            .TakeLast(MaxLinesToScan)
            .Select(line => StripStderrPrefix(OutputLines.Truncate(line, 0)))
            .Where(line => !string.IsNullOrWhiteSpace(line))
            .ToList();
        (Rank Rank, string Line)? best = null;
        var remaining = MaxOrdinaryLinesAfterError;
        for (var i = lines.Count - 1; i >= 0 && remaining > 0 && best?.Rank != Rank.Error; i--)
        {
            var rank = RankLine(lines, i);
            if (best is null || rank > best.Value.Rank)
                best = (rank, lines[i]);
            // tar and rsync continue after an error, and may list thousands of files before they exit. If a summary
            // line mentions "previous errors", search much further back.
            var isSummary = rank is Rank.GenericFailure or Rank.SecondaryError;
            if (isSummary && lines[i].Contains("previous errors", StringComparison.Ordinal))
                remaining = MaxLinesToScan;
            else if (rank is Rank.Ordinary or Rank.FailureKeyword)
                remaining--;
        }

        return best is { Line: var cause } ? StripLogPrefix(cause) : null;
    }

    /// <summary>Whether the line only says that a tool failed. Two jobs with such a line may have different
    /// causes.</summary>
    public static bool IsGenericFailureLine(string line) => GenericFailureRegex().IsMatch(line);

    private static Rank RankLine(List<string> lines, int at)
    {
        var line = lines[at];
        var isIndented = char.IsWhiteSpace(line[0]);
        if (isIndented && StackFrameRegex().IsMatch(line))
            return Rank.ContinuationLine;
        var message = StripLogPrefix(line);
        if (IsGenericFailureLine(message))
            return Rank.GenericFailure;
        if (at > 0 && DbtErrorHeadingRegex().IsMatch(lines[at - 1]))
            return Rank.Error;
        if (line.AsSpan().TrimStart().StartsWith("[cause]: ", StringComparison.Ordinal))
            return Rank.Error;
        if (isIndented && !ExceptionNameRegex().IsMatch(message))
            return Rank.ContinuationLine;
        if (SecondaryErrorRegex().IsMatch(message))
            return Rank.SecondaryError;
        if (ExceptionNameRegex().IsMatch(message) || EndsPythonTraceback(lines, at))
            return Rank.Error;
        if (InfoLogLevelRegex().IsMatch(line))
            return Rank.Ordinary;
        var text = ZeroErrorCountRegex().Replace(line, "");
        return ExplicitErrorRegex().IsMatch(text) ? Rank.Error
            : FailureKeywordRegex().IsMatch(text) ? Rank.FailureKeyword
            : Rank.Ordinary;
    }

    // A Python exception can have any name. It is the first line after the frames, each of which has at most a few
    // lines of source.
    private static bool EndsPythonTraceback(List<string> lines, int at)
    {
        for (var i = at - 1; i >= Math.Max(0, at - 8) && lines[i][0] == ' '; i--)
            if (lines[i].StartsWith("  File \"", StringComparison.Ordinal))
                return true;
        return false;
    }

    private static string StripLogPrefix(string line) =>
        LogPrefixRegex().Replace(line.Trim(), "") is { Length: > 0 } message ? message : line.Trim();

    private static string StripStderrPrefix(string line) =>
        line.StartsWith(ShellWork.StderrLinePrefix.TrimEnd(), StringComparison.Ordinal)
            ? (line + "  ")[ShellWork.StderrLinePrefix.Length..]
            : line;

    [GeneratedRegex(@"^\s+(at |File "")", CaseSensitiveOptions, Timeout.Infinite)]
    private static partial Regex StackFrameRegex();

    [GeneratedRegex(
        @"^(g?make(\[\d+\])?: (\*\*\* \[.*\] Error \d+$|\*\*\* (Waiting for|Deleting file)|(Entering|Leaving) directory|Target .* not remade)"
            + @"|tar( \(child\))?: (Error is not recoverable|Exiting with failure status|Child returned status)"
            + @"|Node\.js v\d|Done\. PASS=\d|Completed with \d+ error)",
        CaseSensitiveOptions,
        Timeout.Infinite
    )]
    private static partial Regex GenericFailureRegex();

    [GeneratedRegex(
        @"^rsync error: |^rsync: connection unexpectedly closed|\bBroken pipe\b|\bcurrent transaction is aborted\b|\breturned non-zero exit status\b"
            + @"|^([\w-]+ ){0,2}(failed|exited)( with (exit )?(code|status) \d+)?[.!]?$",
        IgnoreCaseOptions,
        Timeout.Infinite
    )]
    private static partial Regex SecondaryErrorRegex();

    // dbt names the model in one line and gives the database's message, indented, in the next.
    [GeneratedRegex(
        @"\b(Database|Runtime|Compilation) Error in (model|test|seed|snapshot) ",
        CaseSensitiveOptions,
        Timeout.Infinite
    )]
    private static partial Regex DbtErrorHeadingRegex();

    [GeneratedRegex(
        @"^([\w$]+\.)*([A-Z][\w$]*)?(Exception|Error)( \([\w-]+\)| \[\w+\])?(: |$)",
        CaseSensitiveOptions,
        Timeout.Infinite
    )]
    private static partial Regex ExceptionNameRegex();

    [GeneratedRegex(@"^[\d\s\[\]:.,TZ+-]*(INFO|DEBUG|TRACE)\b", CaseSensitiveOptions, Timeout.Infinite)]
    private static partial Regex InfoLogLevelRegex();

    [GeneratedRegex(
        @"\b(error|failed)[:=] ?0(?![\w.])|(?<![\w.:] ?)0 (error|failed)\b|, 0 (error|failed)\b",
        IgnoreCaseOptions,
        Timeout.Infinite
    )]
    private static partial Regex ZeroErrorCountRegex();

    [GeneratedRegex(
        @"(error|exception|fatal|panic)\]?:|(?-i:\b(ERROR|FATAL|CRITICAL)\b(?!=)|^Caused by: |^Exception in thread |^g?make\S*: \*\*\* )",
        IgnoreCaseOptions,
        Timeout.Infinite
    )]
    private static partial Regex ExplicitErrorRegex();

    // The lookarounds exclude file names such as docs/error.html.
    [GeneratedRegex(
        @"(?<![\w/.-])(error|failed|cannot|can't|could not|unable|denied|refused|not found|no such|no space|not exist|timed out"
            + @"|quota exceeded|read-only file system|out of memory)(?![\w/-]|\.\w)",
        IgnoreCaseOptions,
        Timeout.Infinite
    )]
    private static partial Regex FailureKeywordRegex();

    [GeneratedRegex(
        @"^(\[?(\d{4}-\d\d-\d\d[T ])?\d\d:\d\d:\d\d[\d.,:+Z-]*\]?\s+)?"
            + @"(Caused by: |Exception in thread ""[^""]*"" |Unhandled exception\. |---> |\[cause\]: )?"
            + @"(\[(error|fatal)\]:?\s*|(error|fatal):\s*|(?-i:ERROR)\s+)?",
        IgnoreCaseOptions,
        Timeout.Infinite
    )]
    private static partial Regex LogPrefixRegex();
}

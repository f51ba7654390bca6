using Dcron.Core.Schedules;

namespace Dcron.Core.Crontabs;

/// <summary>Finds lines that cron accepts but probably runs differently than intended. The watcher, the <c>crontab</c>
/// command and the import share these warnings. Viewers see them, so they never quote a value or a command.</summary>
internal static partial class CrontabMistakes
{
    public static IEnumerable<string> CheckVariable(string name, string value, bool isQuoted = false)
    {
        if (VariableExpansionPattern().IsMatch(value))
            yield return "neither cron nor Dcron expands '$' in a value, so commands get the literal text; write the value out";
        if (!isQuoted && HasInlineComment(name, value))
            yield return "inline comments are not supported, so the comment is part of the value; move it to its own line, or quote the value to keep the #";
    }

    /// <summary>"Build #5" and "#ops #dev" are values, except in cron's own settings.</summary>
    public static bool HasInlineComment(string name, string value)
    {
        var isSetting =
            name is CrontabLineEnvironment.ShellVariable or "HOME" or "PATH" or CrontabLineEnvironment.MailToVariable;
        var words = value.Split(' ', '\t');
        // After a number, as in "30 #30 seconds" or "3# times", the sign cannot be part of a title.
        if (words.Length > 1 && value.Split('#') is [var before, _, ..] && long.TryParse(before, out _))
            return true;
        return words.Any(word =>
            word switch
            {
                "#" or ['#', '#', ..] => words.Length > 1,
                ['#', var next, ..] => isSetting || (value[0] != '#' && !char.IsAsciiDigit(next)),
                _ => false,
            }
        );
    }

    /// <param name="raw">The command with its percent signs not yet decoded.</param>
    /// <param name="shell">Null for the default shell.</param>
    public static IEnumerable<string> CheckCommand(string raw, string? shell)
    {
        var command = CrontabCommand.Decode(raw).Command;
        if (UnescapedPercent.IsProbablyLiteral(raw))
            yield return "the first % ends the command, and the rest becomes its standard input; write \\% for a literal %";
        var isPlainSh = shell?.Split('/')[^1] is null or "sh" or "dash";
        var unquotedShText = isPlainSh ? QuoteOrCommentPattern().Replace(command, "") : "";
        if (SourceCommandPattern().IsMatch(unquotedShText))
            yield return "'source' needs bash, and /bin/sh may not have it; write '. FILE', or set SHELL=/bin/bash";
        if (unquotedShText.Contains("&>", StringComparison.Ordinal))
            yield return "'&>' needs bash: /bin/sh may run the command in the background and lose its exit code; write '> FILE 2>&1', or set SHELL=/bin/bash";
    }

    /// <summary>
    /// Detects the six or seven time fields of other schedulers and suggests a cron equivalent. Null if there are only
    /// five.
    /// </summary>
    /// <param name="rest">The text after the first five fields.</param>
    public static string? CheckExtraFields(IReadOnlyList<string> five, string rest)
    {
        var sixth = CrontabEntry.ConsumeWord(ref rest);
        var afterSeventh = rest;
        var seventh = CrontabEntry.ConsumeWord(ref afterSeventh);
        var hasSeven =
            afterSeventh.Length > 0
            && YearPattern().IsMatch(seventh)
            && CrontabEntry.LooksLikeExtraTimeField(sixth.ToUpperInvariant());
        if (!hasSeven && (rest.Length == 0 || !CrontabEntry.LooksLikeExtraTimeField(sixth)))
            return null;
        string[] fields = hasSeven ? [.. five, sixth, seventh] : [.. five, sixth];
        return $"a crontab line has five time fields, but this one seems to have {(hasSeven ? "seven" : "six")}; {SuggestCronEquivalent(fields)}";
    }

    // Just dropping the first field would be wrong for AWS, whose last field is the year, and for Quartz's weekday
    // numbers.
    private static string SuggestCronEquivalent(string[] fields)
    {
        if (fields.Any(field => field is [',', ..] or [.., ',']))
            return "remove the space beside the comma";
        var (dialect, translation) = QuartzCron.TranslateAwsFields(fields) is { } aws
            ? ("an AWS", aws)
            : ("a Quartz", QuartzCron.TranslateQuartzFields(fields));
        // An expression with weekday 0 has no translation and is handled further below, because 0 implies cron's
        // weekday numbering, which Spring also uses.
        if (translation?.Text is { } text)
        {
            return translation.YearField == "*" && CronFields.SplitOnWhitespace(text).Length == 5
                ? $"if this is {dialect} cron expression, write '{text}'"
                : $"if this is {dialect} cron expression, a crontab cannot hold its seconds or years; create the job with 'dcron job create'";
        }

        if (fields[1..].All(field => field == "*") && fields[0].Split('/') is ["*"] or ["*", [_] or [_, _]])
            return $"for seconds, write '{EverySchedule.Keyword} {fields[0].Split('/').ElementAtOrDefault(1) ?? "1"}s'";
        var withoutSeconds = string.Join(' ', fields[1..6]);
        return fields switch
        {
            [_, _, _, _, _, _, _] => $"without its seconds and year, it is '{withoutSeconds}'",
            [.. var first, "*"] =>
                $"write '{withoutSeconds}' if the first is the seconds, or '{string.Join(' ', first)}' if the last is the year",
            _ => $"without its seconds, it is '{withoutSeconds}'",
        };
    }

    // Matches '$' only at the start of the value or of a path in it. Elsewhere it is more likely part of a password.
    [GeneratedRegex(@"(^|[:/=\s])\$(?!\{secret:)[{(]?[A-Za-z_]", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex VariableExpansionPattern();

    [GeneratedRegex("""\\.|'[^']*'|"[^"]*"|\s#.*""", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex QuoteOrCommentPattern();

    [GeneratedRegex(@"(^|[;&|(])\s*source\s", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex SourceCommandPattern();

    [GeneratedRegex(@"^(\*|[0-9]{4})([-,/][0-9]+)*$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex YearPattern();
}

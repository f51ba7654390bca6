using Dcron.Core.Schedules;

namespace Dcron.Core.Crontabs;

/// <summary>A job line of a crontab, split into parts that are not interpreted yet.</summary>
/// <param name="Schedule">The schedule as written, with single spaces.</param>
/// <param name="TimeFields">The five time fields, or null for a macro such as <c>@daily</c>.</param>
/// <param name="Command">The command without flags, and with its percent signs not yet decoded.</param>
internal sealed partial record CrontabEntry(string Schedule, string[]? TimeFields, string? User, string Command)
{
    private const RegexOptions PatternOptions = RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    private static readonly string[] MacrosWithArgument = [EverySchedule.Keyword, OnceSchedule.Keyword];

    public CrontabFlags Flags { get; private init; }

    /// <summary>Everything after the schedule, as written: user, flags and command.</summary>
    public string TextAfterSchedule { get; private init; } = "";

    /// <summary>
    /// Parses a line. Reports an error and returns null if it lacks a schedule, a command or a required user.
    /// </summary>
    /// <param name="isFormatSpecified">Whether the format was specified rather than detected.</param>
    public static CrontabEntry? Read(
        string line,
        CrontabFormat format,
        bool isFormatSpecified,
        Action<CrontabSeverity, string> note
    )
    {
        var rest = line;
        if (StartsWithNoSyslogDash(line))
        {
            const string warning = "the '-' before the schedule, which turns off syslog logging in cron, is ignored";
            note(CrontabSeverity.Warning, warning);
            rest = rest[1..];
        }

        if (IsAnacronLine(rest))
            return Reject(
                "this is an anacron line (period, delay, name, command); rewrite it as a cron line, such as '@daily command'"
            );
        if (ConsumeSchedule(ref rest) is not { } schedule)
            return Reject(
                "too few fields: expected five time fields (or a macro such as @daily) followed by a command"
            );
        if (!ScheduleStartPattern().IsMatch(schedule[0]))
            return Reject(
                "not a valid crontab line: expected a schedule such as 0 3 * * *, or NAME=value; comments start with #"
            );
        if (BsdIntervalPattern().IsMatch(schedule[0]))
            return Reject(
                $"{schedule[0]} (seconds after the previous run finishes) is not supported; "
                    + $"the closest equivalent is {EverySchedule.Keyword} {schedule[0][1..]}s"
            );

        return ReadUserAndCommand(schedule, rest, format, isFormatSpecified, note);

        CrontabEntry? Reject(string why)
        {
            note(CrontabSeverity.Error, why);
            return null;
        }
    }

    /// <summary>Splits a line by position alone, as cron does. Missing parts are empty.</summary>
    public static CrontabEntry SplitByPosition(string line, bool system)
    {
        var start = StartsWithNoSyslogDash(line) ? line[1..] : line;
        var rest = start;
        var schedule = ConsumeSchedule(ref rest) ?? [.. CronFields.SplitOnWhitespace(start)];
        var written = string.Join(' ', schedule);
        string[]? fields = start[0] == '@' ? null : [.. schedule, .. Enumerable.Repeat("", 5 - schedule.Count)];
        var afterSchedule = rest;
        var user = system ? ConsumeWord(ref rest) : null;
        var flags = ConsumeFlags(ref rest);
        return new CrontabEntry(CrontabTimes.MacroAliases.GetValueOrDefault(written, written), fields, user, rest)
        {
            Flags = flags,
            TextAfterSchedule = afterSchedule,
        };
    }

    public static string? FindTextAfterSchedule(string line)
    {
        var rest = StartsWithNoSyslogDash(line) ? line[1..] : line;
        if (IsAnacronLine(rest) || ConsumeSchedule(ref rest) is not { } schedule)
            return null;
        return ScheduleStartPattern().IsMatch(schedule[0]) && rest.Length > 0 ? rest : null;
    }

    public static bool LooksLikeExtraTimeField(string word) =>
        SixthFieldPattern().IsMatch(word) && !(word.Length == 3 && word.All(char.IsAsciiLetterLower));

    public static string ConsumeWord(ref string rest)
    {
        var end = rest.AsSpan().IndexOfAny(' ', '\t');
        var word = end < 0 ? rest : rest[..end];
        rest = end < 0 ? "" : rest[end..].TrimStart(' ', '\t');
        return word;
    }

    /// <summary>Removes leading flags. They may be separate or combined, as in <c>-n -s</c> and <c>-ns</c>.</summary>
    public static CrontabFlags ConsumeFlags(ref string rest)
    {
        var flags = CrontabFlags.None;
        for (
            var after = rest;
            ConsumeWord(ref after) is ['-', _, ..] word && word.AsSpan(1).IndexOfAnyExcept("nqs") < 0;
            rest = after
        )
        {
            if (word.Contains('n'))
                flags |= CrontabFlags.MailOnlyOnFailure;
            if (word.Contains('q'))
                flags |= CrontabFlags.Quiet;
            if (word.Contains('s'))
                flags |= CrontabFlags.SingleInstance;
        }

        return flags;
    }

    private static bool StartsWithNoSyslogDash(string line) =>
        line.Length > 1 && line[0] == '-' && line[1] is '*' or '@' or (>= '0' and <= '9');

    private static List<string>? ConsumeSchedule(ref string rest)
    {
        var words = rest[0] == '@' ? 1 : 5;
        var schedule = new List<string> { ConsumeWord(ref rest) };
        if (MacrosWithArgument.Contains(schedule[0].ToLowerInvariant()))
            words = 2;
        while (schedule.Count < words && rest.Length > 0)
            schedule.Add(ConsumeWord(ref rest));
        if (schedule.Count < words)
            return null;
        var isInterval = schedule[0].Equals(EverySchedule.Keyword, StringComparison.OrdinalIgnoreCase);
        if (isInterval && StartDatePattern().Match(rest) is { Success: true } start)
        {
            schedule[1] += ' ' + string.Join(' ', CronFields.SplitOnWhitespace(start.Value));
            rest = rest[start.Length..];
        }

        return schedule;
    }

    // The date distinguishes '@every 2w from DATE' from a command or user named 'from'.
    [GeneratedRegex(
        @"^from[ \t]+[0-9]{4}-[^ \t]*([ \t]+[0-9]{2}:[^ \t]*)?[ \t]*",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex StartDatePattern();

    private static CrontabEntry? ReadUserAndCommand(
        List<string> schedule,
        string rest,
        CrontabFormat format,
        bool isFormatSpecified,
        Action<CrontabSeverity, string> note
    )
    {
        var system = format == CrontabFormat.System;
        if (schedule.Count == 5 && CrontabMistakes.CheckExtraFields(schedule, rest) is { } extra)
        {
            // In a user crontab, cron treats the extra fields as part of the command.
            note(system ? CrontabSeverity.Error : CrontabSeverity.Warning, extra);
            if (system)
                return null;
        }

        var hasTwoWords = rest.AsSpan().TrimEnd(" \t").IndexOfAny(' ', '\t') > 0;
        if (hasTwoWords && CrontabFormats.FindFormatMismatch(rest, format, isFormatSpecified) is var (severity, doubt))
        {
            note(severity, doubt);
            if (severity == CrontabSeverity.Error)
                return null;
        }

        var afterSchedule = rest;
        var user = system && rest.Length > 0 ? ParseUser(ConsumeWord(ref rest), note) : null;
        var flags = ConsumeFlags(ref rest);
        if (rest.Length == 0)
        {
            var why = system
                ? "missing command: a system crontab line needs a user and a command after the schedule"
                : "missing command after the schedule";
            note(CrontabSeverity.Error, why);
            return null;
        }

        WarnAboutFlags(flags, rest, note);
        var written = string.Join(' ', schedule);
        string[]? fields = schedule.Count == 5 ? [.. schedule] : null;
        if (fields is null)
            written = CrontabTimes.MacroAliases.GetValueOrDefault(written.ToLowerInvariant(), written);
        return new CrontabEntry(written, fields, user, rest) { Flags = flags, TextAfterSchedule = afterSchedule };
    }

    private static void WarnAboutFlags(CrontabFlags flags, string command, Action<CrontabSeverity, string> note)
    {
        if (flags.HasFlag(CrontabFlags.MailOnlyOnFailure))
            Warn("the flag -n (mail the output only after a failure) is ignored, because job output is not mailed");
        if (flags.HasFlag(CrontabFlags.Quiet))
            Warn("the flag -q (do not log the run) is ignored: every run is recorded in the history");
        if (command[0] == '-')
            Warn(
                $"'{ConsumeWord(ref command)}' is not one of the flags -n, -q and -s, so it is passed to the shell, which will reject it"
            );

        void Warn(string message) => note(CrontabSeverity.Warning, message);
    }

    // BSD allows user, user:group and user/class.
    private static string ParseUser(string word, Action<CrontabSeverity, string> note)
    {
        var end = word.IndexOfAny([':', '/']);
        if (end <= 0)
            return word;
        note(CrontabSeverity.Warning, $"only the user in '{word}' is imported, not the group or login class");
        return word[..end];
    }

    private static bool IsAnacronLine(string line) =>
        AnacronPattern().Match(line) is { Success: true } shape
        && !DayOfMonthExtensionPattern().IsMatch(shape.Groups["name"].Value);

    // Matches the possible first characters of a schedule. A line that starts with anything else is treated as prose.
    [GeneratedRegex(@"^([0-9*?~@]|[Hh]([/(]|$))", PatternOptions, Timeout.Infinite)]
    private static partial Regex ScheduleStartPattern();

    private const string DayAndMonthNames =
        "mon|tue|wed|thu|fri|sat|sun|jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec";

    [GeneratedRegex(
        $@"^([*?]|[0-9]{{1,2}}|{DayAndMonthNames})([-/,#]([0-9]{{1,4}}|\*|{DayAndMonthNames}))*[LW]?$",
        PatternOptions | RegexOptions.IgnoreCase,
        Timeout.Infinite
    )]
    private static partial Regex SixthFieldPattern();

    [GeneratedRegex(
        @"^([0-9]+|@(daily|weekly|monthly|yearly|annually))[ \t]+[0-9]+[ \t]+(?<name>[A-Za-z][^ \t]*)([ \t]|$)",
        PatternOptions,
        Timeout.Infinite
    )]
    private static partial Regex AnacronPattern();

    // Dcron's day-of-month extensions, which could be mistaken for an anacron job name.
    [GeneratedRegex(@"^(H(/[0-9]+)?|L(-[0-9]+)?W?)$", PatternOptions, Timeout.Infinite)]
    private static partial Regex DayOfMonthExtensionPattern();

    [GeneratedRegex("^@[0-9]+$", PatternOptions, Timeout.Infinite)]
    private static partial Regex BsdIntervalPattern();
}

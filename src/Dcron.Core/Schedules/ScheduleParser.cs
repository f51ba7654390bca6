namespace Dcron.Core.Schedules;

/// <summary>
/// Parses schedules: cron expressions of 5 fields or 6 with leading seconds, macros such as <c>@daily</c>, <c>@every
/// 90s</c>, <c>@every 2w from 2027-01-08</c>, <c>@at 2026-12-24T18:00:00Z</c>, <c>@manually</c>, <c>@reboot</c>, and
/// timed schedules joined by <c>|</c>.
/// </summary>
public static class ScheduleParser
{
    internal const string ScheduleFieldName = "schedule";
    internal const string TimeZoneFieldName = "timezone";

    /// <summary>Bounds the cost of parsing. No reasonable schedule is longer.</summary>
    internal const int MaxTextLength = 1000;

    private static readonly string[] Keywords =
    [
        .. CronMacros.Names,
        EverySchedule.Keyword,
        OnceSchedule.Keyword,
        ManualSchedule.Keyword,
        ClusterStartSchedule.Keyword,
    ];

    /// <param name="timeZone">An IANA ID, or null for UTC.</param>
    /// <param name="job">The job, whose name determines the value of <c>H</c>.</param>
    /// <param name="problems">All errors, under the fields <c>schedule</c> and <c>timezone</c>.</param>
    public static bool TryParse(
        string? text,
        string? timeZone,
        JobId job,
        [NotNullWhen(true)] out Schedule? schedule,
        out IReadOnlyList<Problem> problems
    )
    {
        schedule = CronScheduleCache.Find(text ?? "", timeZone);
        problems = [];
        if (schedule is not null)
            return true;
        var found = new List<Problem>();
        var zone = ZoneClock.Resolve(timeZone, found);
        schedule = ParseText((text ?? "").Trim(), new Context(timeZone?.Trim(), zone ?? ZoneClock.Utc, job), found);
        problems = found;
        if (found.Count > 0)
            schedule = null;
        CronScheduleCache.AddIfShareable(schedule);
        return schedule is not null;
    }

    /// <exception cref="FormatException">The text or the zone is invalid. The message lists every problem.</exception>
    public static Schedule Parse(string text, string? timeZone, JobId job) =>
        TryParse(text, timeZone, job, out var schedule, out var problems)
            ? schedule
            : throw new FormatException(string.Join("; ", problems));

    /// <summary>Reads a schedule that was validated earlier or on another node. It never fails: a schedule that this
    /// node cannot interpret has a <see cref="Schedule.Fault"/>.</summary>
    public static Schedule ParseStored(string text, string? timeZone, JobId job)
    {
        if (CronScheduleCache.Find(text, timeZone) is { } known)
            return known;
        var problems = new List<Problem>();
        var schedule = ParseText(text, new Context(timeZone, TimeZones.GetStored(timeZone), job), problems);
        if (schedule is null || problems.Count > 0)
            return new UnreadableSchedule(text, timeZone);
        CronScheduleCache.AddIfShareable(schedule);
        return schedule;
    }

    private static Schedule? ParseText(string text, Context context, List<Problem> problems)
    {
        if (WhyInvalidText(text) is { } reason)
            return Refuse(problems, reason);
        return text.Contains(UnionSchedule.Separator)
            ? ParseUnion(text, context, problems)
            : ParseSingleSchedule(text, context, problems);
    }

    private static string? WhyInvalidText(string text)
    {
        if (text.Length == 0)
            return "is empty";
        if (text.Length > MaxTextLength)
            return $"is longer than {MaxTextLength} characters";
        if (text.Any(c => char.IsControl(c) && c != '\t'))
            return "contains a control character or a line break";
        if (FindInvisibleCharacter(text) is not { } at)
            return null;
        var code = $"U+{(int)text[at]:X4}";
        return $"contains an invisible or non-standard space character ({code}) after '{text[..at]}'; retype it";
    }

    private static Schedule? Refuse(List<Problem> problems, string message, string example = CronSchedule.Example)
    {
        problems.Add(new Problem(ScheduleFieldName, message, example));
        return null;
    }

    private static Schedule? ParseUnion(string text, Context context, List<Problem> problems)
    {
        const string Example = "0 4 13 * * | 0 4 * * 5";
        var parts = ImmutableArray.CreateBuilder<Schedule>();
        foreach (var part in text.Split(UnionSchedule.Separator, StringSplitOptions.TrimEntries))
        {
            if (part.Length == 0)
                Refuse(problems, $"is missing a schedule on one side of '{UnionSchedule.Separator}'", Example);
            else if (ParseSingleSchedule(part, context, problems) is { } schedule)
                parts.Add(schedule);
        }

        foreach (var part in parts.Where(part => part is ManualSchedule or ClusterStartSchedule))
            Refuse(problems, $"{part.Text} cannot be combined with other schedules", Example);
        return new UnionSchedule(text, context.TimeZone, parts.ToImmutable());
    }

    private static Schedule? ParseSingleSchedule(string text, Context context, List<Problem> problems)
    {
        if (!text.StartsWith('@'))
            return ParseCron(text, context, problems);

        var end = text.IndexOfAny([' ', '\t']);
        var word = (end < 0 ? text : text[..end]).ToLowerInvariant();
        var argument = end < 0 ? "" : text[end..].Trim();
        if (word is EverySchedule.Keyword)
            return EverySchedule.Parse(text, argument, context, problems);
        if (word is OnceSchedule.Keyword)
            return OnceSchedule.Parse(text, context.TimeZone, argument, problems);

        if (!Keywords.Contains(word))
            return Refuse(problems, $"{word} is not a known macro; {SuggestMacro(word)}");
        if (argument.Length > 0)
            return Refuse(problems, $"{word} takes no argument, but is followed by '{argument}'", word);
        if (word is ManualSchedule.Keyword)
            return new ManualSchedule(text, context.TimeZone);
        if (word is ClusterStartSchedule.Keyword)
            return new ClusterStartSchedule(text, context.TimeZone);
        return CronSchedule.Parse(text, CronMacros.Expand(word), context, problems);
    }

    // If the text is in another scheduler's syntax, one explanation replaces the per-field errors, which would be
    // misleading.
    private static Schedule? ParseCron(string text, Context context, List<Problem> problems)
    {
        var before = problems.Count;
        var schedule = CronSchedule.Parse(text, text, context, problems);
        if (schedule is not null || ForeignSchedules.ExplainForeignSyntax(text, context) is not { } explanation)
            return schedule;
        problems.RemoveRange(before, problems.Count - before);
        problems.Add(new Problem(ScheduleFieldName, explanation));
        return null;
    }

    // Text copied from a web page often contains no-break spaces.
    private static int? FindInvisibleCharacter(string text)
    {
        for (var at = 0; at < text.Length; at++)
            if (!char.IsAscii(text[at]) && IsInvisible(text[at]))
                return at;
        return null;
    }

    // The grapheme joiner and the variation selectors have no glyph either, but Unicode classifies them as marks.
    private static bool IsInvisible(char c) =>
        char.IsWhiteSpace(c)
        || char.GetUnicodeCategory(c) == UnicodeCategory.Format
        || c is '\u034F' or (>= '\uFE00' and <= '\uFE0F');

    private static string SuggestMacro(string word) =>
        NearestWord.Find(word, Keywords) is { } nearest
            ? $"did you mean {nearest}?"
            : $"valid macros: {string.Join(", ", Keywords)}";

    /// <summary>The inputs shared by all parts of a schedule.</summary>
    internal readonly record struct Context(string? TimeZone, ZoneClock Zone, JobId Job);
}

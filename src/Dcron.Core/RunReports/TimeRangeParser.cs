using Dcron.Core.Definitions;
using Dcron.Core.Schedules;
using Stretch = (System.DateTimeOffset From, System.DateTimeOffset To);

namespace Dcron.Core.RunReports;

/// <summary>Parses a natural-language past time range, given in lower case with single spaces. An instant is an empty
/// range.</summary>
internal sealed class TimeRangeParser(DateTimeOffset now, ZoneClock zone)
{
    private static readonly TimeOnly OvernightStart = new(18, 0);
    private static readonly TimeOnly OvernightEnd = new(9, 0);
    private static readonly string[] RangeSeparators = [" to ", " until ", " till ", " - "];
    private static readonly string[] DurationUnitNames = ["second", "minute", "hour", "day", "week"];
    private static readonly string[] TimeFormats = ["H:mm", "H:mm:ss", "htt", "h:mmtt"];
    private static readonly string[] DateFormats =
    [
        "yyyy-M-d",
        "d MMM yyyy",
        "d MMMM yyyy",
        "MMM d yyyy",
        "MMMM d yyyy",
    ];

    private readonly DateOnly today = DateOnly.FromDateTime(zone.ToLocal(now).DateTime);

    public Stretch? Parse(string text)
    {
        var ends = RemovePrefix(RemovePrefix(text, "since "), "from ")
            .Replace(" am", "am", StringComparison.Ordinal)
            .Replace(" pm", "pm", StringComparison.Ordinal)
            .Split(RangeSeparators, StringSplitOptions.None);
        if (ends.Length > 2 || ParseSinglePhrase(ends[0]) is not var (from, to))
            return null;
        if (ends.Length == 1)
            return (from, from == to || text.Split(' ')[0] is "since" or "from" ? now : to);
        // A time of day or weekday as the end of the range means its first occurrence after the start.
        var local = zone.ToLocal(from).DateTime;
        var days =
            ParseTimeOfDay(ends[1]) is not null ? 1
            : ParseWeekday(ends[1].Split(' ')[0]) is not null ? 7
            : 0;
        var anchor = days == 0 ? now : ToUtc(DateOnly.FromDateTime(local).AddDays(days), TimeOnly.FromDateTime(local));
        return new TimeRangeParser(anchor, zone).ParseSinglePhrase(ends[1]) is { } end ? (from, end.To) : null;
    }

    public static string FormatTitle(string text)
    {
        if (char.IsAsciiDigit(text[0]) && ParseDuration(text) is not null)
            return "Last " + text;
        var words = text.Split(' ');
        if (words.Any(word => Instants.HasTimestampSyntax(word.ToUpperInvariant())))
            return "Run report";
        var title = string.Join(' ', words.Select(word => ParseWeekday(word)?.ToString() ?? word));
        return char.ToUpperInvariant(title[0]) + title[1..];
    }

    private Stretch? ParseSinglePhrase(string text)
    {
        text = RemovePrefix(text, "the ");
        var monday = GetPreviousWeekday(DayOfWeek.Monday, today.AddDays(1));
        switch (text)
        {
            case "now":
                return (now, now);
            case "last night" or "night" or "overnight":
                return GetOvernightRange(today.AddDays(-1));
            case "tonight":
                return GetOvernightRange(now < ToUtc(today, OvernightEnd) ? today.AddDays(-1) : today);
            case "this morning":
                return (ToUtc(today), ToUtc(today, new TimeOnly(12, 0)));
            case "this week":
                return (ToUtc(monday), now);
            case "last week":
                return (ToUtc(monday.AddDays(-7)), ToUtc(monday));
            case "this month":
                return (ToUtc(today.AddDays(1 - today.Day)), now);
            case "last month":
                return (ToUtc(today.AddDays(1 - today.Day).AddMonths(-1)), ToUtc(today.AddDays(1 - today.Day)));
            case "weekend" or "this weekend" or "last weekend":
                var friday = GetPreviousWeekday(DayOfWeek.Friday, today);
                return (ToUtc(friday, OvernightStart), ToUtc(friday.AddDays(3), OvernightEnd));
        }

        if (Instants.TryParseInSafeRange(text.ToUpperInvariant(), out var instant))
            return (instant, instant);
        var duration = text.EndsWith(" ago", StringComparison.Ordinal)
            ? text[..^4]
            : RemovePrefix(RemovePrefix(text, "last "), "past ");
        if (ParseDuration(duration) is { } length)
            return (now - length, now - length);
        if (ParseDay(text) is { } whole)
            return (ToUtc(whole), ToUtc(whole.AddDays(1)));
        if (ParseTimeOfDay(text) is { } lately)
            return CreateEmptyRangeAt(ToUtc(today, lately) <= now ? today : today.AddDays(-1), lately);

        text = text.Replace(" at ", " ", StringComparison.Ordinal);
        var blank = text.LastIndexOf(' ');
        if (blank < 0 || ParseDay(text[..blank]) is not { } day)
            return null;
        if (text[(blank + 1)..] is "night" or "evening")
            return GetOvernightRange(day);
        return ParseTimeOfDay(text[(blank + 1)..]) is { } time ? CreateEmptyRangeAt(day, time) : null;
    }

    private DateOnly? ParseDay(string text)
    {
        if (text is "today" or "yesterday")
            return today.AddDays(text == "today" ? 0 : -1);
        if (ParseWeekday(RemovePrefix(text, "last ")) is { } weekday)
            return GetPreviousWeekday(weekday, today);
        if (ParseDate(text) is { } date)
            return date;
        var thisYear = ParseDate($"{text} {today.Year}");
        return thisYear <= today ? thisYear : ParseDate($"{text} {today.Year - 1}");
    }

    private static DateOnly? ParseDate(string text) =>
        DateOnly.TryParseExact(text, DateFormats, CultureInfo.InvariantCulture, DateTimeStyles.None, out var day)
        && day.Year is >= 1970 and <= 9000
            ? day
            : null;

    private static DayOfWeek? ParseWeekday(string word) =>
        word.Length < 3
            ? null
            : Enum.GetValues<DayOfWeek>()
                .Where(day => day.ToString().StartsWith(word, StringComparison.OrdinalIgnoreCase))
                .Cast<DayOfWeek?>()
                .FirstOrDefault();

    private static TimeOnly? ParseTimeOfDay(string text)
    {
        if (text == "midnight")
            return TimeOnly.MinValue;
        if (text == "noon")
            return new TimeOnly(12, 0);
        return DayTime.TryParse(text, TimeFormats, out var time) ? time : null;
    }

    // Caps the duration at twice the longest report window. An excessive duration is then still rejected, but cannot
    // cause an overflow.
    private static TimeSpan? ParseDuration(string text)
    {
        var words = text.Split(' ');
        if (
            words.Length <= 2
            && words[^1].TrimEnd('s') is { Length: > 0 } unit
            && DurationUnitNames.Any(known => known.StartsWith(unit, StringComparison.Ordinal))
        )
            text = (words.Length == 1 || words[0] is "a" or "an" ? "1" : words[0]) + unit[0];
        return DurationText.TryParse(text, out var length)
            ? TimeSpan.FromTicks(Math.Min(length.Ticks, 2 * RunReportWindow.MaxDays * TimeSpan.TicksPerDay))
            : null;
    }

    private static DateOnly GetPreviousWeekday(DayOfWeek weekday, DateOnly day) =>
        day.AddDays(-1 - ((day.DayOfWeek - weekday + 6) % 7));

    private static string RemovePrefix(string text, string start) =>
        text.StartsWith(start, StringComparison.Ordinal) ? text[start.Length..] : text;

    private Stretch GetOvernightRange(DateOnly day) =>
        (ToUtc(day, OvernightStart), ToUtc(day.AddDays(1), OvernightEnd));

    private Stretch CreateEmptyRangeAt(DateOnly day, TimeOnly time) => (ToUtc(day, time), ToUtc(day, time));

    private DateTimeOffset ToUtc(DateOnly day, TimeOnly time = default) =>
        new DateTimeOffset(day.ToDateTime(time), zone.GetUtcOffset(day.ToDateTime(time))).ToUniversalTime();
}

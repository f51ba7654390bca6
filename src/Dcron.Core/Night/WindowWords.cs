using System.Globalization;
using Stretch = (System.DateTimeOffset From, System.DateTimeOffset To);

namespace Dcron.Core.Night;

/// <summary>Parses a natural-language past time range, given in lower case with single spaces. An instant is an empty range.</summary>
internal sealed class WindowWords(DateTimeOffset now, TimeZoneInfo zone)
{
    private static readonly TimeOnly Dusk = new(18, 0);
    private static readonly TimeOnly Dawn = new(9, 0);
    private static readonly string[] Until = [" to ", " until ", " till ", " - "];
    private static readonly string[] Units = ["second", "minute", "hour", "day", "week"];
    private static readonly string[] ClockForms = ["H:mm", "H:mm:ss", "htt", "h:mmtt"];
    private static readonly string[] DateForms = ["yyyy-M-d", "d MMM yyyy", "d MMMM yyyy", "MMM d yyyy", "MMMM d yyyy"];

    private readonly DateOnly today = DateOnly.FromDateTime(TimeZoneInfo.ConvertTime(now, zone).DateTime);

    public Stretch? Read(string text)
    {
        var ends = Without(Without(text, "since "), "from ").Replace(" am", "am", StringComparison.Ordinal).Replace(" pm", "pm", StringComparison.Ordinal)
            .Split(Until, StringSplitOptions.None);
        if (ends.Length > 2 || One(ends[0]) is not var (from, to)) return null;
        if (ends.Length == 1) return (from, from == to || text.Split(' ')[0] is "since" or "from" ? now : to);
        // A time of day or weekday as the end of the range means its first occurrence after the start.
        var local = TimeZoneInfo.ConvertTime(from, zone).DateTime;
        var days = Clock(ends[1]) is not null ? 1 : Weekday(ends[1].Split(' ')[0]) is not null ? 7 : 0;
        var anchor = days == 0 ? now : At(DateOnly.FromDateTime(local).AddDays(days), TimeOnly.FromDateTime(local));
        return new WindowWords(anchor, zone).One(ends[1]) is { } end ? (from, end.To) : null;
    }

    public static string Title(string text)
    {
        if (char.IsAsciiDigit(text[0]) && Length(text) is not null) return "Last " + text;
        var words = text.Split(' ');
        if (words.Any(word => Instants.HasShape(word.ToUpperInvariant()))) return "Run report";
        var title = string.Join(' ', words.Select(word => Weekday(word)?.ToString() ?? word));
        return char.ToUpperInvariant(title[0]) + title[1..];
    }

    private Stretch? One(string text)
    {
        text = Without(text, "the ");
        var monday = Before(DayOfWeek.Monday, today.AddDays(1));
        switch (text)
        {
            case "now": return (now, now);
            case "last night" or "night" or "overnight": return NightAfter(today.AddDays(-1));
            case "tonight": return NightAfter(now < At(today, Dawn) ? today.AddDays(-1) : today);
            case "this morning": return (At(today), At(today, new TimeOnly(12, 0)));
            case "this week": return (At(monday), now);
            case "last week": return (At(monday.AddDays(-7)), At(monday));
            case "this month": return (At(today.AddDays(1 - today.Day)), now);
            case "last month": return (At(today.AddDays(1 - today.Day).AddMonths(-1)), At(today.AddDays(1 - today.Day)));
            case "weekend" or "this weekend" or "last weekend":
                var friday = Before(DayOfWeek.Friday, today);
                return (At(friday, Dusk), At(friday.AddDays(3), Dawn));
        }

        if (Instants.TryParseNear(text.ToUpperInvariant(), out var instant)) return (instant, instant);
        if (Length(text.EndsWith(" ago", StringComparison.Ordinal) ? text[..^4] : Without(Without(text, "last "), "past ")) is { } length)
            return (now - length, now - length);
        if (Day(text) is { } whole) return (At(whole), At(whole.AddDays(1)));
        if (Clock(text) is { } lately) return Instant(At(today, lately) <= now ? today : today.AddDays(-1), lately);

        text = text.Replace(" at ", " ", StringComparison.Ordinal);
        var blank = text.LastIndexOf(' ');
        if (blank < 0 || Day(text[..blank]) is not { } day) return null;
        if (text[(blank + 1)..] is "night" or "evening") return NightAfter(day);
        return Clock(text[(blank + 1)..]) is { } time ? Instant(day, time) : null;
    }

    private DateOnly? Day(string text)
    {
        if (text is "today" or "yesterday") return today.AddDays(text == "today" ? 0 : -1);
        if (Weekday(Without(text, "last ")) is { } weekday) return Before(weekday, today);
        return Date(text) ?? (Date($"{text} {today.Year}") is { } past && past <= today ? past : Date($"{text} {today.Year - 1}"));
    }

    private static DateOnly? Date(string text) =>
        DateOnly.TryParseExact(text, DateForms, CultureInfo.InvariantCulture, DateTimeStyles.None, out var day) && day.Year is >= 1970 and <= 9000 ? day : null;

    private static DayOfWeek? Weekday(string word) => word.Length < 3
        ? null
        : Enum.GetValues<DayOfWeek>().Where(day => day.ToString().StartsWith(word, StringComparison.OrdinalIgnoreCase)).Cast<DayOfWeek?>().FirstOrDefault();

    private static TimeOnly? Clock(string text) => text switch
    {
        "midnight" => TimeOnly.MinValue,
        "noon" => new TimeOnly(12, 0),
        _ => TimeOnly.TryParseExact(text, ClockForms, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time) ? time : null,
    };

    // Caps the duration above the allowed maximum, so that it is still rejected but subtracting it from now cannot overflow.
    private static TimeSpan? Length(string text)
    {
        var words = text.Split(' ');
        if (words.Length <= 2 && words[^1].TrimEnd('s') is { Length: > 0 } unit && Units.Any(known => known.StartsWith(unit, StringComparison.Ordinal)))
            text = (words.Length == 1 || words[0] is "a" or "an" ? "1" : words[0]) + unit[0];
        return DurationText.TryParse(text, out var length) ? TimeSpan.FromTicks(Math.Min(length.Ticks, 2 * NightWindow.MaxDays * TimeSpan.TicksPerDay)) : null;
    }

    private static DateOnly Before(DayOfWeek weekday, DateOnly day) => day.AddDays(-1 - ((day.DayOfWeek - weekday + 6) % 7));

    private static string Without(string text, string start) => text.StartsWith(start, StringComparison.Ordinal) ? text[start.Length..] : text;

    private Stretch NightAfter(DateOnly day) => (At(day, Dusk), At(day.AddDays(1), Dawn));

    private Stretch Instant(DateOnly day, TimeOnly time) => (At(day, time), At(day, time));

    private DateTimeOffset At(DateOnly day, TimeOnly time = default) =>
        new DateTimeOffset(day.ToDateTime(time), zone.GetUtcOffset(day.ToDateTime(time))).ToUniversalTime();
}

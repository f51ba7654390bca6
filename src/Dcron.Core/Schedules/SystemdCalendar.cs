using System.Globalization;
using System.Text.RegularExpressions;

namespace Dcron.Core.Schedules;

/// <summary>The calendar events of systemd timers: <c>[weekdays] [[year-]month-day] [hour:minute[:second]] [zone]</c>. All parts must match.</summary>
internal static partial class SystemdCalendar
{
    private static readonly Dictionary<string, string> Shorthands = new(StringComparer.OrdinalIgnoreCase)
    {
        ["minutely"] = "*:*",
        ["hourly"] = "*:00",
        ["daily"] = "00:00",
        ["weekly"] = "Mon",
        ["monthly"] = "*-01",
        ["quarterly"] = "01,04,07,10-01",
        ["semiannually"] = "01,07-01",
        ["yearly"] = "01-01",
        ["annually"] = "01-01",
    };

    /// <summary>Returns null if the text is not a calendar event.</summary>
    public static Translation? From(string text)
    {
        var words = new Queue<string>(CronFields.Split(text).Select((word, i) => i == 0 ? Shorthands.GetValueOrDefault(word, word) : word));
        var (weekdays, date, time) = (Take(Weekdays()), Take(Date()), Take(Time()));
        if (words.Count > 1 || (weekdays ?? date ?? time) is null) return null;
        if (words.TryDequeue(out var zone) && ZoneClock.Read(zone, []) is null) return null;

        var weekday = weekdays is null ? "*" : Name().Replace(weekdays.Value.TrimEnd(','), name => name.Value[..3].ToUpperInvariant());
        var day = Field(date, "day", "*");
        if (date?.Groups["fromEnd"].Success == true)
        {
            if (day == "7/1" && weekday.Length == 3) (day, weekday) = ("*", weekday + "L");
            else if (int.TryParse(day, NumberStyles.None, CultureInfo.InvariantCulture, out var back) && back > 0) day = back == 1 ? "L" : $"L-{back - 1}";
            else return Translation.None("Dcron counts only a single day back from the end of the month");
        }
        else if (weekday.Length == 3 && Array.IndexOf(["1-7", "8-14", "15-21", "22-28"], day) is >= 0 and var week)
        {
            (day, weekday) = ("*", $"{weekday}#{week + 1}");
        }

        string[] fields =
            [Field(time, "second", "0"), Field(time, "minute", "0"), Field(time, "hour", "0"), day, Field(date, "month", "*"), Range(weekday)];
        return Translation.OfFields(fields) with
        {
            TimeZone = zone,
            Years = ShortYear().Replace(Range(date?.Groups["year"].Value is { Length: > 0 } year ? year : "*"), FullYear),
            Remark = text.StartsWith("weekly", StringComparison.OrdinalIgnoreCase) ? "Dcron's @weekly runs on Sundays" : null,
        };

        Match? Take(Regex shape) => words.TryPeek(out var word) && shape.IsMatch(word) ? shape.Match(words.Dequeue()) : null;
    }

    private static string Field(Match? part, string name, string otherwise) =>
        part?.Groups[name] is { Success: true } group ? LeadingZeros().Replace(Range(group.Value), "") : otherwise;

    private static string Range(string field) => field.Replace("..", "-", StringComparison.Ordinal);

    private static string FullYear(Match year) => (year.Value[0] < '7' ? "20" : "19") + year.Value;

    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant | RegexOptions.IgnoreCase;
    private const string Day = "(mon(day)?|tue(sday)?|wed(nesday)?|thu(rsday)?|fri(day)?|sat(urday)?|sun(day)?)";
    private const string Values = "[0-9*][0-9.,/]*";

    [GeneratedRegex($@"^{Day}((,|-|\.\.){Day})*,?$", Options, Timeout.Infinite)]
    private static partial Regex Weekdays();

    [GeneratedRegex($"^((?<year>{Values})-)?(?<month>{Values})(-|(?<fromEnd>~))(?<day>{Values})$", Options, Timeout.Infinite)]
    private static partial Regex Date();

    [GeneratedRegex($"^(?<hour>{Values}):(?<minute>{Values})(:(?<second>{Values}))?$", Options, Timeout.Infinite)]
    private static partial Regex Time();

    [GeneratedRegex("[a-z]{3,}", Options, Timeout.Infinite)]
    private static partial Regex Name();

    [GeneratedRegex("(?<![0-9.])0+(?=[0-9])", Options, Timeout.Infinite)]
    private static partial Regex LeadingZeros();

    [GeneratedRegex("(?<![0-9/])[0-9]{2}(?![0-9])", Options, Timeout.Infinite)]
    private static partial Regex ShortYear();
}

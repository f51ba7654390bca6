namespace Dcron.Core.Schedules;

/// <summary>The calendar events of systemd timers: <c>[weekdays] [[year-]month-day] [hour:minute[:second]] [zone]</c>.
/// All parts must match.</summary>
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
    public static Translation? Translate(string text)
    {
        var given = CronFields.SplitOnWhitespace(text);
        var words = new Queue<string>(
            given.Select((word, i) => i == 0 ? Shorthands.GetValueOrDefault(word, word) : word)
        );
        var weekdays = TakeIfMatches(WeekdaysRegex());
        var date = TakeIfMatches(DateRegex());
        var time = TakeIfMatches(TimeRegex());
        if (words.Count > 1 || (weekdays ?? date ?? time) is null)
            return null;
        if (words.TryDequeue(out var zone) && ZoneClock.Resolve(zone, []) is null)
            return null;

        var weekday = weekdays is null
            ? "*"
            : DayNameRegex().Replace(weekdays.Value.TrimEnd(','), name => name.Value[..3].ToUpperInvariant());
        var day = TranslateField(date, "day", "*");
        if (date?.Groups["fromEnd"].Success == true)
        {
            if (day == "7/1" && weekday.Length == 3)
            {
                day = "*";
                weekday = weekday + "L";
            }
            else if (int.TryParse(day, NumberStyles.None, CultureInfo.InvariantCulture, out var back) && back > 0)
                day = back == 1 ? "L" : $"L-{back - 1}";
            else
                return Translation.Unsupported("Dcron counts only a single day back from the end of the month");
        }
        else if (weekday.Length == 3 && Array.IndexOf(["1-7", "8-14", "15-21", "22-28"], day) is >= 0 and var week)
        {
            day = "*";
            weekday = $"{weekday}#{week + 1}";
        }

        string[] fields =
        [
            TranslateField(time, "second", "0"),
            TranslateField(time, "minute", "0"),
            TranslateField(time, "hour", "0"),
            day,
            TranslateField(date, "month", "*"),
            TranslateRanges(weekday),
        ];
        var years = TranslateRanges(date?.Groups["year"].Value is { Length: > 0 } year ? year : "*");
        var isWeekly = text.StartsWith("weekly", StringComparison.OrdinalIgnoreCase);
        return Translation.FromFields(fields) with
        {
            TimeZone = zone,
            YearField = ShortYearRegex().Replace(years, ExpandTwoDigitYear),
            Explanation = isWeekly ? "Dcron's @weekly runs on Sundays" : null,
        };

        Match? TakeIfMatches(Regex shape) =>
            words.TryPeek(out var word) && shape.IsMatch(word) ? shape.Match(words.Dequeue()) : null;
    }

    private static string TranslateField(Match? part, string name, string otherwise) =>
        part?.Groups[name] is { Success: true } group
            ? LeadingZerosRegex().Replace(TranslateRanges(group.Value), "")
            : otherwise;

    private static string TranslateRanges(string field) => field.Replace("..", "-", StringComparison.Ordinal);

    private static string ExpandTwoDigitYear(Match year) => (year.Value[0] < '7' ? "20" : "19") + year.Value;

    private const RegexOptions CommonRegexOptions =
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant | RegexOptions.IgnoreCase;
    private const string WeekdayPattern =
        "(mon(day)?|tue(sday)?|wed(nesday)?|thu(rsday)?|fri(day)?|sat(urday)?|sun(day)?)";
    private const string FieldValuesPattern = "[0-9*][0-9.,/]*";

    [GeneratedRegex($@"^{WeekdayPattern}((,|-|\.\.){WeekdayPattern})*,?$", CommonRegexOptions, Timeout.Infinite)]
    private static partial Regex WeekdaysRegex();

    [GeneratedRegex(
        $"^((?<year>{FieldValuesPattern})-)?(?<month>{FieldValuesPattern})(-|(?<fromEnd>~))(?<day>{FieldValuesPattern})$",
        CommonRegexOptions,
        Timeout.Infinite
    )]
    private static partial Regex DateRegex();

    [GeneratedRegex(
        $"^(?<hour>{FieldValuesPattern}):(?<minute>{FieldValuesPattern})(:(?<second>{FieldValuesPattern}))?$",
        CommonRegexOptions,
        Timeout.Infinite
    )]
    private static partial Regex TimeRegex();

    [GeneratedRegex("[a-z]{3,}", CommonRegexOptions, Timeout.Infinite)]
    private static partial Regex DayNameRegex();

    [GeneratedRegex("(?<![0-9.])0+(?=[0-9])", CommonRegexOptions, Timeout.Infinite)]
    private static partial Regex LeadingZerosRegex();

    [GeneratedRegex("(?<![0-9/])[0-9]{2}(?![0-9])", CommonRegexOptions, Timeout.Infinite)]
    private static partial Regex ShortYearRegex();
}

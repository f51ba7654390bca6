namespace Dcron.Core.Schedules;

/// <summary>Translates the cron expressions of Quartz (seconds first, optional year last) and AWS (no seconds,
/// mandatory year). Both require a <c>?</c> in one day field, whose position distinguishes them. Both number the
/// weekdays from Sunday as 1.</summary>
internal static partial class QuartzCron
{
    private const int SaturdayNumber = 7;

    private static readonly string[] DayNames = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];

    /// <summary>Returns null if the fields do not look like an AWS expression.</summary>
    public static Translation? TranslateAwsFields(string[] fields) =>
        fields.Length == 6 ? TranslateQuartzFields(["0", .. fields]) : null;

    /// <summary>Returns null if the fields do not look like a Quartz expression.</summary>
    public static Translation? TranslateQuartzFields(string[] fields)
    {
        if (fields.Length is not (6 or 7) || (fields[3] == "?") == (fields[5] == "?"))
            return null;
        var years = fields.Length == 7 ? fields[6] : "*";
        if (!YearsRegex().IsMatch(years))
            return null;

        var weekdays = fields[5].Split(',').Select(TranslateWeekdays).ToList();
        if (weekdays.Contains(null))
            return Translation.Unsupported($"'{fields[5]}' is not a day of week from 1 (Sunday) to 7 (Saturday)");
        return Translation.FromFields([.. fields[..5], string.Join(',', weekdays)]) with { YearField = years };
    }

    // Translates to day names, which mean the same in every dialect.
    private static string? TranslateWeekdays(string item)
    {
        if (item is "*" or "?")
            return item;
        if (item is "L" or "l")
            return DayNames[^1];
        if (WeekdayItemRegex().Match(item) is not { Success: true } shape)
            return null;

        var start = shape.Groups["from"].Value;
        var end = shape.Groups["to"].Value;
        if ((start is "*" or "" ? 1 : ParseDay(start)) is not { } from)
            return null;
        if ((end.Length == 0 ? SaturdayNumber : ParseDay(end)) is not { } to)
            return null;
        if (!shape.Groups["step"].Success)
            return DayNames[from - 1]
                + (end.Length > 0 ? $"-{DayNames[to - 1]}" : shape.Groups["suffix"].Value.ToUpperInvariant());

        // List the days explicitly, because Dcron's steps would continue to Sunday as 7.
        var step = shape.Groups["step"].Value[0] - '0';
        var count = ((to - from + 7) % 7 / step) + 1;
        return string.Join(',', Enumerable.Range(0, count).Select(i => DayNames[(from - 1 + (i * step)) % 7]));
    }

    private static int? ParseDay(string text)
    {
        if (text is [>= '1' and <= '7' and var digit])
            return digit - '0';
        var index = Array.IndexOf(DayNames, text.ToUpperInvariant());
        return index >= 0 ? index + 1 : null;
    }

    private const RegexOptions CommonRegexOptions =
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant | RegexOptions.IgnoreCase;

    [GeneratedRegex(@"^(\*|[0-9]{4})([-,/][0-9]+)*$", CommonRegexOptions, Timeout.Infinite)]
    private static partial Regex YearsRegex();

    [GeneratedRegex(
        @"^((?<from>\*?)/(?<step>[1-7])|(?<from>[0-9]|[a-z]{3})((?<suffix>L|#[1-5])|(-(?<to>[0-9]|[a-z]{3}))?(/(?<step>[1-7]))?))$",
        CommonRegexOptions,
        Timeout.Infinite
    )]
    private static partial Regex WeekdayItemRegex();
}

using Dcron.Core.Schedules;

namespace Dcron.Core.Crontabs;

/// <summary>Translates between the five time fields of a crontab line and Dcron's schedule syntax.</summary>
internal static partial class CrontabTimes
{
    private const RegexOptions PatternOptions = RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    public static readonly (string Name, int Low, int High)[] FieldRanges =
    [
        ("minute", 0, 59),
        ("hour", 0, 23),
        ("day of month", 1, 31),
        ("month", 1, 12),
        ("day of week", 0, 7),
    ];

    private static readonly string[] MonthNames = "jan feb mar apr may jun jul aug sep oct nov dec".Split(' ');
    private static readonly string[] WeekdayNames = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

    /// <summary>Maps the macros of other crons to their Dcron equivalents.</summary>
    public static readonly Dictionary<string, string> MacroAliases = new()
    {
        ["@every_minute"] = "@minutely",
        ["@every_second"] = "* * * * * *",
    };

    /// <summary>
    /// If neither day field starts with a star, cron runs a line when <em>either</em> matches. Dcron requires both to
    /// match, so such a line becomes two schedules joined by <c>|</c>.
    /// </summary>
    /// <param name="job">The job's name, which determines the value of a random range.</param>
    /// <param name="notes">Receives the differences from cron. After an error, the method returns null.</param>
    public static string? ToScheduleText(string[] fields, JobId job, Action<CrontabSeverity, string> notes)
    {
        var translated = new string[5];
        for (var i = 0; i < 5; i++)
        {
            if (fields[i] == "~")
            {
                translated[i] = "H";
                continue;
            }

            var index = i;
            var items = fields[i].Split(',').Select(item => TranslateItem(item, index, job, notes)).ToArray();
            if (items.Contains(null))
                return null;
            translated[i] = string.Join(',', items);
        }

        if (!RestrictsBothDayFields(fields))
            return string.Join(' ', translated);
        var byMonthDay = $"{string.Join(' ', translated[..4])} *";
        var byWeekday = $"{translated[0]} {translated[1]} * {translated[3]} {translated[4]}";
        if (DayOccursInMonth(translated[2], translated[3]))
            return $"{byMonthDay} {UnionSchedule.Separator} {byWeekday}";
        var warning = $"day '{fields[2]}' never occurs in month '{fields[3]}', so only the day-of-week field applies";
        notes(CrontabSeverity.Warning, warning);
        return byWeekday;
    }

    /// <summary>The schedule as five fields that every cron accepts, or null if there is no equivalent.</summary>
    public static string[]? ToStandardFields(string text)
    {
        var parts = text.Split(UnionSchedule.Separator, StringSplitOptions.TrimEntries);
        var first = parts[0].Split(' ');
        if (parts.Length > 2 || first.Length != 5)
            return null;

        // A crontab line that restricts both day fields was imported as two schedules. Join them into one line again.
        var fields = parts.Length == 1 ? first : [.. first[..4], parts[1].Split(' ')[^1]];
        var same =
            fields.All(each => StandardFieldPattern().IsMatch(each))
            && ToScheduleText(fields, default, (_, _) => { }) == text;
        return same ? fields : null;
    }

    // A star with a step counts as a star, as in cron.
    public static bool RestrictsBothDayFields(string[] fields) =>
        fields[2][0] is not ('*' or '?') && fields[4][0] is not ('*' or '?');

    public static bool DayOccursInMonth(string day, string month) =>
        !CronValues.TryExpandField(day, 1, 31, out var days)
        || !CronValues.TryExpandField(month, 1, 12, out var months)
        || months.Any(m => m is < 1 or > 12)
        || days[0] <= months.Max(m => DateTime.DaysInMonth(2000, m));

    private static string? TranslateItem(string item, int index, JobId job, Action<CrontabSeverity, string> notes)
    {
        var (name, low, high) = FieldRanges[index];
        if (RandomRangePattern().Match(item) is { Success: true } random)
            return ResolveRandomRange(item, random, index, job, notes);

        var shape = RangeWithStepPattern().Match(item);
        if (!shape.Success)
            return item;

        var from = shape.Groups["from"].Success ? ParseValue(shape.Groups["from"].Value, index) : low;
        var to = shape.Groups["to"].Success ? ParseValue(shape.Groups["to"].Value, index) : high;
        if (from is null || to is null)
            return item;
        if (shape.Groups["from"].Success && shape.Groups["to"].Success && from > to)
            notes(
                CrontabSeverity.Warning,
                $"the range {item} is reversed; Dcron wraps it around, "
                    + "but some cron implementations never run such a line"
            );

        if (!shape.Groups["step"].Success)
            return item;
        if (shape.Groups["from"].Success && !shape.Groups["to"].Success)
        {
            notes(
                CrontabSeverity.Error,
                $"'{item}' is not a valid {name}: cron allows a step only after * or a range; "
                    + $"write {from}-{high}/{shape.Groups["step"].Value}"
            );
            return null;
        }

        // Cron allows a step larger than the range, which then matches only its first value.
        var beyond =
            !int.TryParse(shape.Groups["step"].Value, NumberStyles.None, CultureInfo.InvariantCulture, out var step)
            || step > high;
        if (!beyond || from > to)
            return item;
        notes(CrontabSeverity.Warning, $"the step of '{item}' exceeds the {name} range, so it matches only {from}");
        return from.Value.ToString(CultureInfo.InvariantCulture);
    }

    // Cron picks a new value whenever it reads the file. Dcron derives a fixed one from the job's name.
    private static string? ResolveRandomRange(
        string item,
        Match random,
        int index,
        JobId job,
        Action<CrontabSeverity, string> notes
    )
    {
        var (name, low, high) = FieldRanges[index];
        var from = random.Groups["from"].Length > 0 ? ParseValue(random.Groups["from"].Value, index) : low;
        var to = random.Groups["to"].Length > 0 ? ParseValue(random.Groups["to"].Value, index) : high;
        if (from is null || to is null || from < low || to > high || from > to)
        {
            var rule = $"a random range must be within {low} to {high}, such as {low}~{high}";
            notes(CrontabSeverity.Error, $"'{item}' is not a valid {name}: {rule}");
            return null;
        }

        var slot = from.Value + (int)(StableHash.Compute($"{job}/{index}") % (ulong)(to.Value - from.Value + 1));
        var warning = $"the random {name} {item} is fixed at {slot}; cron picks a new value each time it starts";
        notes(CrontabSeverity.Warning, warning);
        return slot.ToString(CultureInfo.InvariantCulture);
    }

    public static int? ParseValue(string text, int index)
    {
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return number;
        var named = index switch
        {
            3 => Array.IndexOf(MonthNames, text.ToLowerInvariant()) + 1,
            4 => Array.IndexOf(WeekdayNames, text.ToLowerInvariant()),
            _ => -1,
        };
        return named < 0 || (index == 3 && named == 0) ? null : named;
    }

    [GeneratedRegex(@"^(?<from>\w*)~(?<to>\w*)$", PatternOptions, Timeout.Infinite)]
    private static partial Regex RandomRangePattern();

    [GeneratedRegex(
        @"^(\*|(?<from>[0-9A-Za-z]+)(-(?<to>[0-9A-Za-z]+))?)(/(?<step>[0-9]+))?$",
        PatternOptions,
        Timeout.Infinite
    )]
    private static partial Regex RangeWithStepPattern();

    private const string ValuePattern = "([0-9]+|[A-Za-z]{3})";
    private const string ItemPattern =
        @"((\*|" + ValuePattern + "-" + ValuePattern + ")(/[0-9]+)?|" + ValuePattern + ")";

    // Matches numbers, three-letter names, ranges, and steps after a star or range. Extensions such as H, L, W and # do
    // not match.
    [GeneratedRegex("^" + ItemPattern + "(," + ItemPattern + ")*$", PatternOptions, Timeout.Infinite)]
    private static partial Regex StandardFieldPattern();
}

namespace Dcron.Core.Schedules;

/// <summary>Describes cron expressions in English.</summary>
internal static class CronDescriber
{
    private const int MaxListedTimes = 4;
    private const int MaxListedDays = 8;

    private static readonly string[] Ordinals = ["first", "second", "third", "fourth", "fifth"];

    /// <param name="expression">Five fields, or six with seconds first, in Cronos syntax.</param>
    public static string Describe(string expression)
    {
        var fields = expression.Split(' ');
        if (fields.Length == 5)
            fields = ["0", .. fields];
        var days = DescribeDays(fields[3], fields[4], fields[5]);
        var (times, repeat) = DescribeTimes(fields[0], fields[1], fields[2]);
        if (repeat)
            return days.Length == 0 ? times : $"{times} {days}";
        return $"{(days.Length == 0 ? "every day" : days)} {times}";
    }

    /// <summary><c>Repeat</c> is true if the text states a frequency rather than fixed times.</summary>
    private static (string Words, bool Repeat) DescribeTimes(string second, string minute, string hour)
    {
        if (
            !CronValues.TryExpandField(second, 0, 59, out var seconds)
            || !CronValues.TryExpandField(minute, 0, 59, out var minutes)
            || !CronValues.TryExpandField(hour, 0, 23, out var hours)
        )
            return DescribeHashedTimes(second, minute, hour);

        var everyMinute = minutes.Length == 60;
        var everyHour = hours.Length == 24;
        if (seconds.Length == 60 && everyMinute && everyHour)
            return ("every second", true);
        if (everyMinute && everyHour && seconds.Length > 1 && FindUniformInterval(seconds, 60) is { } s)
            return ($"every {ScheduleDescriber.Pluralize(s, "second")}", true);
        if (seconds is not [var at])
            return DescribeFieldByField(second, minute, hour);
        if (minutes.Length * hours.Length <= MaxListedTimes)
        {
            var times = hours.SelectMany(h => minutes.Select(m => FormatTime(h, m, at)));
            return ("at " + ScheduleDescriber.JoinList([.. times]), false);
        }

        var frequency = at == 0 ? DescribeFrequency(minutes, hours) : null;
        return frequency is null ? DescribeFieldByField(second, minute, hour) : (frequency, true);
    }

    // Null if the times have no short description.
    private static string? DescribeFrequency(int[] minutes, int[] hours)
    {
        var range = $"from {FormatTime(hours[0], minutes[0], 0)} to {FormatTime(hours[^1], minutes[^1], 0)}";
        if (minutes.Length > 1 && FindUniformInterval(minutes, 60) is { } minuteInterval)
        {
            var every = $"every {ScheduleDescriber.Pluralize(minuteInterval, "minute")}";
            if (hours.Length == 24)
                return every;
            return IsContiguous(hours) ? $"{every} {range}" : null;
        }

        if (minutes.Length > MaxListedTimes)
            return null;
        var marks = minutes.Select(m => string.Create(CultureInfo.InvariantCulture, $":{m:00}"));
        var past = minutes is [0] ? "" : " at " + ScheduleDescriber.JoinList([.. marks]);
        if (FindUniformInterval(hours, 24) is { } hourInterval)
            return $"every {ScheduleDescriber.Pluralize(hourInterval, "hour")}{past}";
        if (!IsContiguous(hours))
            return null;
        return minutes.Length == 1 ? $"every hour {range}" : $"every hour{past} {range}";
    }

    private static (string Words, bool Repeat) DescribeHashedTimes(string second, string minute, string hour) =>
        (second, minute, hour) switch
        {
            ("0", "H", "*") => ("every hour, at a job-specific minute", true),
            ("0", "H", "H") => ("at a job-specific time", false),
            ("0", "H", _) when CronValues.TryExpandField(hour, 0, 23, out var hours) && hours is [var only] => (
                $"between {FormatTime(only, 0, 0)} and {FormatTime(only, 59, 0)}, at a job-specific minute",
                false
            ),
            _ => DescribeFieldByField(second, minute, hour),
        };

    private static (string Words, bool Repeat) DescribeFieldByField(string second, string minute, string hour) =>
        (
            $"when the hour is {DescribeRawField(hour)}, the minute {DescribeRawField(minute)}{(second == "0" ? "" : $" and the second {DescribeRawField(second)}")}",
            true
        );

    private static string DescribeRawField(string field) => field == "*" ? "any" : field;

    private static string DescribeDays(string day, string month, string weekday)
    {
        var months = DescribeMonths(month);
        var isAnyWeekday =
            CronValues.TryExpandField(weekday, 0, CronValues.SundayAsSeven, out var weekdays) && weekdays.Length == 7;
        var date = DescribeDayOfMonth(day);
        if (date.Length == 0)
        {
            if (isAnyWeekday)
                return months.Length == 0 ? "" : $"every day in {months}";
            var days = DescribeWeekdays(weekday, weekdays);
            return months.Length == 0 ? days : $"{days} in {months}";
        }

        // Some date phrases already end with "of the month".
        const string ofTheMonth = " of the month";
        var on =
            months.Length > 0 ? $"on {date.Replace(ofTheMonth, "", StringComparison.Ordinal)} of {months}"
            : date.Contains("month", StringComparison.Ordinal) ? $"on {date}"
            : $"on {date}{ofTheMonth}";
        if (isAnyWeekday)
            return on;
        var condition = weekdays is null
            ? DescribeWeekdays(weekday, weekdays)[3..]
            : "a " + ScheduleDescriber.JoinList([.. weekdays.Select(GetDayName)], "or");
        return $"{on}, if it is {condition},";
    }

    private static string DescribeMonths(string field)
    {
        if (!CronValues.TryExpandField(field, 1, 12, out var months))
            return $"month {field}";
        return months.Length == 12
            ? ""
            : ScheduleDescriber.JoinList([.. months.Select(CultureInfo.InvariantCulture.DateTimeFormat.GetMonthName)]);
    }

    private static string DescribeDayOfMonth(string day)
    {
        if (day == "L")
            return "the last day of the month";
        if (day == "LW")
            return "the last weekday of the month";
        if (day.StartsWith("L-", StringComparison.Ordinal))
            return $"the {FormatOrdinal(day[2..])} day before the last day of the month";
        if (day.EndsWith('W'))
            return $"the weekday nearest to the {FormatOrdinal(day[..^1])}";
        if (!CronValues.TryExpandField(day, 1, 31, out var days))
            return day == "H" ? "a job-specific day" : $"days {day}";
        if (days.Length == 31)
            return "";
        if (days.Length > 2 && IsContiguous(days))
            return $"the {FormatOrdinal(days[0])} to the {FormatOrdinal(days[^1])}";
        return days.Length <= MaxListedDays
            ? "the " + ScheduleDescriber.JoinList([.. days.Select(d => FormatOrdinal(d))])
            : $"days {day}";
    }

    private static string DescribeWeekdays(string field, int[]? days)
    {
        if (days is null)
        {
            if (field.Length > 1 && field[^1] is 'L' or 'l' && FindSingleDayName(field[..^1]) is { } last)
                return $"on the last {last} of the month";
            if (field.Split('#') is [var name, [>= '1' and <= '5' and var nth]] && FindSingleDayName(name) is { } each)
                return $"on the {Ordinals[nth - '1']} {each} of the month";
            return field == "H" ? "on a job-specific day of the week" : $"on days {field} of the week";
        }

        if (days is [1, 2, 3, 4, 5])
            return "on weekdays";
        return days is [0, 6]
            ? "at weekends"
            : "on " + ScheduleDescriber.JoinList([.. days.OrderBy(d => d == 0).Select(d => GetDayName(d) + "s")]);
    }

    private static string? FindSingleDayName(string field) =>
        CronValues.TryExpandField(field, 0, CronValues.SundayAsSeven, out var days) && days is [var day]
            ? GetDayName(day)
            : null;

    private static string GetDayName(int day) => ((DayOfWeek)day).ToString();

    private static string FormatTime(int hour, int minute, int second) =>
        second == 0
            ? string.Create(CultureInfo.InvariantCulture, $"{hour:00}:{minute:00}")
            : string.Create(CultureInfo.InvariantCulture, $"{hour:00}:{minute:00}:{second:00}");

    private static string FormatOrdinal(string number) =>
        int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? FormatOrdinal(n) : number;

    private static string FormatOrdinal(int number)
    {
        var ending = number is 11 or 12 or 13
            ? "th"
            : (number % 10) switch
            {
                1 => "st",
                2 => "nd",
                3 => "rd",
                _ => "th",
            };
        return number.ToString(CultureInfo.InvariantCulture) + ending;
    }

    // The interval between the values if they start at zero and are evenly spaced over the whole cycle, or else null.
    private static int? FindUniformInterval(int[] values, int cycleLength) =>
        cycleLength % values.Length == 0
        && values.Select((v, i) => v == i * (cycleLength / values.Length)).All(fits => fits)
            ? cycleLength / values.Length
            : null;

    private static bool IsContiguous(int[] values) => values[^1] - values[0] == values.Length - 1;
}

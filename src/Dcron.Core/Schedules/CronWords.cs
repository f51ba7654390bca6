using System.Globalization;

namespace Dcron.Core.Schedules;

/// <summary>Describes cron expressions in English.</summary>
internal static class CronWords
{
    // The maximum number of times of day to list individually.
    private const int MaxTimes = 4;
    private const int MaxDays = 8;

    private static readonly string[] Ordinals = ["first", "second", "third", "fourth", "fifth"];

    /// <param name="expression">Five fields, or six with seconds first, in Cronos syntax.</param>
    public static string Of(string expression)
    {
        var fields = expression.Split(' ');
        if (fields.Length == 5) fields = ["0", .. fields];
        var days = Days(fields[3], fields[4], fields[5]);
        var (times, repeat) = Times(fields[0], fields[1], fields[2]);
        if (repeat) return days.Length == 0 ? times : $"{times} {days}";
        return $"{(days.Length == 0 ? "every day" : days)} {times}";
    }

    /// <summary><c>Repeat</c> is true if the text states a frequency rather than fixed times.</summary>
    private static (string Words, bool Repeat) Times(string second, string minute, string hour)
    {
        if (!CronValues.TryRead(second, 0, 59, out var seconds) || !CronValues.TryRead(minute, 0, 59, out var minutes) || !CronValues.TryRead(hour, 0, 23, out var hours))
            return Spread(second, minute, hour);

        var (everyMinute, everyHour) = (minutes.Length == 60, hours.Length == 24);
        if (seconds.Length == 60 && everyMinute && everyHour) return ("every second", true);
        if (everyMinute && everyHour && seconds.Length > 1 && Step(seconds, 60) is { } s) return ($"every {ScheduleWords.Many(s, "second")}", true);
        if (seconds is not [var at]) return Exactly(second, minute, hour);
        if (minutes.Length * hours.Length <= MaxTimes) return ("at " + ScheduleWords.List([.. hours.SelectMany(h => minutes.Select(m => Clock(h, m, at)))]), false);
        if (at != 0) return Exactly(second, minute, hour);
        return minutes.Length > 1 && Step(minutes, 60) is { } m1 ? Through(ScheduleWords.Many(m1, "minute"), minutes, hours, second, minute, hour) : Hourly(minutes, hours, second, minute, hour);
    }

    private static (string Words, bool Repeat) Through(string each, int[] minutes, int[] hours, string second, string minute, string hour)
    {
        if (hours.Length == 24) return ($"every {each}", true);
        return IsRun(hours) ? ($"every {each} from {Clock(hours[0], minutes[0], 0)} to {Clock(hours[^1], minutes[^1], 0)}", true) : Exactly(second, minute, hour);
    }

    private static (string Words, bool Repeat) Hourly(int[] minutes, int[] hours, string second, string minute, string hour)
    {
        if (minutes.Length > MaxTimes) return Exactly(second, minute, hour);
        var past = minutes is [0] ? "" : " at " + ScheduleWords.List([.. minutes.Select(m => string.Create(CultureInfo.InvariantCulture, $":{m:00}"))]);
        if (Step(hours, 24) is { } h) return ($"every {ScheduleWords.Many(h, "hour")}{past}", true);
        if (!IsRun(hours)) return Exactly(second, minute, hour);
        return minutes is [var only] ? ($"every hour from {Clock(hours[0], only, 0)} to {Clock(hours[^1], only, 0)}", true)
            : ($"every hour{past} from {Clock(hours[0], minutes[0], 0)} to {Clock(hours[^1], minutes[^1], 0)}", true);
    }

    private static (string Words, bool Repeat) Spread(string second, string minute, string hour) => (second, minute, hour) switch
    {
        ("0", "H", "*") => ("every hour, at a job-specific minute", true),
        ("0", "H", "H") => ("at a job-specific time", false),
        ("0", "H", _) when CronValues.TryRead(hour, 0, 23, out var hours) && hours is [var only] =>
            ($"between {Clock(only, 0, 0)} and {Clock(only, 59, 0)}, at a job-specific minute", false),
        _ => Exactly(second, minute, hour),
    };

    private static (string Words, bool Repeat) Exactly(string second, string minute, string hour) =>
        ($"when the hour is {Plain(hour)}, the minute {Plain(minute)}{(second == "0" ? "" : $" and the second {Plain(second)}")}", true);

    private static string Plain(string field) => field == "*" ? "any" : field;

    private static string Days(string day, string month, string weekday)
    {
        var months = Months(month);
        var isAnyWeekday = CronValues.TryRead(weekday, 0, CronValues.SundayAgain, out var weekdays) && weekdays.Length == 7;
        var date = DayOfMonth(day);
        if (date.Length == 0)
        {
            if (isAnyWeekday) return months.Length == 0 ? "" : $"every day in {months}";
            return months.Length == 0 ? Weekdays(weekday, weekdays) : $"{Weekdays(weekday, weekdays)} in {months}";
        }

        // Some date phrases already end with "of the month".
        const string ofTheMonth = " of the month";
        var on = months.Length > 0 ? $"on {date.Replace(ofTheMonth, "", StringComparison.Ordinal)} of {months}"
            : date.Contains("month", StringComparison.Ordinal) ? $"on {date}"
            : $"on {date}{ofTheMonth}";
        if (isAnyWeekday) return on;
        var condition = weekdays is null ? Weekdays(weekday, weekdays)[3..] : "a " + ScheduleWords.List([.. weekdays.Select(DayName)], "or");
        return $"{on}, if it is {condition},";
    }

    private static string Months(string field)
    {
        if (!CronValues.TryRead(field, 1, 12, out var months)) return $"month {field}";
        return months.Length == 12 ? "" : ScheduleWords.List([.. months.Select(CultureInfo.InvariantCulture.DateTimeFormat.GetMonthName)]);
    }

    private static string DayOfMonth(string day)
    {
        if (day == "L") return "the last day of the month";
        if (day == "LW") return "the last weekday of the month";
        if (day.StartsWith("L-", StringComparison.Ordinal)) return $"the {Nth(day[2..])} day before the last day of the month";
        if (day.EndsWith('W')) return $"the weekday nearest to the {Nth(day[..^1])}";
        if (!CronValues.TryRead(day, 1, 31, out var days)) return day == "H" ? "a job-specific day" : $"days {day}";
        if (days.Length == 31) return "";
        if (days.Length > 2 && IsRun(days)) return $"the {Nth(days[0])} to the {Nth(days[^1])}";
        return days.Length <= MaxDays ? "the " + ScheduleWords.List([.. days.Select(d => Nth(d))]) : $"days {day}";
    }

    private static string Weekdays(string field, int[]? days)
    {
        if (days is null)
        {
            if (field.Length > 1 && field[^1] is 'L' or 'l' && Day(field[..^1]) is { } last) return $"on the last {last} of the month";
            if (field.Split('#') is [var name, [>= '1' and <= '5' and var nth]] && Day(name) is { } each) return $"on the {Ordinals[nth - '1']} {each} of the month";
            return field == "H" ? "on a job-specific day of the week" : $"on days {field} of the week";
        }

        if (days is [1, 2, 3, 4, 5]) return "on weekdays";
        return days is [0, 6] ? "at weekends" : "on " + ScheduleWords.List([.. days.OrderBy(d => d == 0).Select(d => DayName(d) + "s")]);
    }

    private static string? Day(string field) => CronValues.TryRead(field, 0, CronValues.SundayAgain, out var days) && days is [var day] ? DayName(day) : null;

    private static string DayName(int day) => ((DayOfWeek)day).ToString();

    private static string Clock(int hour, int minute, int second) =>
        second == 0 ? string.Create(CultureInfo.InvariantCulture, $"{hour:00}:{minute:00}") : string.Create(CultureInfo.InvariantCulture, $"{hour:00}:{minute:00}:{second:00}");

    private static string Nth(string number) => int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? Nth(n) : number;

    private static string Nth(int number)
    {
        var ending = number is 11 or 12 or 13 ? "th" : (number % 10) switch { 1 => "st", 2 => "nd", 3 => "rd", _ => "th" };
        return number.ToString(CultureInfo.InvariantCulture) + ending;
    }

    // The interval between the values if they start at zero and are evenly spaced over the whole cycle, or else null.
    private static int? Step(int[] values, int round) =>
        round % values.Length == 0 && values.Select((v, i) => v == i * (round / values.Length)).All(fits => fits) ? round / values.Length : null;

    private static bool IsRun(int[] values) => values[^1] - values[0] == values.Length - 1;
}

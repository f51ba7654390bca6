using System.Text;
using Ical.Net;
using Ical.Net.CalendarComponents;
using Ical.Net.DataTypes;
using Ical.Net.Evaluation;

namespace Dcron.Application.Calendars;

/// <summary>The days that an iCalendar file's all-day events cover within a period. Timed and cancelled events are only
/// counted.</summary>
public sealed record IcalDates(ImmutableSortedSet<DateOnly> Dates, int TimedEventCount, int CancelledEventCount)
{
    /// <summary>A recurrence rule with no match in this many increments, usually days, is assumed never to
    /// match.</summary>
    private const int MaxUnmatchedIncrements = 1000;

    /// <summary>Limits count work instead of time, so that the result does not depend on the machine's load.</summary>
    private const int MaxDaysExamined = 10_000_000;

    private const int MaxDaysExaminedPerSeries = 500_000;
    private const int MaxOccurrences = 20_000;

    private static readonly Problem TooMuchWorkProblem = CreateLimitExceededProblem(
        "has recurrence rules that need too much work to expand"
    );

    /// <summary>Reads the days from <paramref name="from"/> up to, but excluding, <paramref name="to"/>. Recurring
    /// events are expanded.</summary>
    /// <returns>Null if the file cannot be read. The out parameter then gives the reason.</returns>
    public static IcalDates? Read(string text, DateOnly from, DateOnly to, out Problem? problem)
    {
        if (!text.Contains("BEGIN:", StringComparison.OrdinalIgnoreCase))
        {
            problem = new Problem("", "is not a valid iCalendar file: BEGIN:VCALENDAR is missing");
            return null;
        }

        try
        {
            var normalized = new StringBuilder("BEGIN:VCALENDAR\nVERSION:2.0\nPRODID:dcron\n");
            var events = IcalFile.Read(text);
            var timed = events.Count(each => !each.TryWriteAllDayEvent(normalized));
            var rules = events
                .Where(each => each.RecurrenceRule is not null)
                .ToLookup(each => each.Uid, each => each.RecurrenceRule!);
            long EstimateCost(IcalRule rule) => rule.EstimateDaysExamined(from.AddYears(-1), to);
            if (rules.FirstOrDefault(series => series.Sum(EstimateCost) > MaxDaysExaminedPerSeries) is { } costly)
                throw new IcalException(
                    costly.First().LineNumber,
                    "the events with this UID have too many recurrences to expand; use a later start date, or give each event its own UID"
                );
            if (rules.Sum(series => series.Sum(rule => rule.EstimateWork(from.AddYears(-1), to))) > MaxDaysExamined)
            {
                problem = TooMuchWorkProblem;
                return null;
            }

            var calendars = CalendarCollection.Load(normalized.Append("END:VCALENDAR\n").ToString());
            var read = ExpandRecurrences(calendars, rules, from, to, out problem);
            return read is null ? null : read with { TimedEventCount = timed };
        }
        catch (IcalException e)
        {
            problem = new Problem("", e.Message);
            return null;
        }
        // The library documents no exception types for invalid input, and lets internal ones escape.
        catch (Exception e) when (e is not (OutOfMemoryException or OperationCanceledException))
        {
            var reason = Excerpt.Truncate(e.Message.ReplaceLineEndings(" ").TrimEnd('.'), 200);
            problem = new Problem("", $"cannot be parsed as iCalendar: {reason}");
            return null;
        }
    }

    private static IcalDates? ExpandRecurrences(
        CalendarCollection calendars,
        ILookup<string, IcalRule> rules,
        DateOnly from,
        DateOnly to,
        out Problem? problem
    )
    {
        var examined = 0L;
        var days = new HashSet<DateOnly>();
        var cancelled = 0;
        var occurrences = 0;
        problem = null;
        // Events with the same UID form one series, because some override single occurrences of another.
        foreach (var series in calendars.SelectMany(calendar => calendar.Events).GroupBy(e => e.Uid))
        {
            var seriesCalendar = new Calendar();
            foreach (var one in series)
                seriesCalendar.Events.Add(one);
            cancelled += seriesCalendar.Events.Count(IsCancelled);
            DateOnly? firstLaterDate = null;
            try
            {
                var options = new EvaluationOptions { MaxUnmatchedIncrementsLimit = MaxUnmatchedIncrements };
                var start = new CalDateTime(from.AddYears(-1));
                foreach (var occurrence in seriesCalendar.GetOccurrences<CalendarEvent>(start, options))
                {
                    if (occurrence.Period.StartTime.Date >= to)
                    {
                        firstLaterDate = occurrence.Period.StartTime.Date;
                        break;
                    }

                    if (occurrence.Source is CalendarEvent source && !IsCancelled(source))
                        AddDays(days, occurrence.Period, from, to);
                    occurrences++;
                    if ((problem = CheckLimits()) is not null)
                        return null;
                }
            }
            catch (EvaluationException) when (rules[series.Key ?? ""].FirstOrDefault() is { } rule)
            {
                throw new IcalException(
                    rule.LineNumber,
                    "the RRULE specifies a date that never occurs, such as 30 February; correct it or remove the event"
                );
            }

            // The search continues past the period until a rule matches or ends, which can take centuries.
            examined += rules[series.Key ?? ""]
                .Sum(one => one.EstimateWork(from.AddYears(-1), firstLaterDate ?? one.Until ?? to));
            if ((problem = CheckLimits()) is not null)
                return null;
        }

        return new IcalDates([.. days], 0, cancelled);

        Problem? CheckLimits() =>
            occurrences > MaxOccurrences ? CreateLimitExceededProblem($"has more than {MaxOccurrences} recurrences")
            : days.Count > CalendarDefinition.MaxDates
                ? CreateLimitExceededProblem(
                    $"contains more than {CalendarDefinition.MaxDates} days, the limit for one calendar"
                )
            : examined > MaxDaysExamined ? TooMuchWorkProblem
            : null;
    }

    private static void AddDays(HashSet<DateOnly> days, Period period, DateOnly from, DateOnly to)
    {
        var first = period.StartTime.Date;
        var end = period.EffectiveEndTime?.Date ?? first.AddDays(1);
        // An event without an end lasts one day.
        if (end <= first)
            end = first.AddDays(1);
        for (var day = first < from ? from : first; day < end && day < to; day = day.AddDays(1))
            days.Add(day);
    }

    private static bool IsCancelled(CalendarEvent e) =>
        string.Equals(e.Status, "CANCELLED", StringComparison.OrdinalIgnoreCase);

    private static Problem CreateLimitExceededProblem(string what) =>
        new("", $"{what}; import fewer years, or a smaller file");
}

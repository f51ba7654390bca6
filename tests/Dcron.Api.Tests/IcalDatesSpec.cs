using CsCheck;
using Dcron.Application.Calendars;

namespace Dcron.Api.Tests;

public sealed class IcalDatesSpec
{
    private static readonly DateOnly From = new(2026, 1, 1);
    private static readonly DateOnly To = new(2029, 1, 1);

    [Theory]
    [InlineData("DTSTART;VALUE=DATE:20261225", "2026-12-25")]
    [InlineData("DTSTART;VALUE=DATE:20261225\nDTEND;VALUE=DATE:20261227", "2026-12-25 2026-12-26")]
    [InlineData("DTSTART;VALUE=DATE:20251230\nDTEND;VALUE=DATE:20260103", "2026-01-01 2026-01-02")]
    [InlineData("DTSTART;VALUE=DATE:19991225\nRRULE:FREQ=YEARLY\nEXDATE;VALUE=DATE:20271225", "2026-12-25 2028-12-25")]
    [InlineData("DTSTART;VALUE=DATE:20261225\nRDATE;VALUE=DATE:20270101", "2026-12-25 2027-01-01")]
    [InlineData("DTSTART;VALUE=DATE:20261225\nSTATUS:CANCELLED", "")]
    [InlineData("DTSTART:20261225T100000Z", "")]
    [InlineData("DTSTART;VALUE=DATE:20010101", "")]
    [InlineData(
        "DTSTART;VALUE=DATE:16041225\nRRULE:FREQ=YEARLY;BYMONTH=12,012;BYMONTHDAY=25;BYHOUR=0,1",
        "2026-12-25 2027-12-25 2028-12-25"
    )]
    [InlineData("DTSTART;VALUE=DATE:20261225 ", "2026-12-25")]
    [InlineData("DTSTART:20261225", "2026-12-25")]
    [InlineData("dtstart;value=date:20261225\ndtend;value=date:20261225", "2026-12-25")]
    [InlineData(
        "DTSTART;TZID=Europe/Berlin:20261225T000000\nDTEND;TZID=Europe/Berlin:20261226T000000\nX-MICROSOFT-CDO-ALLDAYEVENT:TRUE",
        "2026-12-25"
    )]
    [InlineData(
        "DTSTART;TZID=\"W. Europe Standard Time\":20261225T000000\nDTEND;TZID=\"W. Europe Standard Time\":20261227T000000",
        "2026-12-25 2026-12-26"
    )]
    [InlineData("DTSTART;TZID=\"(UTC+01:00) Berlin\":20261225T000000\nDURATION:P1D", "2026-12-25")]
    [InlineData("DTSTART:20261225T000000Z\nDTEND:20261226T000000Z", "2026-12-25")]
    [InlineData("DTSTART:20261225T000000\nDURATION:PT24H", "2026-12-25")]
    [InlineData("DTSTART:20261225T000000\nDTEND:20261225T120000", "")]
    [InlineData(
        "DTSTART;TZID=Europe/Berlin:20260501T000000\nDTEND;TZID=Europe/Berlin:20260502T000000\nRRULE:FREQ=YEARLY;UNTIL=20270430T220000Z",
        "2026-05-01 2027-05-01"
    )]
    [InlineData(
        "DTSTART;TZID=Europe/Berlin:20260501T000000\nDTEND;TZID=Europe/Berlin:20260502T000000\nRRULE:FREQ=YEARLY;COUNT=2\nEXDATE;TZID=Europe/Berlin:20270501T000000",
        "2026-05-01"
    )]
    [InlineData("DTSTART;VALUE=DATE:20261225\nBEGIN:VALARM\nTRIGGER:-PT15M\nDURATION:PT5M\nEND:VALARM", "2026-12-25")]
    public void Extracts_the_dates_of_all_day_events(string lines, string days) =>
        Assert.Equal(
            days,
            string.Join(' ', Read(CalendarWithEvent(lines)).Dates.Select(d => d.ToString("yyyy-MM-dd")))
        );

    [Fact]
    public void RECURRENCE_ID_moves_one_occurrence_of_a_series()
    {
        var moved = "BEGIN:VEVENT\nUID:1\nRECURRENCE-ID;VALUE=DATE:20271225\nDTSTART;VALUE=DATE:20271227\nEND:VEVENT\n";

        Assert.Equal(
            [new DateOnly(2026, 12, 25), new DateOnly(2027, 12, 27), new DateOnly(2028, 12, 25)],
            Read(CalendarWithEvent("DTSTART;VALUE=DATE:20261225\nRRULE:FREQ=YEARLY", moved)).Dates
        );
    }

    [Fact]
    public void Converts_UTC_times_to_the_time_zone_of_the_calendar()
    {
        var file = CalendarWithEvent("DTSTART:20261224T230000Z\nDTEND:20261225T230000Z")
            .Replace("PRODID:test", "PRODID:test\nX-WR-TIMEZONE:Europe/Berlin", StringComparison.Ordinal);

        Assert.Equal([new DateOnly(2026, 12, 25)], Read(file).Dates);
    }

    [Fact]
    public void Ignores_trailing_whitespace()
    {
        var file = CalendarWithEvent("DTSTART;VALUE=DATE:20261225\nDTEND;VALUE=DATE:20261227\nSUMMARY:x");

        Assert.Equal(Read(file).Dates, Read(file.Replace("\n", "  \r\n", StringComparison.Ordinal)).Dates);
    }

    [Fact]
    public void Counts_skipped_timed_and_cancelled_events()
    {
        var read = Read(
            CalendarWithEvent(
                "DTSTART:20261225T100000Z",
                "BEGIN:VEVENT\nUID:2\nDTSTART;VALUE=DATE:20261225\nSTATUS:cancelled\nEND:VEVENT\n"
            )
        );

        Assert.Equal((0, 1, 1), (read.Dates.Count, read.TimedEventCount, read.CancelledEventCount));
    }

    [Theory]
    [InlineData("DTSTART;VALUE=DATE:20261225\nRRULE:FREQ=SECONDLY", "line 6: unsupported frequency 'SECONDLY'")]
    [InlineData("DTSTART;VALUE=DATE:20261225\nRRULE:FREQ=\n HOURLY", "line 6: unsupported frequency 'HOURLY'")]
    [InlineData(
        "DTSTART;VALUE=DATE:20261225\nRRULE:FREQ=DAILY\nRRULE:FREQ=DAILY",
        "line 7: the event has more than one RRULE"
    )]
    [InlineData("DTSTART;VALUE=DATE:20261225\nEXRULE:FREQ=DAILY", "line 6: EXRULE is not supported")]
    [InlineData(
        "DTSTART;VALUE=DATE:20261225\nRRULE:FREQ=DAILY;BYMONTH=2;BYMONTHDAY=30",
        "line 6: the RRULE specifies a date that never occurs"
    )]
    [InlineData(
        "DTSTART;VALUE=DATE:20261225\nRRULE:FREQ=YEARLY;BYMONTH=2;BYMONTHDAY=30",
        "line 6: the RRULE specifies a date that never occurs"
    )]
    [InlineData(
        "DTSTART;VALUE=DATE:00010101\nRRULE:FREQ=DAILY;COUNT=999999",
        "line 6: the events with this UID have too many recurrences"
    )]
    [InlineData(
        "DTSTART;VALUE=DATE:20261225\nRRULE:FREQ=YEARLY;INTERVAL=2147483647",
        "line 6: the RRULE specifies a date that never occurs"
    )]
    [InlineData("DTSTART;VALUE=DATE:20261225\nDURATION:P99999999W", "line 6: 'P99999999W' is not a valid duration")]
    [InlineData("DTSTART;VALUE=DATE:20261399", "line 5: '20261399' in DTSTART is not a valid date")]
    [InlineData("DTSTART;VALUE=DATE:2026-12-25", "line 5: '2026-12-25' in DTSTART is not a valid date")]
    [InlineData("DTSTART;VALUE=DATE:20261225\nEXDATE:christmas", "line 6: 'christmas' in EXDATE")]
    [InlineData(
        "DTSTART;TZID=Mars:20260501T000000\nDURATION:P1D\nRRULE:FREQ=YEARLY;UNTIL=20270430T220000Z",
        "line 7: cannot determine the date of '20270430T220000Z'"
    )]
    [InlineData("SUMMARY:x", "line 4: the event has no start date (DTSTART)")]
    [InlineData(
        "DTSTART:20261224T230000Z\nDTEND:20261225T230000Z\nX-MICROSOFT-CDO-ALLDAYEVENT:TRUE",
        "line 5: the event is marked as all-day"
    )]
    [InlineData("DTSTART;VALUE=DATE:20261225\nEND:VEVENT", "line 8: END:VEVENT has no matching BEGIN")]
    [InlineData("nonsense", "line 5: 'nonsense' is not a valid iCalendar line")]
    public void Reports_the_line_and_cause_of_an_error(string lines, string problem) =>
        Assert.StartsWith(problem, GetParseError(CalendarWithEvent(lines)), StringComparison.Ordinal);

    [Fact]
    public void Rejects_files_that_exceed_the_complexity_limits()
    {
        Assert.Contains(
            "nested more than 4 deep",
            GetParseError(string.Concat(Enumerable.Repeat("BEGIN:VEVENT\n", 60_000)))
        );
        Assert.Contains(
            "more than 2000 events",
            GetParseError("BEGIN:VCALENDAR\n" + string.Concat(Enumerable.Repeat("BEGIN:VEVENT\nEND:VEVENT\n", 30_000)))
        );
        Assert.Contains(
            "5000 RDATE and EXDATE lines",
            GetParseError(CalendarWithEvent(string.Concat(Enumerable.Repeat("EXDATE:20261225\n", 40_000))))
        );
        Assert.Contains(
            "contains more than 5000 days",
            GetParseError(CalendarWithEvent("DTSTART;VALUE=DATE:20200101\nRRULE:FREQ=DAILY"), new DateOnly(2126, 1, 1))
        );
        Assert.Contains(
            "has more than 20000 recurrences",
            GetParseError(
                CalendarWithEvent(
                    "DTSTART;VALUE=DATE:20260101\nDURATION:P1D\nRRULE:FREQ=DAILY",
                    RepeatEvents(2000, "DTSTART;VALUE=DATE:20260101\nRRULE:FREQ=DAILY;COUNT=20")
                )
            )
        );
    }

    [Fact]
    public void Refuses_a_series_of_many_long_rules_before_expanding_it()
    {
        const string lines = "DTSTART;VALUE=DATE:19000101\nRRULE:FREQ=DAILY;COUNT=40000";
        var series = string.Concat(Enumerable.Repeat($"BEGIN:VEVENT\nUID:1\n{lines}\nEND:VEVENT\n", 199));

        Assert.StartsWith(
            "line 6: the events with this UID have too many recurrences",
            GetParseError(CalendarWithEvent(lines, series)),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Limits_the_work_of_all_series_together_but_not_of_rules_that_have_ended()
    {
        const string rule = "DTSTART;VALUE=DATE:19000101\nRRULE:FREQ=DAILY;";
        static string Repeat(string lines) => CalendarWithEvent(lines, RepeatEvents(300, lines));

        Assert.Contains("too much work", GetParseError(Repeat(rule + "COUNT=10000")), StringComparison.Ordinal);
        Assert.Empty(Read(Repeat(rule + "UNTIL=19000201")).Dates);
    }

    [Fact]
    public void Returns_either_dates_or_an_error_for_any_corrupted_file()
    {
        var file = CalendarWithEvent(
            "DTSTART;VALUE=DATE:20001225\nDTEND;VALUE=DATE:20001227\nRRULE:FREQ=YEARLY;BYMONTH=12;COUNT=30\nEXDATE;VALUE=DATE:20271225\nSUMMARY:x"
        );
        Gen.Select(
                Gen.Int[0, file.Length - 1],
                Gen.Int[0, 30],
                Gen.OneOf(
                    Gen.String,
                    Gen.OneOf("BEGIN:VEVENT\n", "END:VEVENT\n", "0", ":", ";", "RRULE:", "\n", "99999999999")
                )
            )
            .Seeded()
            .Sample(
                (at, cut, put) =>
                {
                    var mutilated = file[..at] + put + file[Math.Min(file.Length, at + cut)..];
                    Assert.NotEqual(IcalDates.Read(mutilated, From, To, out var problem) is null, problem is null);
                },
                iter: 300
            );
    }

    private static string CalendarWithEvent(string lines, string more = "") =>
        $"BEGIN:VCALENDAR\nVERSION:2.0\nPRODID:test\nBEGIN:VEVENT\n{lines}\nUID:1\nEND:VEVENT\n{more}END:VCALENDAR\n";

    private static string RepeatEvents(int count, string lines) =>
        string.Concat(Enumerable.Range(2, count - 1).Select(i => $"BEGIN:VEVENT\nUID:{i}\n{lines}\nEND:VEVENT\n"));

    private static IcalDates Read(string file) =>
        IcalDates.Read(file, From, To, out var problem) ?? throw new FormatException(problem!.ToString());

    private static string GetParseError(string file, DateOnly? to = null)
    {
        Assert.Null(IcalDates.Read(file, From, to ?? To, out var problem));
        return problem!.ToString();
    }
}

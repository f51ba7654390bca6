using System.Collections.Immutable;
using System.Text.Json;
using CsCheck;
using Dcron.Core.Calendars;
using Dcron.Core.Documents;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Calendars;

public sealed class CalendarDocumentSpec
{
    private static readonly Gen<DateOnly> Day = Gen.Int[0, 20_000].Select(n => new DateOnly(2000, 1, 1).AddDays(n));

    private static readonly Gen<CalendarDefinition> Calendar =
        from dates in Day.Array[0, 20]
        from yearly in Day.Array[0, 5]
        from weekly in Gen.Enum<DayOfWeek>().Array[0, 4]
        from zone in Gen.OneOf<string?>(null, "Europe/Berlin", "UTC")
        from own in Gen.OneOf<string?>(null, "America/New_York", "UTC")
        from starts in Gen.OneOf("0 22 * * FRI", "H 1 * * *", "@at 2026-12-24T18:00:00Z").Array[0, 3]
        from minutes in Gen.Int[1, 44_640]
        from labels in Gen.OneOf(
            Gen.Const((Blackout?)null),
            Gen.Const((Blackout?)Blackout.AllJobs),
            Gen.Const((Blackout?)new Blackout(ImmutableSortedDictionary<string, string>.Empty.Add("team", "é")))
        )
        select new CalendarDefinition
        {
            Name = CalendarId.Parse("c"),
            Description = own ?? "",
            TimeZone = zone,
            Dates = [.. dates],
            Yearly = [.. yearly.Select(d => new YearlyDate(d.Month, d.Day))],
            Weekly = [.. weekly],
            Windows =
            [
                .. starts.Select(s => new CalendarWindow(
                    ScheduleParser.Parse(s, own ?? zone, JobId.Parse("c")),
                    TimeSpan.FromMinutes(minutes)
                )),
            ],
            Blackout = labels,
        };

    [Fact]
    public void A_calendar_round_trips_through_json() =>
        Calendar
            .Seeded()
            .Sample(calendar =>
            {
                var text = CalendarDocument.ToJson(calendar);
                Assert.Equal(calendar, Read(text));
                Assert.Equal(text, CalendarDocument.ToJson(Read(text)));
            });

    [Fact]
    public void Reads_single_and_yearly_dates()
    {
        var calendar = Read("""{"name": "c", "dates": ["2026-12-25", "02-29", "01-01"], "weekly": ["sun", "sat"]}""");

        Assert.Equal([new DateOnly(2026, 12, 25)], calendar.Dates);
        Assert.Equal([new YearlyDate(1, 1), new YearlyDate(2, 29)], calendar.Yearly);
        Assert.Equal([DayOfWeek.Sunday, DayOfWeek.Saturday], calendar.Weekly);
    }

    [Theory]
    [InlineData("""{}""", "name: is missing")]
    [InlineData("""{"name": "C"}""", "name: is not a valid calendar name")]
    [InlineData("""{"name": "c", "date": ["2026-12-25"]}""", "date: is not a known field; did you mean 'dates'?")]
    [InlineData("""{"name": "c", "dates": ["2026-02-30"]}""", "dates: contains '2026-02-30'")]
    [InlineData("""{"name": "c", "dates": ["25.12."]}""", "dates: contains '25.12.'")]
    [InlineData("""{"name": "c", "dates": [20261225]}""", "dates[0]: must be a string, not a number")]
    [InlineData("""{"name": "c", "dates": []}""", "dates: must not be empty")]
    [InlineData("""{"name": "c", "weekly": ["Saturday"]}""", "weekly: must contain only mon, tue")]
    [InlineData("""{"name": "c", "weekly": ["sat", "sat"]}""", "weekly: lists sat twice")]
    [InlineData(
        """{"name": "c", "timezone": "Europe/Berlim"}""",
        "timezone: 'Europe/Berlim' is not an IANA time zone; did you mean Europe/Berlin?"
    )]
    [InlineData("""{"name": "c", "windows": [{"start": "0 22 * *"}]}""", "windows[0].duration: is missing")]
    [InlineData("""{"name": "c", "windows": [{"start": "0 22 * *", "duration": "8h"}]}""", "windows[0].start: ")]
    [InlineData(
        """{"name": "c", "windows": [{"start": "@manually", "duration": "8h"}]}""",
        "windows[0].start: @manually is not a time-based schedule"
    )]
    [InlineData(
        """{"name": "c", "windows": [{"start": "@daily", "duration": "32d"}]}""",
        "windows[0].duration: must be at most 31d"
    )]
    [InlineData(
        """{"name": "c", "windows": [{"start": "@daily", "duration": "1s500ms"}]}""",
        "windows[0].duration: must be a whole number of seconds"
    )]
    [InlineData(
        """{"name": "c", "windows": [{"start": "@daily", "duration": "1h", "timezone": "Mars/Olympus"}]}""",
        "windows[0].timezone: 'Mars/Olympus'"
    )]
    [InlineData("""{"name": "c", "windows": ["0 22 * * *"]}""", "windows[0]: must be an object, not a string")]
    [InlineData("""{"name": "c", "appliesTo": {"labels": {"a": "b"}}}""", "appliesTo: requires blackout: true")]
    [InlineData("""{"name": "c", "blackout": true, "appliesTo": {}}""", "appliesTo.labels: is missing")]
    [InlineData("""{"name": "c", "version": 3}""", "version: is not a known field; it is read-only")]
    [InlineData("""[]""", "must be an object")]
    public void Reports_the_field_and_problem_of_an_invalid_calendar(string text, string problem)
    {
        Assert.False(CalendarDocument.TryRead(JsonElement.Parse(text), null, out _, out var problems));

        Assert.Contains(problems, p => p.ToString().StartsWith(problem, StringComparison.Ordinal));
    }

    [Fact]
    public void Rejects_too_many_dates_and_caps_the_number_of_problems()
    {
        var many = string.Join(',', Enumerable.Repeat("\"2026-01-01\"", CalendarDefinition.MaxDates + 1));
        Assert.False(
            CalendarDocument.TryRead(
                JsonElement.Parse($$"""{"name": "c", "dates": [{{many}}]}"""),
                null,
                out _,
                out var problems
            )
        );
        Assert.Equal(
            "dates: must not have more than 5000 items (for example: [\"2026-12-25\", \"01-01\"])",
            Assert.Single(problems).ToString()
        );

        var wrong = string.Join(',', Enumerable.Repeat("\"x\"", CalendarDefinition.MaxDates));
        Assert.False(
            CalendarDocument.TryRead(
                JsonElement.Parse($$"""{"name": "c", "dates": [{{wrong}}]}"""),
                null,
                out _,
                out problems
            )
        );
        Assert.InRange(problems.Count, 1, 101);
    }

    [Fact]
    public void Takes_the_name_from_the_URL_and_rejects_a_different_one()
    {
        Assert.True(CalendarDocument.TryRead(JsonElement.Parse("{}"), CalendarId.Parse("c"), out var calendar, out _));
        Assert.Equal(CalendarId.Parse("c"), calendar.Name);
        Assert.False(
            CalendarDocument.TryRead(JsonElement.Parse("""{"name": "d"}"""), CalendarId.Parse("c"), out _, out _)
        );
    }

    private static CalendarDefinition Read(string text) =>
        CalendarDocument.TryRead(JsonElement.Parse(text), null, out var calendar, out var problems)
            ? calendar
            : throw new FormatException(string.Join("; ", problems));
}

using System.Text.Json;
using Dcron.Core.Calendars;
using Dcron.Core.Documents;
using Dcron.Core.Schedules;
using Dcron.Ui.Calendars;

namespace Dcron.Ui.Tests.Calendars;

public sealed class CalendarDraftSpec
{
    private readonly CalendarDefinition fullCalendar;

    public CalendarDraftSpec()
    {
        var document = JsonElement.Parse(
            """
            {"name": "all", "description": "Of each kind", "timezone": "Europe/Berlin", "dates": ["02-29", "2028-03-01"], "weekly": ["sun"],
             "windows": [{"start": "0 22 * * FRI", "duration": "2h"}, {"start": "0 22 * * MON", "duration": "2h", "timezone": "UTC"}],
             "blackout": true, "appliesTo": {"labels": {"team": "a=b"}}}
            """
        );
        Assert.True(CalendarDocument.TryRead(document, null, out var read, out _));
        fullCalendar = read;
    }

    [Fact]
    public void Round_trips_a_calendar_through_browser_storage() =>
        Assert.Equal(
            fullCalendar,
            JsonSerializer
                .Deserialize<CalendarDraft>(JsonSerializer.Serialize(CalendarDraft.From(fullCalendar)))!
                .ToDefinition(fullCalendar.Name, out _)
        );

    [Theory]
    [InlineData("billing")]
    [InlineData("team=a\nteam=b")]
    public void Rejects_a_blackout_with_malformed_or_duplicate_labels(string labels)
    {
        Assert.Null(
            new CalendarDraft { IsBlackout = true, Labels = labels }.ToDefinition(fullCalendar.Name, out var problems)
        );
        Assert.Equal("appliesTo", Assert.Single(problems).Field);
    }

    [Fact]
    public void Marks_the_local_days_that_a_window_overlaps()
    {
        var week = YearView.GetDaysOfYear(2028).SkipWhile(day => day < new DateOnly(2028, 2, 29)).Take(8);

        Assert.Equal(
            "recurring single - partly - recurring partly partly",
            string.Join(
                ' ',
                week.Select(day =>
                    YearView.DescribeDay(fullCalendar, day, TimeZones.Find("Europe/Berlin")!).Kind ?? "-"
                )
            )
        );
    }
}

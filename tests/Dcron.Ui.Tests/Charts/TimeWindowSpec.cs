using Dcron.Actors.Projection;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Ui.Charts;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Tests.Charts;

public sealed class TimeWindowSpec
{
    private static readonly DateTimeOffset Now = new(2026, 11, 24, 23, 30, 0, TimeSpan.Zero);
    private static readonly Viewer Berlin = new("system", IsDark: false, "Europe/Berlin");

    [Fact]
    public void Defaults_to_today_in_the_viewer_time_zone()
    {
        var today = TimeWindow.Parse(null, null, null, Now, Berlin)!;

        Assert.Equal("Wednesday 25 November 2026", today.FormatTitle(Berlin));
        Assert.Equal((Now.AddMinutes(-30), Now.AddHours(23.5)), (today.From, today.To));
        Assert.Null(today.GetZoomOutUrl(Berlin));
    }

    [Theory]
    [InlineData("2026-03-29", 23)]
    [InlineData("2026-10-25", 25)]
    [InlineData("2026-10-26", 24)]
    public void Day_length_follows_DST_changes(string day, int hours) =>
        Assert.Equal(TimeSpan.FromHours(hours), TimeWindow.Parse(day, null, null, Now, Berlin)!.Duration);

    [Fact]
    public void A_day_starts_at_1_am_when_DST_skips_midnight()
    {
        var beirut = new Viewer("system", IsDark: false, "Asia/Beirut");
        var day = TimeWindow.Parse("2026-03-29", null, null, Now, beirut)!;

        Assert.Equal("01:00", TimeFormatter.FormatTimeOfDay(day.From, beirut));
        Assert.Equal(TimeSpan.FromHours(23), day.Duration);
    }

    [Fact]
    public void Links_to_adjacent_narrower_and_wider_windows()
    {
        var day = TimeWindow.Parse("2026-11-24", null, null, Now, Berlin)!;
        Assert.Equal(("timeline?day=2026-11-23", "timeline?day=2026-11-25"), (day.PreviousUrl, day.NextUrl));

        var hour = TimeWindow.Parse(null, "2026-11-24T14:00Z", null, Now, Berlin)!;
        Assert.Equal(
            ("timeline?hour=2026-11-24T13:00Z", "timeline?hour=2026-11-24T15:00Z", "timeline?day=2026-11-24"),
            (hour.PreviousUrl, hour.NextUrl, hour.GetZoomOutUrl(Berlin))
        );
        Assert.Equal(
            "timeline?minute=2026-11-24T14:05Z",
            TimeWindow.GetZoomInUrl(hour.From.AddMinutes(5), hour.StepDuration, Berlin)
        );
        Assert.Equal("Tue 24 Nov 2026, 15:00 to 16:00", hour.FormatTitle(Berlin));

        var minute = TimeWindow.Parse(null, null, "2026-11-24T14:05Z", Now, Berlin)!;
        Assert.Equal(
            ("timeline?minute=2026-11-24T14:04Z", "timeline?hour=2026-11-24T14:00Z", minute.Url),
            (
                minute.PreviousUrl,
                minute.GetZoomOutUrl(Berlin),
                TimeWindow.GetZoomInUrl(minute.From.AddSeconds(7), minute.StepDuration, Berlin)
            )
        );
    }

    [Fact]
    public void Aligns_hours_in_a_zone_with_a_half_hour_offset()
    {
        var kolkata = Berlin with { TimeZoneId = "Asia/Kolkata" };
        var day = TimeWindow.Parse("2026-11-24", null, null, Now, kolkata)!;

        Assert.Equal(
            "timeline?hour=2026-11-24T08:30Z",
            TimeWindow.GetZoomInUrl(day.From.AddHours(14).AddMinutes(45), TimeSpan.FromMinutes(15), kolkata)
        );
        Assert.Equal(
            "timeline?hour=2026-11-24T08:30Z",
            TimeWindow.Parse(null, null, "2026-11-24T09:05Z", Now, kolkata)!.GetZoomOutUrl(kolkata)
        );
    }

    [Fact]
    public void Lists_running_executions_that_were_due_in_the_window()
    {
        var hour = TimeWindow.Parse(null, "2026-11-24T14:00Z", null, Now, Berlin)!;
        var readModel = JobReadModel.Create(
            [Running("before", -1), Running("first", 0), Running("last", 3599), Running("after", 3600)],
            1,
            complete: true,
            staleSince: null,
            Running("deleted", 60).OpenExecutions
        );

        Assert.Equal(
            ["last", "deleted", "first"],
            hour.GetRunningExecutions(readModel, null).Select(r => r.Id.Job.Value)
        );
        foreach (var job in (string[])["first", "deleted"])
            Assert.Equal([job], hour.GetRunningExecutions(readModel, JobId.Parse(job)).Select(r => r.Id.Job.Value));

        JobView Running(string name, int second)
        {
            var job = JobId.Parse(name);
            var due = hour.From.AddSeconds(second);
            var id = ExecutionId.Scheduled(job, due);
            return new JobView(
                new JobDefinition
                {
                    Name = job,
                    Schedule = ScheduleParser.Parse("@manually", null, job),
                    Work = new NoopWork(),
                },
                1,
                due,
                due,
                null,
                due,
                [],
                [
                    new ExecutionView(
                        id,
                        Trigger.Schedule,
                        1,
                        [new AttemptView(new AttemptId(id, "n1", 1), AttemptState.Running, due, due, null)]
                    ),
                ],
                []
            );
        }
    }

    [Theory]
    [InlineData("tomorrow", null, null)]
    [InlineData("2026-02-30", null, null)]
    [InlineData("0001-01-01", null, null)]
    [InlineData(null, "2026-11-24T14:00", null)]
    [InlineData(null, null, "")]
    public void Rejects_an_invalid_date_or_time(string? day, string? hour, string? minute) =>
        Assert.Null(TimeWindow.Parse(day, hour, minute, Now, Berlin));
}

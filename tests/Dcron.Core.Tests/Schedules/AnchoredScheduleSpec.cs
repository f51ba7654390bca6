using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Schedules;

public sealed class AnchoredScheduleSpec
{
    private const string Berlin = "Europe/Berlin";

    [Theory]
    [InlineData("2w from 2027-01-08", null, "01-08 00:00, 01-22 00:00, 02-05 00:00")]
    [InlineData("2w  FROM\t2027-01-08 06:00:00", null, "01-08 06:00, 01-22 06:00, 02-05 06:00")]
    [InlineData("2w from 2027-03-19T06:00", Berlin, "03-19 05:00, 04-02 04:00, 04-16 04:00")]
    [InlineData("2w from 2027-03-19T05:00Z", Berlin, "03-19 05:00, 04-02 04:00, 04-16 04:00")]
    [InlineData("2w from 2027-03-19T06:00:00+01:00", null, "03-19 05:00, 04-02 05:00, 04-16 05:00")]
    [InlineData("24h from 2027-03-27T06:00", Berlin, "03-27 05:00, 03-28 04:00, 03-29 04:00")]
    [InlineData("12h from 2027-03-27T18:00", Berlin, "03-27 17:00, 03-28 05:00, 03-28 17:00")]
    [InlineData("36h from 2027-03-27T06:00", Berlin, "03-27 05:00, 03-28 17:00, 03-30 05:00")]
    [InlineData("1d from 2027-03-28T02:30", Berlin, "03-28 01:00, 03-29 00:30, 03-30 00:30")] // starts in the gap
    [InlineData("1d from 2027-10-31T02:30", Berlin, "10-31 00:30, 11-01 01:30, 11-02 01:30")] // starts in the repeated hour
    [InlineData("1d from 2027-10-31T02:30+01:00", Berlin, "10-31 01:30, 11-01 01:30, 11-02 01:30")] // starts in its second pass
    public void Is_first_due_at_its_start_and_then_after_each_period(string text, string? zone, string expected)
    {
        var schedule = Parse($"@every {text}", zone);
        var at = DateTimeOffset.MinValue;

        Assert.Equal(
            expected,
            string.Join(
                ", ",
                Enumerable.Range(0, 3).Select(_ => (at = schedule.GetNextDueTime(at)!.Value).ToString("MM-dd HH:mm"))
            )
        );
    }

    [Theory]
    [InlineData(Berlin, 2, 30)]
    [InlineData("America/New_York", 1, 30)]
    [InlineData("America/Santiago", 0, 0)]
    [InlineData("Australia/Lord_Howe", 2, 15)]
    [InlineData("Africa/Casablanca", 2, 30)]
    [InlineData("Pacific/Apia", 12, 0)] // skipped 30 December 2011
    public void Follows_clock_changes_as_a_fixed_cron_time_does(string zone, int hour, int minute)
    {
        var start = new DateTimeOffset(2011, 1, 10, 0, 0, 0, TimeSpan.Zero);
        var daily = (
            Parse($"@every 1d from 2011-01-02T{hour:00}:{minute:00}", zone),
            Parse($"{minute} {hour} * * *", zone)
        );
        var weekly = (
            Parse($"@every 1w from 2011-01-02T{hour:00}:{minute:00}", zone),
            Parse($"{minute} {hour} * * SUN", zone)
        );

        foreach (var (anchored, cron) in new[] { daily, weekly })
            for (var at = start; at < start.AddYears(2); at = at.AddMinutes(50))
                Assert.Equal(cron.GetNextDueTime(at), anchored.GetNextDueTime(at));
    }

    [Fact]
    public void Computes_the_next_due_time_from_a_start_decades_in_the_past() =>
        Assert.Equal(
            DateTimeOffset.Parse("2027-01-01T00:00:07Z"),
            Parse("@every 10s from 1970-01-01T00:00:07Z", null)
                .GetNextDueTime(DateTimeOffset.Parse("2026-12-31T23:59:57.5Z"))
        );

    [Theory]
    [InlineData("1s")]
    [InlineData("1d")]
    [InlineData("10000000d")]
    public void Has_no_due_time_after_the_maximum_date(string period) =>
        Assert.Null(Parse($"@every {period} from 2027-01-08", Berlin).GetNextDueTime(DateTimeOffset.MaxValue));

    [Theory]
    [InlineData("@every 2w from 2027-01-08", "every 14 days from 8 January 2027 at 00:00")]
    [InlineData("@every 90m from 2027-01-08T05:00:30Z", "every 90 minutes from 8 January 2027 at 06:00:30")]
    public void Is_described_in_its_own_time_zone(string text, string words) =>
        Assert.Equal(
            (words, Berlin),
            (
                ScheduleDescriber.Describe(Parse(text, Berlin)),
                ScheduleDescriber.GetDisplayedTimeZone(Parse(text, Berlin))
            )
        );

    private static Schedule Parse(string text, string? zone) => ScheduleParser.Parse(text, zone, JobId.Parse("a"));
}

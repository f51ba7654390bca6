using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Schedules;

public sealed class LoadSpreadingSpec
{
    private static readonly DateTimeOffset NewYear = DateTimeOffset.Parse("2026-01-01T00:00:00Z");

    // Golden values: if a hashed time changed between releases or processes, jobs would run twice or not at all that
    // day.
    [Theory]
    [InlineData("backup", "H H * * *", "01-01 06:34:00")]
    [InlineData("backup", "H H H * * *", "01-01 16:15:34")]
    [InlineData("backup", "H/15 * * * *", "01-01 00:08:00")]
    [InlineData("backup", "0 H H * *", "01-08 13:00:00")]
    [InlineData("backup", "0 0 * H H", "07-07 00:00:00")]
    [InlineData("report", "H H * * *", "01-01 22:00:00")]
    [InlineData("report-1", "H H * * *", "01-01 04:17:00")]
    [InlineData("report-2", "H H * * *", "01-01 07:35:00")]
    [InlineData("größe", "H H * * *", "01-01 04:11:00")]
    [InlineData("backup", "H H(1-7) * * *", "01-01 05:34:00")]
    [InlineData("backup", "H(30-59)/10 * * * *", "01-01 00:38:00")]
    [InlineData("report", "H(10-19) H(20-29) 3 H(8-14) * *", "01-11 03:29:13")]
    public void Times_chosen_by_H_are_stable_across_processes(string name, string text, string next) =>
        Assert.Equal(next, Parse(text, name).GetNextDueTime(NewYear)!.Value.ToString("MM-dd HH:mm:ss"));

    [Theory]
    [InlineData("~ ~ * * *", "H H * * *")]
    [InlineData("h ~ * * *", "H H * * *")]
    [InlineData("~/15 ~/6 * * *", "H/15 H/6 * * *")]
    [InlineData("~ ~ ~ ~ ~ ~", "H H H H H H")]
    public void A_tilde_is_an_alias_for_H(string text, string same) =>
        Assert.Equal(Parse(same, "backup").GetNextDueTime(NewYear), Parse(text, "backup").GetNextDueTime(NewYear));

    [Theory]
    [InlineData("H(10-19) * * * *", "10|11|12|13|14|15|16|17|18|19")]
    [InlineData("h(10-17)/3 * * * *", "10 13 16|11 14 17|12 15")]
    [InlineData("H(7-9)/3 * * * *", "7|8|9")]
    [InlineData("5,H(20-21),H(40-41) * * * *", "5 20 40|5 21 41")]
    public void Times_chosen_by_H_cover_exactly_the_given_range(string text, string slots)
    {
        var found = Enumerable
            .Range(0, 200)
            .Select(i => Parse(text, $"job-{i}"))
            .Select(schedule =>
                string.Join(
                    ' ',
                    Enumerable
                        .Range(0, 60)
                        .Where(m => schedule.GetNextDueTime(NewYear.AddMinutes(m - 1)) == NewYear.AddMinutes(m))
                )
            );

        Assert.Equal(slots, string.Join('|', found.Distinct().Order(StringComparer.Ordinal)));
    }

    [Fact]
    public void A_time_chosen_by_H_from_a_range_is_due_once_when_clocks_go_back()
    {
        var schedule = ScheduleParser.Parse("H(0-29) H(2-2) * * *", "Europe/Berlin", JobId.Parse("backup"));
        var first = schedule.GetNextDueTime(DateTimeOffset.Parse("2027-10-30T12:00:00Z"))!.Value;

        Assert.Equal(first.AddHours(25), schedule.GetNextDueTime(first));
    }

    [Fact]
    public void Macros_are_not_spread_by_job_name() =>
        Assert.Equal(NewYear.AddDays(1), Parse("@daily", "backup").GetNextDueTime(NewYear));

    [Fact]
    public void Hashing_job_names_spreads_due_times_evenly_over_the_day()
    {
        const int names = 10_000;
        var perMinute = new int[24 * 60];
        var perHour = new int[24];
        for (var i = 0; i < names; i++)
        {
            var due = Parse("H H * * *", $"job-{i}").GetNextDueTime(NewYear.AddSeconds(-1))!.Value;
            perMinute[(due.Hour * 60) + due.Minute]++;
            perHour[due.Hour]++;
        }

        Assert.All(perMinute, count =>
            Assert.True(count <= 3 * names / perMinute.Length, $"{count} jobs in one minute")
        );
        Assert.All(perHour, count => Assert.InRange(count, names / 24 * 0.8, names / 24 * 1.2));
    }

    private static Schedule Parse(string text, string job) => ScheduleParser.Parse(text, null, JobId.Parse(job));
}

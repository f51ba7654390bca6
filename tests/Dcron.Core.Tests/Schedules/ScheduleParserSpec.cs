using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Schedules;

public sealed class ScheduleParserSpec
{
    private static readonly JobId Backup = JobId.Parse("backup");

    [Theory]
    [InlineData("30 4 * * *", typeof(CronSchedule))]
    [InlineData("15 30 4 * * *", typeof(CronSchedule))]
    [InlineData("@yearly", typeof(CronSchedule))]
    [InlineData("@Daily", typeof(CronSchedule))]
    [InlineData("@every 90s", typeof(EverySchedule))]
    [InlineData("@at 2026-12-24T18:00:00+01:00", typeof(OnceSchedule))]
    [InlineData("@manually", typeof(ManualSchedule))]
    [InlineData("@reboot", typeof(ClusterStartSchedule))]
    [InlineData("0 4 13 * * | 0 4 * * 5", typeof(UnionSchedule))]
    [InlineData("@daily | @every 7h | @at 2026-12-24T18:00:00Z", typeof(UnionSchedule))]
    public void Parses_each_schedule_type_and_keeps_its_original_text(string text, Type kind)
    {
        var schedule = ScheduleParser.Parse($"  {text} ", "Europe/Berlin", Backup);

        Assert.IsType(kind, schedule);
        Assert.Equal(text, schedule.Text);
        Assert.Equal("Europe/Berlin", schedule.TimeZone);
        Assert.Equal(ScheduleParser.Parse(text, "Europe/Berlin", Backup), schedule);
        Assert.NotEqual(ScheduleParser.Parse(text, null, Backup), schedule);
    }

    [Theory]
    [InlineData(null, "schedule: is empty")]
    [InlineData("", "schedule: is empty")]
    [InlineData(" \t ", "schedule: is empty")]
    [InlineData("* * * *", "'* * * *' has 4 fields; a cron expression has 5")]
    [InlineData("daily", "'daily' has 1 field;")]
    [InlineData("daily ", "did you mean @daily?")]
    [InlineData("10", "write @every 10m")]
    [InlineData("15m", "write @every 15m")]
    [InlineData("every day at 3", "plain English is not supported")]
    [InlineData("every day at 3 am", "plain English is not supported")]
    [InlineData("*/60 * * * *", "write @every 60m")]
    [InlineData("0 */36 * * *", "write @every 36h")]
    [InlineData("0\u00A0 3 * * *", "invisible or non-standard space character (U+00A0) after '0'")]
    [InlineData("0 3 * * *\u200B", "(U+200B)")]
    [InlineData("0\u034F 3 * * *", "(U+034F) after '0'")]
    [InlineData("0 3 *\uFE0F * *", "(U+FE0F)")]
    [InlineData("1\u20135 3 * * *", "'1\u20135' is not a valid minute")]
    [InlineData("0 0 0 1 1 * 2027", "a year field is not supported")]
    [InlineData("60 * * * *", "'60' is not a valid minute: value must be a number between 0 and 59")]
    [InlineData("60 * * * * *", "'60' is not a valid second")]
    [InlineData("* 24 * * *", "'24' is not a valid hour")]
    [InlineData("* * 0 * *", "'0' is not a valid day of month")]
    [InlineData("* * * 13 *", "'13' is not a valid month")]
    [InlineData("* * * january *", "'january' is not a valid month")]
    [InlineData("* * * * 8", "'8' is not a valid day of week")]
    [InlineData("*/0 * * * *", "'*/0' is not a valid minute")]
    [InlineData("-1 * * * *", "'-1' is not a valid minute")]
    [InlineData("1,,2 * * * *", "'1,,2' is not a valid minute")]
    [InlineData("0~30 * * * *", "random ranges are not supported")]
    [InlineData(
        "H(0-60) * * * *",
        "'H(0-60)' is not a valid minute: expected H(a-b) or H(a-b)/n, with an ascending range within 0-59"
    )]
    [InlineData("0 H(22-2) * * *", "ascending range within 0-23")]
    [InlineData("0 0 H(0-5) * *", "ascending range within 1-31")]
    [InlineData("H(0-9)/11 * * * *", "a step that fits")]
    [InlineData("H(0-9)/0 * * * *", "a step that fits")]
    [InlineData("H(5) * * * *", "expected H(a-b)")]
    [InlineData("0 61 9 ? * MON", "'61' is not a valid minute")]
    [InlineData("@every from 2027-01-08", "@every must be followed by an interval")]
    [InlineData("@every 2w from", "'from' must be followed by a date")]
    [InlineData("@every 2w from Monday", "'from' must be followed by a date")]
    [InlineData("@every 2w from 2027-01-08T06:00:00.5Z", "in whole seconds")]
    [InlineData("@every 2w from 2027-02-30", "does not exist")]
    [InlineData("@every 2w from 2027-01-08T24:00", "does not exist")]
    [InlineData("@every 2w from 0001-01-01", "between the years 1970 and 9000")]
    [InlineData("* * * * H#2", "'H#2' is not a valid day of week")]
    [InlineData("0 0 31 2 *", "would never run")]
    [InlineData("0 0 30 FEB,feb *", "would never run")]
    [InlineData("0\n0 * * *", "line break")]
    [InlineData("@dayly", "@dayly is not a known macro; did you mean @daily?")]
    [InlineData("@rebooot", "did you mean @reboot?")]
    [InlineData("@fortnightly-or-so", "valid macros: @yearly, @annually")]
    [InlineData("@daily 5", "@daily takes no argument, but is followed by '5'")]
    [InlineData("@every", "@every must be followed by an interval")]
    [InlineData("@every soon", "'soon' after @every is not a valid duration")]
    [InlineData("@every 0s", "must be a whole number of seconds, at least 1s")]
    [InlineData("@every 1500ms", "must be a whole number of seconds")]
    [InlineData("@every 99999999999999d", "is not a valid duration")]
    [InlineData("@at", "@at must be followed by a timestamp")]
    [InlineData("@at 2026-12-24", "not an RFC 3339 timestamp")]
    [InlineData("@at 2026-12-24T18:00:00", "not an RFC 3339 timestamp with an offset or Z")]
    [InlineData("@at 2026-12-24T18:00:00.5Z", "fractional seconds")]
    [InlineData("@at 2026-02-30T18:00:00Z", "does not exist")]
    [InlineData("@at 9999-12-31T23:59:59-14:00", "does not exist")]
    [InlineData("0 4 * * * |", "missing a schedule on one side")]
    [InlineData("|", "missing a schedule on one side")]
    [InlineData("@manually | @daily", "@manually cannot be combined")]
    [InlineData("@reboot | @daily", "@reboot cannot be combined")]
    public void Refuses_a_bad_schedule_and_says_why(string? text, string message)
    {
        Assert.False(ScheduleParser.TryParse(text, null, Backup, out var schedule, out var problems));

        Assert.Null(schedule);
        Assert.Contains(problems, problem => problem.ToString().Contains(message, StringComparison.Ordinal));
        Assert.All(problems, problem => Assert.Equal("schedule", problem.Field));
        Assert.All(problems, problem => Assert.NotNull(problem.Example));
    }

    [Theory]
    [InlineData("Europe/Berlim", "did you mean Europe/Berlin?")]
    [InlineData("europe/berlin", "did you mean Europe/Berlin?")]
    [InlineData("New York", "did you mean America/New_York?")]
    [InlineData("Eastern Standard Time", "is a Windows time zone name; use the IANA name America/New_York")]
    [InlineData("Mars/Phobos-and-Deimos", "is not an IANA time zone")]
    [InlineData("", "omit it to use UTC")]
    [InlineData("localtime", "is not an IANA time zone")]
    [InlineData("right/Europe/Berlin", "is not an IANA time zone")]
    [InlineData("../../etc/passwd", "is not an IANA time zone")]
    [InlineData("/etc/localtime", "is not an IANA time zone")]
    [InlineData("Europe/Berlin\0", "is not an IANA time zone")]
    public void Rejects_an_invalid_time_zone_and_suggests_the_intended_one(string zone, string message)
    {
        Assert.False(ScheduleParser.TryParse("@daily", zone, Backup, out _, out var problems));

        var problem = Assert.Single(problems);
        Assert.Equal("timezone", problem.Field);
        Assert.Contains(message, problem.Message, StringComparison.Ordinal);
        Assert.NotNull(problem.Example);
    }

    [Fact]
    public void Lists_every_problem_at_once()
    {
        Assert.False(ScheduleParser.TryParse("61 25 * * * | @dayly", "Nowhere", Backup, out _, out var problems));
        Assert.Equal(["timezone", "schedule", "schedule", "schedule"], problems.Select(problem => problem.Field));

        var refused = Assert.Throws<FormatException>(() => ScheduleParser.Parse("61 25 * * *", null, Backup));
        Assert.Contains("'61' is not a valid minute", refused.Message, StringComparison.Ordinal);
        Assert.Contains("'25' is not a valid hour", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_example_in_an_error_is_a_valid_schedule()
    {
        foreach (var text in new[] { "", "@every", "@every 2w from", "@at", "|", "61 * * * *", "@daily 5" })
        {
            Assert.False(ScheduleParser.TryParse(text, null, Backup, out _, out var problems));
            Assert.All(problems, problem => Assert.NotNull(ScheduleParser.Parse(problem.Example!, null, Backup)));
        }
    }
}

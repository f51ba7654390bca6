using System.Text.Json;
using System.Text.RegularExpressions;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Schedules;

/// <summary>Other schedulers' expressions get a warning or an error, and following its advice gives their original
/// meaning.</summary>
public sealed partial class DialectsSpec
{
    private static readonly JobId Job = JobId.Parse("a");
    private static readonly DateTimeOffset NewYear = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("0 12 * * ? *", "AWS", "every hour at :12", "0 12 * * *")]
    [InlineData("0/15 * * * ? *", "AWS", "every 15 seconds", "*/15 * * * *")]
    [InlineData("0 8 1 * ? *", "AWS", "every day at 01:08", "0 8 1 * *")]
    [InlineData("0 9 ? * 2 *", "AWS", "every hour at :09 every day in February", "0 9 * * MON")]
    [InlineData(
        "0 0 9 ? * 2-6",
        "Quartz",
        "on Tuesdays, Wednesdays, Thursdays, Fridays and Saturdays at 09:00",
        "0 9 * * MON-FRI"
    )]
    [InlineData("0 15 10 ? * 6L", "Quartz", "on the last Saturday of the month at 10:15", "15 10 * * FRIL")]
    [InlineData("30 15 10 ? * 6#3", "Quartz", "on the third Saturday of the month at 10:15:30", "30 15 10 * * FRI#3")]
    [InlineData(
        "0 6 1 * 2",
        "both day fields",
        "on the 1st of the month, if it is a Tuesday, at 06:00",
        "0 6 1 * * | 0 6 * * 2"
    )]
    [InlineData(
        "5 0 6 L 3 MON",
        "both day fields",
        "on the last day of March, if it is a Monday, at 06:00:05",
        "5 0 6 L 3 * | 5 0 6 * 3 MON"
    )]
    public void An_accepted_expression_keeps_its_meaning_and_gets_a_warning(
        string text,
        string dialect,
        string meaning,
        string translation
    )
    {
        var warning = Assert.Single(JobWarnings.Collect(Target.AnyOneNode, Parse(text), [], _ => true));

        Assert.StartsWith($"schedule: '{text}' ", warning, StringComparison.Ordinal);
        Assert.Contains(dialect, warning, StringComparison.Ordinal);
        Assert.Contains($"so it runs {meaning}. ", warning, StringComparison.Ordinal);
        Assert.Contains($"write '{translation}'", warning, StringComparison.Ordinal);
        Assert.Empty(ScheduleWarnings.Collect(Parse(translation)));
        Assert.Equal(
            DueTimes(Parse(text.Replace('?', '*')).GetNextDueTime, 50),
            DueTimes(Parse(text).GetNextDueTime, 50)
        );
    }

    [Fact]
    public void Each_part_of_a_union_gets_its_own_warning() =>
        Assert.Equal(2, ScheduleWarnings.Collect(Parse("0 12 * * ? * | @daily | 0 6 1 * 2")).Length);

    [Theory]
    [InlineData("0 9 * * 1-5")]
    [InlineData("0 0 9 * * 2-6")]
    [InlineData("0 9 ? * 1")]
    [InlineData("0 9 1 * ?")]
    [InlineData("0 0 * * 5L")]
    [InlineData("0 0 0 * * 5#3")]
    [InlineData("* * * * * ?")]
    [InlineData("0 0 9 1 * ?")]
    [InlineData("0 0 9 ? * *")]
    [InlineData("0 0 9 ? * mon-fri")]
    [InlineData("0 0 9 ? * fri#2")]
    [InlineData("0 0 9 ? * FRIL")]
    [InlineData("0 0 9 ? * 1-7")]
    [InlineData("0 0 9 ? * */2")]
    [InlineData("0 0 9 ? * 0-4")]
    [InlineData("0 4 1-31 * 0-6")]
    [InlineData("0 0 0 13 * * | 0 0 0 * * 5")]
    [InlineData("H H(0-7) * * H")]
    [InlineData("@weekly")]
    [InlineData("@every 2w from 2027-01-08 06:00")]
    public void An_unambiguous_schedule_gets_no_warning(string text) =>
        Assert.Empty(ScheduleWarnings.Collect(Parse(text)));

    [Fact]
    public void An_imported_crontab_gets_no_warning()
    {
        var jobs = CrontabReader
            .Read("0 4 13 * 5 a\n0 4 */2 * 5 b\n0 4 1 * */2 c\n0 0 30 2 1 d\n0 4 ~ * ~ e\n", new CrontabOptions())
            .Jobs.ToList();

        Assert.Equal(5, jobs.Count);
        Assert.All(jobs, job => Assert.Empty(ScheduleWarnings.Collect(job.Definition.Schedule)));
    }

    // The expected due times of the systemd rows are those of 'systemd-analyze calendar'.
    [Theory]
    [InlineData("0 */5 * ? * * *", "Quartz", "2027-01-01 00:05:00", "2027-01-01 00:10:00")]
    [InlineData("0 0 12 1/1 * ? *", "Quartz", "2027-01-01 12:00:00", "2027-01-02 12:00:00")]
    [InlineData("10 0/60 /12 * * ?", "Quartz", "2027-01-01 00:00:10", "2027-01-01 12:00:10")]
    [InlineData("0 0 9 ? * L", "Quartz", "2027-01-02 09:00:00", "2027-01-09 09:00:00")]
    [InlineData("0 0 0 1 1 ? 2029", "Quartz", "2029-01-01 00:00:00", null)]
    [InlineData("0 18 ? * MON-FRI *", "AWS", "2027-01-01 18:00:00", "2027-01-04 18:00:00")]
    [InlineData("cron(0 12 * * ? *)", "AWS", "2027-01-01 12:00:00", "2027-01-02 12:00:00")]
    [InlineData("cron(0 12 L 6 ? 2028-2030)", "AWS", "2028-06-30 12:00:00", "2029-06-30 12:00:00")]
    [InlineData("cron(0 30 23 ? * TUE#3 *)", "AWS", "2027-01-19 23:30:00", "2027-02-16 23:30:00")]
    [InlineData("rate(5 minutes)", "AWS", "2027-01-01 00:05:00", "2027-01-01 00:10:00")]
    [InlineData("rate(1 day)", "AWS", "2027-01-02 00:00:00", "2027-01-03 00:00:00")]
    [InlineData("at(2027-01-08T06:00:00)", "AWS", "2027-01-08 06:00:00", null)]
    [InlineData("CRON_TZ=Asia/Tokyo 0 3 * * *", "CRON_TZ", "2027-01-01 18:00:00", "2027-01-02 18:00:00")]
    [InlineData("TZ=Asia/Tokyo @daily", "CRON_TZ", "2027-01-01 15:00:00", "2027-01-02 15:00:00")]
    [InlineData("CRON_TZ=UTC 0 6 2 * 2", "CRON_TZ", "2027-01-02 06:00:00", "2027-01-05 06:00:00")]
    [InlineData("CRON_TZ=UTC 0 6 * * 1/2", "CRON_TZ", "2027-01-01 06:00:00", "2027-01-04 06:00:00")]
    [InlineData("OnCalendar=daily", "systemd", "2027-01-02 00:00:00", "2027-01-03 00:00:00")]
    [InlineData("weekly", "systemd", "2027-01-04 00:00:00", "2027-01-11 00:00:00")]
    [InlineData("quarterly", "systemd", "2027-04-01 00:00:00", "2027-07-01 00:00:00")]
    [InlineData("semiannually", "systemd", "2027-07-01 00:00:00", "2028-01-01 00:00:00")]
    [InlineData("OnCalendar=Mon..Fri 09:00", "systemd", "2027-01-01 09:00:00", "2027-01-04 09:00:00")]
    [InlineData("Mon..Fri *-*-* 09:00:00 Europe/Berlin", "systemd", "2027-01-01 08:00:00", "2027-01-04 08:00:00")]
    [InlineData("Sat..Sun 10:00", "systemd", "2027-01-02 10:00:00", "2027-01-03 10:00:00")]
    [InlineData("Sat,Sun 9..17/2:00", "systemd", "2027-01-02 09:00:00", "2027-01-02 11:00:00")]
    [InlineData("*:0/15", "systemd", "2027-01-01 00:15:00", "2027-01-01 00:30:00")]
    [InlineData("Mon *-*-1..7 4:00", "systemd", "2027-01-04 04:00:00", "2027-02-01 04:00:00")]
    [InlineData("Friday *-*-13", "systemd", "2027-08-13 00:00:00", "2028-10-13 00:00:00")]
    [InlineData("*-02~03", "systemd", "2027-02-26 00:00:00", "2028-02-27 00:00:00")]
    [InlineData("*-*~01 23:59:30", "systemd", "2027-01-31 23:59:30", "2027-02-28 23:59:30")]
    [InlineData("Mon *-05~07/1", "systemd", "2027-05-31 00:00:00", "2028-05-29 00:00:00")]
    [InlineData("27-06-01 06:00", "systemd", "2027-06-01 06:00:00", null)]
    [InlineData("2028..2029-01,07-1/10", "systemd", "2028-01-01 00:00:00", "2028-01-11 00:00:00")]
    public void An_error_names_the_dialect_and_suggests_an_equivalent_schedule(
        string text,
        string dialect,
        string first,
        string? second
    )
    {
        var message = GetParseError(text);

        Assert.Contains(dialect, message[(text.Length + 2)..], StringComparison.Ordinal);
        Assert.Equal(
            second is null ? [first] : [first, second],
            DueTimes(JobFromAdvice(message).NextDue, 2).Select(due => due.ToString("yyyy-MM-dd HH:mm:ss"))
        );
    }

    [Theory]
    [InlineData("0 0 0 1 1 ? 2029", "with startsAt: 2028-12-31T23:00:00Z and expiresAt: 2029-12-31T23:00:00Z")]
    [InlineData("at(2027-01-08T06:00:00)", "write '@at 2027-01-08T05:00:00Z'")]
    public void A_translated_year_or_time_is_in_the_zone_of_the_job(string text, string advice) =>
        Assert.Contains(advice, GetParseError(text, "Europe/Berlin"), StringComparison.Ordinal);

    [Fact]
    public void The_translation_of_an_AWS_rate_expression_warns_that_the_start_time_differs() =>
        Assert.Contains("The start differs", GetParseError("rate(7 days)"), StringComparison.Ordinal);

    [Theory]
    [InlineData("0 0 0 1 1 ? 2027,2029", "not to '2027,2029'")]
    [InlineData("cron(0 0 1 1 ? 2027/2)", "not to '2027/2'")]
    [InlineData("0 0 9 ? * 0 *", "'0' is not a day of week from 1")]
    [InlineData("cron(0 25 * * ? *)", "'25' is not a valid hour")]
    [InlineData("cron(0 12 * * *)", "expected minute, hour")]
    [InlineData("rate(2 weeks)", "expected a number of minutes")]
    [InlineData("OnCalendar=*-*~01..03", "only a single day")]
    [InlineData("OnCalendar=05:40:23.42", "not a valid second")]
    [InlineData("OnCalendar=soon", "expected weekdays")]
    [InlineData("CRON_TZ=Europe/Berlim 0 3 * * *", "did you mean Europe/Berlin?")]
    public void An_error_says_why_there_is_no_translation(string text, string reason)
    {
        var message = GetParseError(text);

        Assert.Contains("has no exact equivalent: ", message, StringComparison.Ordinal);
        Assert.Contains(reason, message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0 30 9 ? * {0}")]
    [InlineData("0 30 9 ? * {0} *")]
    [InlineData("30 9 ? * {0} *")]
    [InlineData("cron(30 9 ? * {0} *)")]
    public void No_Quartz_or_AWS_weekday_is_silently_misread(string form)
    {
        var days = Enumerable.Range(0, 70).Select(day => NewYear.AddDays(day).AddHours(9.5)).ToList();
        foreach (var (weekday, matches) in QuartzWeekdays())
        {
            var text = string.Format(form, weekday);
            var message = ScheduleParser.TryParse(text, null, Job, out var schedule, out _)
                ? ScheduleWarnings.Collect(schedule).SingleOrDefault()
                : GetParseError(text);
            var meant = message is null ? schedule! : JobFromAdvice(message).Schedule;

            var expected = days.Where(matches).ToList();
            Assert.True(
                expected.SequenceEqual(DueTimes(meant.GetNextDueTime, days.Count).TakeWhile(due => due <= days[^1])),
                $"{text} became {meant}"
            );
            Assert.Empty(ScheduleWarnings.Collect(meant));
        }
    }

    private static IEnumerable<(string Text, Func<DateTimeOffset, bool> Matches)> QuartzWeekdays()
    {
        static int Number(DateTimeOffset day) => (int)day.DayOfWeek + 1;
        static bool InRange(DateTimeOffset day, int start, int length, int step) =>
            (Number(day) - start + 7) % 7 is var at && at <= length && at % step == 0;

        foreach (var a in Enumerable.Range(1, 7))
        {
            yield return ($"{a}", day => Number(day) == a);
            yield return ($"{a}L", day => Number(day) == a && day.AddDays(7).Month != day.Month);
            yield return ($"{a}#3", day => Number(day) == a && day.Day is >= 15 and <= 21);
            yield return ($"*/{a}", day => InRange(day, 1, 6, a));
            foreach (var b in Enumerable.Range(1, 7))
            {
                yield return ($"{a},{b}", day => Number(day) == a || Number(day) == b);
                yield return ($"{a}/{b}", day => InRange(day, a, 7 - a, b));
                yield return ($"{a}-{b}", day => InRange(day, a, (b - a + 7) % 7, 1));
                yield return ($"{a}-{b}/2", day => InRange(day, a, (b - a + 7) % 7, 2));
            }
        }
    }

    /// <summary>Builds the job that a user would write by following the advice in the message.</summary>
    private static JobDefinition JobFromAdvice(string message)
    {
        var fields = Advice()
            .Matches(message)
            .Select(field =>
                $"\"{field.Groups["name"].Value.Replace("write", "schedule")}\":\"{field.Groups["value"]}\""
            );
        var document = JsonElement.Parse("{\"work\":{\"kind\":\"noop\"}," + string.Join(',', fields) + "}");
        Assert.True(JobDocument.TryRead(document, Job, out var job, out _), message);
        return job;
    }

    private static string GetParseError(string text, string? zone = null)
    {
        Assert.False(ScheduleParser.TryParse(text, zone, Job, out _, out var problems));
        return Assert.Single(problems).Message;
    }

    private static List<DateTimeOffset> DueTimes(Func<DateTimeOffset, DateTimeOffset?> next, int count)
    {
        var found = new List<DateTimeOffset>();
        for (var at = next(NewYear); at is { } due && found.Count < count; at = next(due))
            found.Add(due);
        return found;
    }

    private static Schedule Parse(string text) => ScheduleParser.Parse(text, null, Job);

    [GeneratedRegex(
        "(?<name>write) '(?<value>[^']+)'|(?<name>timezone|startsAt|expiresAt): (?<value>[^ ,.]+)",
        RegexOptions.ExplicitCapture,
        1000
    )]
    private static partial Regex Advice();
}

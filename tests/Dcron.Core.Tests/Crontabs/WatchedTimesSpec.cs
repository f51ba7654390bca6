using System.Globalization;

namespace Dcron.Core.Tests.Crontabs;

public sealed class WatchedTimesSpec
{
    private readonly EditedCrontab crontab = new(EditedCrontab.AliceFile with { TimeZone = "Europe/Berlin" });

    [Theory]
    [InlineData("0 4 13 * 5", "0 4 13 * * | 0 4 * * 5", 0)]
    [InlineData("007 04 * * MON", "7 04 * * MON", 0)]
    [InlineData("0 0 31 2 *", "@manually", 0)]
    [InlineData("0 0 31 2 1", "0 0 * 2 1", 0)]
    [InlineData("0 22-2 * * *", "@manually", 1)]
    [InlineData("0 22-2,5 * * *", "0 5 * * *", 1)]
    [InlineData("0 0 1 * fri-sun", "0 0 1 * *", 1)]
    [InlineData("0 0 * * 5#2", "0 0 * * 5", 1)]
    [InlineData("*5 * * * *", "* * * * *", 1)]
    [InlineData("~ * * * *", "H * * * *", 0)]
    [InlineData("@every_second", "* * * * * *", 0)]
    public void Interprets_a_schedule_as_cron_does(string written, string schedule, int warnings)
    {
        var reading = crontab.Read($"{written} a\n");
        Assert.Equal((schedule, warnings), (Assert.Single(reading.Lines).Job.Schedule.Text, reading.Notes.Length));
    }

    [Theory]
    [InlineData("CRON_TZ=Asia/Tokyo", "Asia/Tokyo")]
    [InlineData("CRON_TZ=UTC", null)]
    [InlineData("CRON_TZ=Asia/Tokyo\nCRON_TZ=\"\"", "Europe/Berlin")]
    [InlineData("CRON_TZ=Mars", "Europe/Berlin")]
    [InlineData("TZ=Asia/Tokyo", "Europe/Berlin")]
    public void Only_CRON_TZ_changes_the_time_zone_of_a_schedule(string variables, string? zone) =>
        Assert.Equal(zone, crontab.Job($"{variables}\n@daily a").Schedule.TimeZone);

    // Due times from 00:00 until 03:00 UTC. Berlin changes at 01:00 UTC: from 02:00 to 03:00 in spring, and back in
    // autumn.
    [Theory]
    [InlineData("30 2 * * *", "01:00", "00:30")]
    [InlineData("30 1-3 * * *", "00:30 01:00 01:30", "00:30 02:30")]
    [InlineData("20 * * * *", "00:20 01:20 02:20", "00:20 01:20 02:20")]
    [InlineData("@hourly", "00:00 01:00 02:00", "00:00 01:00 02:00")]
    [InlineData("*/60 * * * *", "00:00 01:00 02:00", "00:00 01:00 02:00")]
    [InlineData("*/60 2 * * *", "01:00", "00:00")] // Unlike cron: it is read as "0 2 * * *".
    [InlineData("*/30 2 * * *", "", "00:00 00:30 01:00 01:30")]
    [InlineData("*/40,5 2 * * *", "", "00:00 00:05 00:40 01:00 01:05 01:40")]
    [InlineData("0-59/30 2 * * *", "01:00", "00:00 00:30")]
    [InlineData("15 */2 1 * 0", "02:15", "00:15 01:15")]
    public void Follows_the_daylight_saving_rules_of_cron(string written, string spring, string autumn)
    {
        var schedule = crontab.Job($"{written} a").Schedule;
        Assert.Equal((spring, autumn), (TimesOn(3, 28), TimesOn(10, 31)));

        string TimesOn(int month, int day)
        {
            var start = new DateTimeOffset(2027, month, day, 0, 0, 0, TimeSpan.Zero);
            var times = new List<string>();
            for (
                var due = schedule.GetNextDueTime(start.AddSeconds(-1));
                due < start.AddHours(3);
                due = schedule.GetNextDueTime(due.Value)
            )
                times.Add(due.Value.ToString("HH:mm", CultureInfo.InvariantCulture));
            return string.Join(' ', times);
        }
    }

    [Fact]
    public void Any_list_of_ranges_and_steps_is_due_when_its_fields_match()
    {
        var random = new Random(28);
        for (var round = 0; round < 1000; round++)
        {
            var minute = Field(0, 59);
            var hour = Field(0, 23);
            var day = Field(1, 31);
            var month = Field(1, 12);
            var weekday = Field(0, 7);
            var text = $"{minute.Text} {hour.Text} {day.Text} {month.Text} {weekday.Text}";
            var after = new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero).AddMinutes(random.Next(500_000));
            var dates = Enumerable.Range(0, 400).Select(days => (after - after.TimeOfDay).AddDays(days)).ToList();
            var matches =
                from date in dates
                let byDay = day.Values.Contains(date.Day)
                let byWeekday = weekday.Values.Any(value => value % 7 == (int)date.DayOfWeek)
                where
                    month.Values.Contains(date.Month)
                    && (day.Text[0] == '*' || weekday.Text[0] == '*' ? byDay && byWeekday : byDay || byWeekday)
                from h in hour.Values
                from m in minute.Values
                select (DateTimeOffset?)date.AddHours(h).AddMinutes(m);

            var next = new EditedCrontab().Job($"{text} a").Schedule.GetNextDueTime(after);

            Assert.Equal(
                (text, matches.FirstOrDefault(due => due > after)),
                (text, next < dates[^1].AddDays(1) ? next : null)
            );
        }

        (string Text, SortedSet<int> Values) Field(int low, int high)
        {
            var items = new List<string>();
            var values = new SortedSet<int>();
            for (var count = random.Next(1, 4); count > 0; count--)
            {
                var a = random.Next(low, high + 1);
                var b = random.Next(low, high + 1);
                var n = random.Next(1, high + 4);
                (string, int, int, int)[] forms =
                [
                    ("*", low, high, 1),
                    ($"*/{n}", low, high, n),
                    ($"{a}", a, a, 1),
                    ($"{a}-{b}", a, b, 1),
                    ($"{a}-{b}/{n}", a, b, n),
                ];
                var (item, first, last, step) = forms[random.Next(forms.Length)];
                items.Add(item);
                for (var value = first; value <= last; value += step)
                    values.Add(value);
            }

            return (string.Join(',', items), values);
        }
    }
}

using CsCheck;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Schedules;

public sealed class ScheduleDescriberSpec
{
    private static readonly JobId Job = JobId.Parse("words");

    [Theory]
    [InlineData("0 3 * * *", "every day at 03:00")]
    [InlineData("@daily", "every day at 00:00")]
    [InlineData("30 8 * * MON-FRI", "on weekdays at 08:30")]
    [InlineData("30 8,17 * * *", "every day at 08:30 and 17:30")]
    [InlineData("0 0 * * 0", "on Sundays at 00:00")]
    [InlineData("0 0 * * 7", "on Sundays at 00:00")]
    [InlineData("0 9 * * SAT,SUN", "at weekends at 09:00")]
    [InlineData("0 9 * * 5-7", "on Fridays, Saturdays and Sundays at 09:00")]
    [InlineData("0 9 * * 0-7", "every day at 09:00")]
    [InlineData("0 9 * * 1/2", "on Mondays, Wednesdays, Fridays and Sundays at 09:00")]
    [InlineData("0 9 * * 7-3/2", "on days 7-3/2 of the week at 09:00")]
    [InlineData("* * * * *", "every minute")]
    [InlineData("*/15 * * * *", "every 15 minutes")]
    [InlineData("0,30 * * * *", "every 30 minutes")]
    [InlineData("0 * * * *", "every hour")]
    [InlineData("@hourly", "every hour")]
    [InlineData("5 * * * *", "every hour at :05")]
    [InlineData("5,20 * * * *", "every hour at :05 and :20")]
    [InlineData("0 */2 * * *", "every 2 hours")]
    [InlineData("30 */6 * * *", "every day at 00:30, 06:30, 12:30 and 18:30")]
    [InlineData("*/10 8-17 * * 1-5", "every 10 minutes from 08:00 to 17:50 on weekdays")]
    [InlineData("15 8-17 * * *", "every hour from 08:15 to 17:15")]
    [InlineData("* * * * * *", "every second")]
    [InlineData("*/10 * * * * *", "every 10 seconds")]
    [InlineData("30 0 3 * * *", "every day at 03:00:30")]
    [InlineData("0 6 1 * *", "on the 1st of the month at 06:00")]
    [InlineData("0 6 1,15 * *", "on the 1st and 15th of the month at 06:00")]
    [InlineData("0 6 1-7 * *", "on the 1st to the 7th of the month at 06:00")]
    [InlineData("0 6 25 12 *", "on the 25th of December at 06:00")]
    [InlineData("0 6 * JAN,JUL *", "every day in January and July at 06:00")]
    [InlineData("0 6 * 6-8 1", "on Mondays in June, July and August at 06:00")]
    [InlineData("0 6 * * MON#1", "on the first Monday of the month at 06:00")]
    [InlineData("0 6 * * 5L", "on the last Friday of the month at 06:00")]
    [InlineData("0 6 L * *", "on the last day of the month at 06:00")]
    [InlineData("0 6 LW * *", "on the last weekday of the month at 06:00")]
    [InlineData("0 6 15W * *", "on the weekday nearest to the 15th of the month at 06:00")]
    [InlineData("0 6 L-3 * *", "on the 3rd day before the last day of the month at 06:00")]
    [InlineData("0 0 13 * 5", "on the 13th of the month, if it is a Friday, at 00:00")]
    [InlineData("H * * * *", "every hour, at a job-specific minute")]
    [InlineData("H H * * *", "every day at a job-specific time")]
    [InlineData("H 3 * * *", "every day between 03:00 and 03:59, at a job-specific minute")]
    [InlineData("*/7 * * * *", "when the hour is any, the minute */7")]
    [InlineData("5-40/3 8-18/3 * * *", "when the hour is 8-18/3, the minute 5-40/3")]
    [InlineData("@every 90s", "every 90 seconds")]
    [InlineData("@every 1h", "every hour")]
    [InlineData("@every 1h30m", "every 90 minutes")]
    [InlineData("@every 2d", "every 2 days")]
    [InlineData("@manually", "manual runs only")]
    [InlineData("@reboot", "when the cluster starts")]
    [InlineData("@at 2026-12-24T18:00:00+01:00", "once, on 24 December 2026 at 17:00:00 UTC")]
    [InlineData("0 4 13 * * | 0 4 * * 5", "on the 13th of the month at 04:00; and on Fridays at 04:00")]
    public void Describes_a_schedule_in_plain_English(string text, string words) =>
        Assert.Equal(words, ScheduleDescriber.Describe(ScheduleParser.Parse(text, null, Job)));

    [Theory]
    [InlineData(AfterOn.Success, AfterJoin.All, "after load and clean")]
    [InlineData(AfterOn.Success, AfterJoin.Any, "after load or clean")]
    [InlineData(AfterOn.Failure, AfterJoin.Any, "after a failure of load or clean")]
    [InlineData(AfterOn.Done, AfterJoin.All, "after load and clean, regardless of outcome")]
    public void Describes_a_dependency_schedule(AfterOn on, AfterJoin join, string words) =>
        Assert.Equal(
            words,
            ScheduleDescriber.Describe(new AfterSchedule([JobId.Parse("load"), JobId.Parse("clean")], on, join))
        );

    [Fact]
    public void The_description_names_exactly_the_due_weekdays()
    {
        var day = Gen.Int[0, 7];
        var step = Gen.Int[1, 7];
        var field = Gen.OneOf(
            day.Select(n => $"{n}"),
            Gen.Select(day, day, (a, b) => $"{a}-{b}"),
            step.Select(n => $"*/{n}"),
            Gen.Select(day, step, (a, n) => $"{a}/{n}"),
            Gen.Select(day, day, step, (a, b, n) => $"{a}-{b}/{n}"),
            Gen.Select(day, day, (a, b) => $"{a},{b}")
        );
        field
            .Seeded()
            .Sample(weekday =>
            {
                // A stepped range that wraps around from Sunday (7) may never be due, and is described verbatim.
                if (!ScheduleParser.TryParse($"0 0 * * {weekday}", null, Job, out var schedule, out _))
                    return;
                var words = ScheduleDescriber.Describe(schedule);
                if (words.StartsWith("on days ", StringComparison.Ordinal))
                    return;
                var sunday = new DateTimeOffset(2026, 3, 1, 0, 0, 0, TimeSpan.Zero);
                var due = new List<int>();
                for (
                    var next = schedule.GetNextDueTime(sunday.AddSeconds(-1));
                    next < sunday.AddDays(7);
                    next = schedule.GetNextDueTime(next.Value)
                )
                    due.Add((int)next.Value.DayOfWeek);
                Assert.Equal(
                    ScheduleDescriber.Describe(ScheduleParser.Parse($"0 0 * * {string.Join(',', due)}", null, Job)),
                    words
                );
            });
    }

    [Fact]
    public void The_description_names_exactly_the_due_times()
    {
        var number = Gen.Int[0, 23];
        var field = Gen.OneOf(
            number.Select(n => $"{n}"),
            Gen.Select(number, number, (a, b) => $"{a}-{b}"),
            Gen.Int[1, 23].Select(n => $"*/{n}"),
            Gen.Select(number, Gen.Int[1, 12], (a, n) => $"{a}/{n}"),
            Gen.Select(number, number, Gen.Int[1, 5], (a, b, n) => $"{a}-{b}/{n}"),
            Gen.Select(number, number, (a, b) => $"{a},{b}")
        );
        field
            .Seeded()
            .Sample(hour =>
            {
                var schedule = ScheduleParser.Parse($"0 {hour} * * *", null, Job);
                var words = ScheduleDescriber.Describe(schedule);
                if (!words.StartsWith("every day at ", StringComparison.Ordinal))
                    return;
                var named = words["every day at ".Length..]
                    .Replace(" and ", ", ", StringComparison.Ordinal)
                    .Split(", ");
                var midnight = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
                var due = new List<string>();
                for (
                    var next = schedule.GetNextDueTime(midnight.AddSeconds(-1));
                    next < midnight.AddDays(1);
                    next = schedule.GetNextDueTime(next.Value)
                )
                    due.Add($"{next:HH:mm}");
                Assert.Equal(due, named);
            });
    }
}

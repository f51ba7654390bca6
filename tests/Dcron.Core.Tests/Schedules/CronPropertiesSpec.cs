using Cronos;
using CsCheck;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using NodaTime.TimeZones;

namespace Dcron.Core.Tests.Schedules;

public sealed class CronPropertiesSpec
{
    private static readonly JobId Backup = JobId.Parse("backup");

    private static readonly Gen<ClockChange> Change = CronSample.OneOf(ClockChange.All);

    // Minutes from a day before the change to an hour after it.
    private static readonly Gen<int> Start = Gen.Int[-1440, 60];

    [Fact]
    public void Next_agrees_with_brute_force_across_every_clock_change()
    {
        Gen.Select(CronSample.Any, Change, Start)
            .Seeded()
            .Sample(
                (sample, change, start) =>
                {
                    var after = change.At.AddMinutes(start);
                    var until = after.AddDays(3);
                    var expected = DueTimesByBruteForce.Find(
                        sample.Matches,
                        sample.Repeats,
                        change.GetUtcOffset,
                        after,
                        until,
                        TimeSpan.FromMinutes(1)
                    );
                    if (!TryParse(sample.Text, change.ZoneId, out var schedule))
                        Assert.Empty(expected);
                    else
                        Assert.Equal(expected, GetDueTimes(schedule!, after, until));
                },
                iter: 500
            );
    }

    [Fact]
    public void Next_strictly_increases_in_whole_seconds_of_utc() =>
        Gen.Select(CronSample.Any, Change, Gen.Long[-5 * TimeSpan.TicksPerDay, 5 * TimeSpan.TicksPerDay])
            .Seeded()
            .Sample(
                (sample, change, ticks) =>
                {
                    if (!TryParse(sample.Text, change.ZoneId, out var schedule))
                        return;
                    var previous = new DateTimeOffset(change.At.AddTicks(ticks));
                    for (var i = 0; i < 50 && schedule!.GetNextDueTime(previous) is { } next; i++)
                    {
                        Assert.True(next > previous);
                        Assert.Equal(0, next.Ticks % TimeSpan.TicksPerSecond);
                        Assert.Equal(TimeSpan.Zero, next.Offset);
                        previous = next;
                    }
                },
                iter: 1000
            );

    [Fact]
    public void Next_does_not_depend_on_where_the_search_begins() =>
        Gen.Select(CronSample.Any, Change, Gen.Int[-3000, 3000], Gen.Int[0, 3000])
            .Seeded()
            .Sample(
                (sample, change, start, later) =>
                {
                    if (!TryParse(sample.Text, change.ZoneId, out var schedule))
                        return;
                    var after = new DateTimeOffset(change.At.AddMinutes(start));
                    var next = schedule!.GetNextDueTime(after);
                    var between = after.AddMinutes(later);
                    if (between < next)
                        Assert.Equal(next, schedule.GetNextDueTime(between));
                },
                iter: 1000
            );

    [Theory]
    [InlineData("America/New_York")]
    [InlineData("Europe/London")]
    [InlineData("Europe/Berlin")]
    [InlineData("Australia/Sydney")]
    [InlineData("Australia/Lord_Howe")]
    public void Matches_Cronos_in_zones_that_Cronos_handles_correctly(string zoneId)
    {
        var zone = TimeZoneInfo.FindSystemTimeZoneById(
            OperatingSystem.IsWindows()
                ? TzdbDateTimeZoneSource.Default.TzdbToWindowsIds.GetValueOrDefault(zoneId, zoneId)
                : zoneId
        );
        Gen.Select(CronSample.Any, Gen.DateTime[new DateTime(2020, 1, 1), new DateTime(2030, 1, 1)])
            .Seeded()
            .Sample(
                (sample, from) =>
                {
                    if (!TryParse(sample.Text, zoneId, out var schedule))
                        return;
                    var cronos = CronExpression.Parse(sample.Text);
                    var next = new DateTimeOffset(DateTime.SpecifyKind(from, DateTimeKind.Utc));
                    for (var i = 0; i < 20; i++)
                    {
                        var due = schedule!.GetNextDueTime(next);
                        // Cronos uses TimeZoneInfo, which has wrong southern offsets where a zone file's transitions end.
                        if (!(zoneId.StartsWith("Australia/", StringComparison.Ordinal) && due?.Year is 2037 or 2038))
                            Assert.Equal(cronos.GetNextOccurrence(next, zone), due);
                        if (due is null)
                            return;
                        next = due.Value;
                    }
                },
                iter: 200
            );
    }

    private static bool TryParse(string text, string zone, out Schedule? schedule) =>
        ScheduleParser.TryParse(text, zone, Backup, out schedule, out _);

    private static List<DateTime> GetDueTimes(Schedule schedule, DateTime after, DateTime until)
    {
        var due = new List<DateTime>();
        for (
            var next = schedule.GetNextDueTime(new DateTimeOffset(after));
            next?.UtcDateTime <= until;
            next = schedule.GetNextDueTime(next.Value)
        )
            due.Add(next.Value.UtcDateTime);
        return due;
    }
}

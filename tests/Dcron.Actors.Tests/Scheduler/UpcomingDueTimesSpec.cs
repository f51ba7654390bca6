using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class UpcomingDueTimesSpec
{
    private static readonly DateTimeOffset ClockChange = new(2026, 10, 25, 1, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("*/10 * * * *")]
    [InlineData("30 2 * * *")]
    [InlineData("H * * * *")]
    [InlineData("@every 7m")]
    public void Shared_due_times_equal_each_jobs_own_even_if_the_clock_goes_back(string schedule)
    {
        var plain = CreateJob("a", schedule);
        JobDefinition[] jobs =
        [
            plain,
            CreateJob("b", schedule),
            plain with
            {
                StartsAt = ClockChange,
            },
            plain with
            {
                ExpiresAt = ClockChange,
            },
        ];
        var upcoming = new UpcomingDueTimes();
        var random = new Random(1);

        for (
            var now = ClockChange.AddHours(-2);
            now < ClockChange.AddHours(2);
            now = now.AddMinutes(random.Next(-3, 6))
        )
            foreach (var job in jobs)
                Assert.Equal(ListDueTimes(job, now).Take(UpcomingDueTimes.Count), upcoming.Get(job, now).Run.ToList());
    }

    private static IEnumerable<DateTimeOffset> ListDueTimes(JobDefinition job, DateTimeOffset after)
    {
        while (job.NextDue(after) is { } due)
            yield return after = due;
    }

    private static JobDefinition CreateJob(string name, string schedule) =>
        new()
        {
            Name = JobId.Parse(name),
            Schedule = ScheduleParser.Parse(schedule, "Europe/Berlin", JobId.Parse(name)),
            Work = new ShellWork { Command = "true" },
        };
}

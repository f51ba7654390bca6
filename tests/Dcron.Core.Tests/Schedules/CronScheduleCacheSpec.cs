using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Schedules;

public sealed class CronScheduleCacheSpec
{
    // Tries several schedules, because a concurrent spec may evict one from the cache.
    [Fact]
    public void Jobs_with_the_same_schedule_share_one_instance() =>
        Assert.Contains(Enumerable.Range(0, 5), minute =>
            ReferenceEquals(Read($"{minute} 3 * * *", "a"), Read($"{minute} 3 * * *", "b"))
        );

    [Theory]
    [InlineData("H H * * *")]
    [InlineData("~ ~ * * *")]
    public void Schedules_that_depend_on_the_job_name_are_not_shared(string text) =>
        Assert.NotEqual(FirstDueTime(Read(text, "a")), FirstDueTime(Read(text, "b")));

    [Fact]
    public void The_cache_distinguishes_time_zones_and_never_accepts_an_invalid_one()
    {
        Assert.NotEqual(FirstDueTime(Read("7 3 * * *", "a")), FirstDueTime(Read("7 3 * * *", "a", "Asia/Tokyo")));
        for (var again = 0; again < 2; again++)
            Assert.Throws<FormatException>(() => Read("7 3 * * *", "a", "Nowhere/Land"));
    }

    private static Schedule Read(string text, string job, string? zone = null) =>
        ScheduleParser.Parse(text, zone, JobId.Parse(job));

    private static DateTimeOffset? FirstDueTime(Schedule schedule) => schedule.GetNextDueTime(DateTimeOffset.UnixEpoch);
}

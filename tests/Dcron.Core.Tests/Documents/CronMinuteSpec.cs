using Dcron.Core.Documents;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Documents;

public sealed class CronMinuteSpec
{
    [Theory]
    [InlineData("30 2 * * *", "30")]
    [InlineData("@daily", "0")]
    [InlineData("H 2 * * *", "H")]
    [InlineData("30 H(0-7) * * *", "30")]
    [InlineData("H(0-7) 2 * * *", null)]
    [InlineData("0 H(0-7) 2 * * *", null)]
    [InlineData("@every 1d from 2027-01-08", null)]
    public void Extracts_the_minute_of_a_schedule_unless_it_has_several_or_uses_an_H_range(
        string schedule,
        string? minute
    ) => Assert.Equal(minute, CronMinute.FromSchedule(ScheduleParser.Parse(schedule, null, JobId.Parse("job"))));
}

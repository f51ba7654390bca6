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
    public void A_bulk_edit_may_move_a_single_minute_but_not_one_from_a_hash_range(string schedule, string? minute) =>
        Assert.Equal(minute, CronMinute.FromSchedule(ScheduleParser.Parse(schedule, null, JobId.Of("job"))));
}

using Dcron.Core.Definitions;

namespace Dcron.Core.Tests.Primitives;

public sealed class DayTimeSpec
{
    [Theory]
    [InlineData("0:00", "00:00")]
    [InlineData("2:40", "02:40")]
    [InlineData("23:59", "23:59")]
    [InlineData("24:00", null)]
    [InlineData("24:01", null)]
    public void A_time_of_day_is_before_the_end_of_the_day(string text, string? expected) =>
        Assert.Equal(expected, DayTime.TryParse(text, out var time) ? DayTime.Format(time) : null);
}

using Dcron.Core.Primitives;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Core.Tests.Primitives;

public sealed class ClockSpec
{
    [Theory]
    [InlineData(0, 1000)]
    [InlineData(300, 700)]
    [InlineData(999, 1)]
    public void The_next_tick_is_at_the_next_whole_second(int nowMs, int waitMs)
    {
        var clock = new FakeTimeProvider(new DateTimeOffset(2026, 11, 24, 12, 0, 0, nowMs, TimeSpan.Zero));

        Assert.Equal(TimeSpan.FromMilliseconds(waitMs), clock.GetTimeUntilNextTick());
    }
}

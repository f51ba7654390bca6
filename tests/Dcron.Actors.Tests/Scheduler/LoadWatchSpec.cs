using Dcron.Actors.Scheduler;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class LoadWatchSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Polls_periodically_once_the_load_is_requested()
    {
        var loads = new LoadWatch();
        Assert.Null(loads.Next);
        Assert.False(loads.TakeDue(Noon));

        loads.Enable(Noon);
        Assert.True(loads.TakeDue(Noon));
        loads.Enable(Noon.AddSeconds(1));

        Assert.Equal(Noon.AddSeconds(2), loads.Next);
        Assert.False(loads.TakeDue(Noon.AddSeconds(1)));
        Assert.True(loads.TakeDue(Noon.AddSeconds(2)));
    }

    [Fact]
    public void Keeps_polling_if_the_clock_is_set_back()
    {
        var loads = new LoadWatch();
        loads.Enable(Noon);
        loads.TakeDue(Noon);

        Assert.True(loads.TakeDue(Noon.AddHours(-1)));
    }
}

using Dcron.Actors.Scheduler;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class LoadPollScheduleSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Polls_node_loads_periodically_after_the_first_request()
    {
        var loads = new LoadPollSchedule();
        Assert.Null(loads.NextPollAt);
        Assert.False(loads.TryBeginPoll(Noon));

        loads.Enable(Noon);
        Assert.True(loads.TryBeginPoll(Noon));
        loads.Enable(Noon.AddSeconds(1));

        Assert.Equal(Noon.AddSeconds(2), loads.NextPollAt);
        Assert.False(loads.TryBeginPoll(Noon.AddSeconds(1)));
        Assert.True(loads.TryBeginPoll(Noon.AddSeconds(2)));
    }

    [Fact]
    public void Keeps_polling_if_the_clock_is_set_back()
    {
        var loads = new LoadPollSchedule();
        loads.Enable(Noon);
        loads.TryBeginPoll(Noon);

        Assert.True(loads.TryBeginPoll(Noon.AddHours(-1)));
    }
}

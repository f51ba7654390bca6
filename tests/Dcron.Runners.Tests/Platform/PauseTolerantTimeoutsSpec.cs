using Dcron.Runners.Platform;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Runners.Tests.Platform;

public sealed class PauseTolerantTimeoutsSpec
{
    [Fact]
    public async Task A_pause_of_the_process_does_not_use_up_the_timeout()
    {
        var clock = new PausableClock();
        var waiting = new TaskCompletionSource().Task.WaitWithPauseTolerantTimeoutAsync(TimeSpan.FromSeconds(1), clock);

        clock.Pause(TimeSpan.FromMinutes(1));
        clock.Advance(TimeSpan.FromSeconds(0.9));
        Assert.False(waiting.IsCompleted);

        clock.Advance(TimeSpan.FromSeconds(0.1));
        await waiting;
    }

    /// <summary>A fake clock that simulates a process pause. Like system timers, its timers fire only once after the
    /// pause, however many periods have passed.</summary>
    private sealed class PausableClock : FakeTimeProvider
    {
        private int ticksLeft = int.MaxValue;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(_ => (ticksLeft-- > 0 ? callback : null)?.Invoke(state), null, dueTime, period);

        public void Pause(TimeSpan length)
        {
            ticksLeft = 1;
            Advance(length);
            ticksLeft = int.MaxValue;
        }
    }
}

using Akka.TestKit;
using Akka.TestKit.Xunit;
using Dcron.Actors.Primitives;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Primitives;

public sealed class WakeTimerSpec : TestKit
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly FakeTimeProvider clock = new(Noon);
    private readonly TestProbe actor;
    private readonly WakeTimer timer;

    public WakeTimerSpec(ITestOutputHelper output)
        : base(LongTimeouts.Settings + "akka.loggers = []", "wake", output)
    {
        actor = CreateTestProbe();
        timer = new WakeTimer(clock, actor.Ref);
    }

    [Fact]
    public async Task A_precise_timer_can_be_reset_repeatedly_and_never_fires_early()
    {
        using var punctual = WakeTimer.CreateHighPrecision(TimeProvider.System, actor.Ref);
        for (var i = 0; i < 3; i++)
        {
            punctual.WakeAt(null);
            var instant = TimeProvider.System.GetUtcNow().AddMilliseconds(10);
            punctual.WakeAt(instant);

            await actor.ExpectMsgAsync<Wake>();
            Assert.True(TimeProvider.System.GetUtcNow().AddMilliseconds(1) >= instant);
            await AssertNoMessageAsync();
        }
    }

    [Fact]
    public async Task A_sleeping_precise_timer_wakes_for_an_earlier_time()
    {
        using var precise = HighPrecisionTimer.Create(TimeProvider.System, "test", () =>
            actor.Ref.Tell(Wake.Instance, Akka.Actor.ActorRefs.NoSender)
        );
        for (var i = 0; i < 20; i++)
        {
            precise.Change(TimeSpan.FromDays(1), Timeout.InfiniteTimeSpan);
            await AssertNoMessageAsync();
            precise.Change(TimeSpan.FromMilliseconds(1), Timeout.InfiniteTimeSpan);
            await actor.ExpectMsgAsync<Wake>();
        }
    }

    [Fact]
    public async Task Does_not_fire_before_its_time()
    {
        timer.WakeAt(Noon.AddSeconds(10).AddTicks(1));

        clock.Advance(TimeSpan.FromSeconds(10));
        await AssertNoMessageAsync();
        clock.Advance(TimeSpan.FromMilliseconds(1));

        await actor.ExpectMsgAsync<Wake>();
    }

    [Fact]
    public async Task Fires_immediately_for_a_time_in_the_past()
    {
        timer.WakeAt(Noon.AddSeconds(-10));

        clock.Advance(TimeSpan.Zero);

        await actor.ExpectMsgAsync<Wake>();
    }

    [Fact]
    public async Task Fires_after_the_maximum_wait_for_a_distant_time()
    {
        timer.WakeAt(Noon.AddDays(1));

        clock.Advance(WakeTimer.MaxWait);

        await actor.ExpectMsgAsync<Wake>();
    }

    [Fact]
    public async Task Setting_or_clearing_the_time_cancels_the_previous_one()
    {
        timer.WakeAt(Noon.AddSeconds(1));
        timer.WakeAt(Noon.AddSeconds(5));
        clock.Advance(TimeSpan.FromSeconds(2));
        await AssertNoMessageAsync();

        timer.WakeAt(null);
        clock.Advance(TimeSpan.FromDays(1));
        await AssertNoMessageAsync();
    }

    [Fact]
    public async Task Fires_only_once()
    {
        timer.WakeAt(Noon.AddSeconds(1));

        clock.Advance(TimeSpan.FromMinutes(1));

        await actor.ExpectMsgAsync<Wake>();
        await AssertNoMessageAsync();
    }

    private async Task AssertNoMessageAsync()
    {
        var fence = new object();
        actor.Ref.Tell(fence, Akka.Actor.ActorRefs.NoSender);
        Assert.Same(fence, await actor.ReceiveOneAsync(TimeSpan.FromSeconds(60), CancellationToken.None));
    }
}

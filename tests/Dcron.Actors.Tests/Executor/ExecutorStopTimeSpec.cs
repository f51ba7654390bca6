using Akka.Actor;
using Dcron.Actors.Executor;
using Dcron.Actors.Wire;
using Dcron.Core.Executor;

namespace Dcron.Actors.Tests.Executor;

/// <summary>The scheduler reassigns every attempt due after the executor's stop time, so none of them may have started
/// on this executor.</summary>
public sealed class ExecutorStopTimeSpec(ITestOutputHelper output) : ExecutorTest(output)
{
    [Theory]
    [InlineData(60)]
    [InlineData(-60)]
    public async Task The_reported_stop_time_equals_the_last_attempt_start_despite_clock_jumps(int seconds)
    {
        var executor = await StartConnectedAsync();
        await AdvanceAsync(executor, TimeSpan.FromSeconds(1));
        await StartAttemptAsync(executor, Attempt("a", Noon.AddSeconds(1)));

        Clock.Step(TimeSpan.FromSeconds(seconds));

        Assert.Equal(Noon.AddSeconds(1), await GetStopTimeAsync(executor));
    }

    [Fact]
    public async Task Nothing_starts_after_the_stop_time_was_reported()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Noon.AddSeconds(1))));
        Assert.Equal(Noon, await GetStopTimeAsync(executor));

        await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(1));

        Assert.Equal(Noon, await GetStopTimeAsync(executor));
        Assert.Equal(0, Runner.StartedCount);
    }

    [Fact]
    public void The_stop_time_survives_serialization()
    {
        var row = WireTable.ByType[typeof(DrainNotice)];
        var notice = new DrainNotice(0, Self) { StoppedBy = Noon };

        Assert.Equal(notice, row.Deserialize(row.Serialize(notice)));
    }

    private static Task<DateTimeOffset> GetStopTimeAsync(IActorRef executor) =>
        executor.Ask<DateTimeOffset>(AskStopTime.Instance, Patience);
}

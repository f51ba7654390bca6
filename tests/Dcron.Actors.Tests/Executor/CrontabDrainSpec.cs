using Akka.Actor;
using Dcron.Actors.Executor;
using Dcron.Actors.Settings;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Executor;

public sealed class CrontabDrainSpec
{
    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 5)]
    public async Task A_stop_waits_until_results_are_recorded_but_not_for_long(bool isRecorded, int seconds)
    {
        var clock = new FakeTimeProvider();
        using var crontabs = new NodeCrontabs
        {
            Session = new(1, new(1), 1, ActorRefs.Nobody),
            HasUnreportedResults = true,
        };

        var waiting = CrontabDrain.WaitAsync(crontabs, DcronSettings.FromConfig(DcronSettings.ReferenceConfig), clock);

        Assert.False(waiting.IsCompleted);
        crontabs.HasUnreportedResults = !isRecorded;
        clock.Advance(TimeSpan.FromSeconds(seconds));
        await waiting;
    }
}

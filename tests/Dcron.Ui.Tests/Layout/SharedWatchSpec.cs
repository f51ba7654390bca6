using Dcron.Ui.Live;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Ui.Tests.Layout;

public sealed class SharedWatchSpec
{
    [Fact]
    public async Task The_update_loop_restarts_after_an_exception()
    {
        var clock = new FakeTimeProvider();
        using var watch = new FailingWatch(clock);

        using var looking = watch.Watch(() => Task.CompletedTask);
        await watch.Started.WaitAsync(TestContext.Current.CancellationToken);
        clock.Advance(TimeSpan.FromMinutes(1));

        Assert.True(await watch.Started.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken));
    }

    private sealed class FailingWatch(TimeProvider clock) : SharedWatch(clock, NullLogger.Instance), IDisposable
    {
        public SemaphoreSlim Started { get; } = new(0);

        public void Dispose() => Started.Dispose();

        protected override Task RunUpdateLoopAsync(CancellationToken ended)
        {
            Started.Release();
            throw new InvalidOperationException("This has failed.");
        }
    }
}

using Dcron.Ui.Live;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Ui.Tests.Layout;

public sealed class SharedWatchSpec
{
    [Fact]
    public async Task Restarts_after_an_exception()
    {
        var clock = new FakeTimeProvider();
        using var watch = new Faulty(clock);

        using var looking = watch.Watch(() => Task.CompletedTask);
        await watch.Begun.WaitAsync(TestContext.Current.CancellationToken);
        clock.Advance(TimeSpan.FromMinutes(1));

        Assert.True(await watch.Begun.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken));
    }

    private sealed class Faulty(TimeProvider clock) : SharedWatch(clock, NullLogger.Instance), IDisposable
    {
        public SemaphoreSlim Begun { get; } = new(0);

        public void Dispose() => Begun.Dispose();

        protected override Task FollowAsync(CancellationToken ended)
        {
            Begun.Release();
            throw new InvalidOperationException("This has failed.");
        }
    }
}

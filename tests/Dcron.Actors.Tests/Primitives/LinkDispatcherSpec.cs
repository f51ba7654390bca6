using Akka.Actor;
using Dcron.Actors.Primitives;

namespace Dcron.Actors.Tests.Primitives;

public sealed class LinkDispatcherSpec
{
    [Fact]
    public async Task Other_work_overtakes_a_thousand_busy_links()
    {
        using var system = ActorSystem.Create("links", LinkDispatcher.Hocon);
        using var release = new ManualResetEventSlim();
        var dispatcher = system.Dispatchers.Lookup(LinkDispatcher.DispatcherId);
        var links = Enumerable
            .Range(0, 1000)
            .Select(_ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously))
            .ToList();
        var started = 0;
        foreach (var link in links)
            dispatcher.Schedule(() =>
            {
                Interlocked.Increment(ref started);
                release.Wait();
                link.SetResult();
            });

        var startedFirst = await Task.Factory.StartNew(
            () => Volatile.Read(ref started),
            CancellationToken.None,
            TaskCreationOptions.PreferFairness,
            TaskScheduler.Default
        );
        release.Set();
        await Task.WhenAll(links.Select(link => link.Task));

        Assert.InRange(startedFirst, 0, Environment.ProcessorCount);
    }
}

using System.Collections.Concurrent;
using Akka.Actor;
using Dcron.Actors.Executor;
using Dcron.Core.Crontabs;
using Dcron.Testing;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Crontabs;

public sealed class CrontabScanSpec
{
    [Fact]
    public async Task A_scan_that_hangs_or_fails_is_reported_until_one_succeeds()
    {
        var clock = new FakeTimeProvider();
        using var crontabs = new NodeCrontabs();
        using var watcher = new GatedWatcher();
        using var system = ActorSystem.Create("scan", "akka.loglevel = off");
        var scanning = Task.Run(
            () => CrontabHosting.RunScanLoopAsync(() => watcher, crontabs, system, clock),
            TestContext.Current.CancellationToken
        );
        await watcher.ScanStarted.Task;

        clock.Advance(TimeSpan.FromSeconds(29));
        Assert.Null(crontabs.ScanProblem);
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Contains("hangs", crontabs.ScanProblem);

        watcher.Failures.Add(true, TestContext.Current.CancellationToken);
        await UntilAsync(() => crontabs.ScanProblem?.Contains("cannot be read", StringComparison.Ordinal) == true);
        watcher.Failures.Add(false, TestContext.Current.CancellationToken);
        await UntilAsync(() => crontabs.ScanProblem is null);

        await system.Terminate();
        await scanning;
    }

    private static Task UntilAsync(Func<bool> holds) => Until.TrueAsync("the problem changes", holds);

    /// <summary>Each scan blocks until the test decides whether it fails.</summary>
    private sealed class GatedWatcher : ICrontabWatcher
    {
        public TaskCompletionSource ScanStarted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public BlockingCollection<bool> Failures { get; } = [];

        public WatchedCrontabs? Scan()
        {
            ScanStarted.TrySetResult();
            return Failures.Take() ? throw new InvalidOperationException("a defect") : null;
        }

        public void Dispose() => Failures.Dispose();
    }
}

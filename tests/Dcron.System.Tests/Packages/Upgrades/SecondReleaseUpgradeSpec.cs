namespace Dcron.SystemTests.Packages.Upgrades;

/// <summary>The rolling upgrade from release 0.2.0 on managed etcd, and the rollback with <c>keep-way-back</c>.</summary>
[Trait("tier", "release")]
public sealed class SecondReleaseUpgradeSpec : IAsyncDisposable
{
    private readonly TlsCluster cluster = new(etcd: null);

    [Fact]
    public async Task Rolling_upgrade_and_rollback_lose_or_duplicate_no_run()
    {
        var (old, today) = (await OldRelease.Second.FolderAsync(), await Machine.TodayAsync());
        var (a, b, c, worker) = (cluster.Schedulers[0], cluster.Schedulers[1], cluster.Schedulers[2], cluster.Worker);
        await cluster.FormAsync(old);
        var from = Ticks.Now + 1;

        // In this order, each release's scheduler serves API nodes and executors of the other release.
        await ReplaceAsync(worker, today);
        await ReplaceAsync(c, today, "dcron.cluster.keep-way-back=on");
        await cluster.AssertWorksAsync(scheduler: a, a, c);
        await c.DoctorSaysAsync("0.2.0 on a, b", "Storage format 2", "format 3 is held back by a, b, c");

        await ReplaceAsync(b, today);
        await ReplaceAsync(a, today);
        await cluster.AssertWorksAsync(scheduler: c, a);
        await a.DoctorSaysAsync(Machine.AllUpgraded, "rollback to 0.2.0", "is possible; format 3 is held back by c");

        await ReplaceAsync(worker, old);
        await ReplaceAsync(a, old);
        await cluster.AssertWorksAsync(scheduler: c, a, b);
        await ReplaceAsync(b, old);
        await ReplaceAsync(c, old);
        await cluster.AssertWorksAsync(scheduler: a, c);

        await cluster.AssertNothingLostAsync(from, Ticks.Now + 4);
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    private async Task ReplaceAsync(Machine machine, string release, params string[] settings)
    {
        await cluster.Ticks.StopAsync(machine, cluster.Schedulers);
        await machine.StartAsync(release, settings);
        await cluster.Ticks.ResumeAsync(machine, cluster.Schedulers[0]);
        await cluster.UntilHealthyAsync();
    }
}

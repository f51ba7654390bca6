namespace Dcron.SystemTests.Packages.Upgrades;

/// <summary>The rolling upgrade from release 0.2.0 on managed etcd, and the rollback with
/// <c>keep-way-back</c>.</summary>
[Trait("tier", "release")]
public sealed class SecondReleaseUpgradeSpec : IAsyncDisposable
{
    private readonly TlsCluster cluster = new(etcd: null);

    [Fact]
    public async Task Rolling_upgrade_and_rollback_lose_or_duplicate_no_run()
    {
        var old = await OldRelease.Second.GetDirectoryAsync();
        var today = await Machine.GetCurrentReleaseAsync();
        var a = cluster.Schedulers[0];
        var b = cluster.Schedulers[1];
        var c = cluster.Schedulers[2];
        var worker = cluster.Worker;
        await cluster.FormAsync(old);
        var from = Ticks.Now + 1;

        // In this order, each release's scheduler serves API nodes and executors of the other release.
        await SwitchReleaseAsync(worker, today);
        await SwitchReleaseAsync(c, today, "dcron.cluster.keep-way-back=on");
        await cluster.AssertWorksAsync(scheduler: a, a, c);
        await c.UntilDoctorReportsAsync("0.2.0 on a, b", "Storage format 2", "format 3 is held back by a, b, c");

        await SwitchReleaseAsync(b, today);
        await SwitchReleaseAsync(a, today);
        await cluster.AssertWorksAsync(scheduler: c, a);
        await a.UntilDoctorReportsAsync(
            Machine.AllUpgraded,
            "rollback to 0.2.0",
            "is possible; format 3 is held back by c"
        );

        await SwitchReleaseAsync(worker, old);
        await SwitchReleaseAsync(a, old);
        await cluster.AssertWorksAsync(scheduler: c, a, b);
        await SwitchReleaseAsync(b, old);
        await SwitchReleaseAsync(c, old);
        await cluster.AssertWorksAsync(scheduler: a, c);

        await cluster.AssertNothingLostAsync(from, Ticks.Now + 4);
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    private async Task SwitchReleaseAsync(Machine machine, string release, params string[] settings)
    {
        await cluster.Ticks.StopNodeAsync(machine, cluster.Schedulers);
        await machine.StartAsync(release, settings);
        await cluster.Ticks.UndrainNodeAsync(machine, cluster.Schedulers[0]);
        await cluster.UntilHealthyAsync();
    }
}

namespace Dcron.SystemTests.Packages.Upgrades;

[Trait("tier", "release")]
public sealed class RollingUpgradeOnEtcdSpec() : RollingUpgrade(Store.Etcd, withExecutor: true);

[Trait("tier", "release")]
public sealed class RollingUpgradeOnPostgreSqlSpec() : RollingUpgrade(Store.PostgreSql, withExecutor: false);

/// <summary>Upgrades a running cluster of the first release, with jobs due every second. It is one test, because each
/// node start takes seconds.</summary>
public abstract class RollingUpgrade(string kind, bool withExecutor) : IAsyncLifetime
{
    // Makes current nodes compress the history as soon as the storage format allows it.
    private const string CompressHistorySetting = "dcron.history.pack-above=0";

    // Omits the API role, because the web server accounts for much of the startup time.
    private const string NoApi = "akka.cluster.roles=scheduler,executor";

    private readonly Ticks ticks = new();
    private Store store = null!;
    private Machine a = null!,
        b = null!,
        c = null!,
        worker = null!;

    public async ValueTask InitializeAsync()
    {
        store = await Store.StartAsync(kind);
        a = new("a", store);
        b = new("b", store);
        c = new("c", store);
        worker = new("worker", store);
    }

    [Fact]
    public async Task Rolling_upgrade_rollback_and_second_upgrade_lose_or_duplicate_no_run()
    {
        var old = await OldRelease.First.GetDirectoryAsync();
        var today = await Machine.GetCurrentReleaseAsync();
        await StartAsync(a, old, $"akka.cluster.seed-nodes={a.Seed}");
        await PutJobsAsync();
        await Task.WhenAll(StartAsync(b, old, NoApi), StartAsync(c, old, NoApi));

        // Wait until b and c have each run a job. A node without armed attempts stops at once, even while its first
        // assignment is being persisted, and that attempt would then be recorded as Lost.
        await Task.WhenAll(ticks.UntilNextRunAsync(null, b), ticks.UntilNextRunAsync(null, c));
        var from = Ticks.Now + 1;

        // No old scheduler accepts links, so the current executor falls back to joining as a member.
        if (withExecutor)
        {
            await StartAsync(worker, today, "akka.cluster.roles=executor");
            await ticks.UntilNextRunAsync(null, worker);
        }

        await SwitchReleaseAsync(c, today, CompressHistorySetting, "dcron.cluster.keep-way-back=on");
        await c.UntilDoctorReportsAsync(
            $"{OldRelease.First.Version} on a, b",
            "Storage format 1",
            "format 2 is held back by"
        );
        Assert.Contains("Finish the upgrade first", (await c.DcronAsync("backup", "create", "-")).Errors);
        await SwitchReleaseAsync(b, today, CompressHistorySetting, NoApi);
        await SwitchReleaseAsync(a, today, CompressHistorySetting);
        await Until.SeenAsync(
            "a list of members in the store",
            () => a.Api.GetAsync("/api/cluster"),
            cluster => cluster["membership"] is not null
        );
        await WriteLargeJournalEntriesAsync(a, scheduler: c);
        await a.UntilDoctorReportsAsync(Machine.AllUpgraded, "Storage format 1", "format 2 is held back by c");

        // Once c is rolled back, only the old members' presence stops b from writing a format that they cannot read.
        await SwitchReleaseAsync(a, old);
        await SwitchReleaseAsync(c, old, NoApi);
        await WriteLargeJournalEntriesAsync(a, scheduler: b);
        await SwitchReleaseAsync(b, old, NoApi);
        await WriteLargeJournalEntriesAsync(a, scheduler: a);

        // The old release did not maintain the membership table. The stale table must not make c form a second cluster.
        await SwitchReleaseAsync(c, today);
        await ticks.StopNodeAsync(b, a, c);
        await ticks.StopNodeAsync(a, a, c);
        await UntilNodesUpAsync(c, schedulers: 1);
        await WriteLargeJournalEntriesAsync(c, scheduler: c);
        await c.UntilDoctorReportsAsync("Storage format 2");
        var refused = await a.CreateNodeCommand(old, $"akka.cluster.seed-nodes={c.Seed}").RunAsync();
        Assert.Equal(73, refused.ExitCode);
        Assert.Contains("made by a newer dcrond", refused.CombinedOutput);

        var through = Ticks.Now + 4;
        foreach (var job in Ticks.Jobs)
            await ticks.AssertRanEverySecondAsync(job, from, through);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var machine in (Machine[])[worker, a, b, c])
            await machine.DisposeAsync();
        await store.DisposeAsync();
        ticks.Dispose();
        GC.SuppressFinalize(this);
    }

    private Task UntilNodesUpAsync(Machine machine, int schedulers) =>
        Until.SeenAsync(
            $"{machine.Name} to see {schedulers} scheduler nodes, all up",
            () => machine.Api.GetAsync("/api/nodes"),
            seen =>
                seen["items"]!
                    .AsArray()
                    .Select(node => (string?)node!["status"])
                    .SequenceEqual(Enumerable.Repeat("up", schedulers + (withExecutor ? 1 : 0)))
        );

    // Pausing 500 jobs writes a journal entry in each partition that is large enough to be compressed.
    private static async Task WriteLargeJournalEntriesAsync(Machine asked, Machine scheduler)
    {
        await asked.Api.UntilReadyAsync();
        await Until.SeenAsync(
            $"{scheduler.Name} to schedule",
            () => asked.Api.GetAsync("/api/cluster"),
            cluster => (string?)cluster["scheduler"]!["node"] == scheduler.Name
        );
        await asked.SendAsync(
            HttpMethod.Post,
            "/api/pauses",
            $$"""{"label": "kind=idle", "reason": "{{Guid.NewGuid()}}"}"""
        );
    }

    private async Task PutJobsAsync()
    {
        await ticks.PutJobsAsync(a);
        var idle = Enumerable
            .Range(0, 500)
            .Select(i =>
                $$$"""{"name": "idle-{{{i}}}", "labels": {"kind": "idle"}, "schedule": "@manually", "work": {"kind": "noop"}}"""
            );
        await a.SendAsync(HttpMethod.Post, "/api/jobs:apply", $"[{string.Join(',', idle)}]");
    }

    // With a short arm-ahead interval, every scheduler has to plan runs itself. Frequent snapshots make each release
    // read the other's snapshots.
    private Task StartAsync(Machine machine, string release, params string[] settings) =>
        machine.StartAsync(
            release,
            [
                $"akka.cluster.seed-nodes={string.Join(',', ((Machine[])[a, b, c]).Where(other => other != machine).Select(other => other.Seed))}",
                "dcron.scheduler.arm-ahead=3s",
                "dcron.scheduler.snapshot-after-events=1000",
                .. settings,
            ]
        );

    private async Task SwitchReleaseAsync(Machine machine, string release, params string[] settings)
    {
        await ticks.StopNodeAsync(machine, a, b, c);
        await StartAsync(machine, release, settings);
        await ticks.UndrainNodeAsync(machine, a);
        await UntilNodesUpAsync(a, schedulers: 3);
    }
}

using System.Text.Json.Nodes;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Upgrades;

/// <summary>The only rolling upgrade in CI: two scheduler nodes on an external etcd and a linked executor, with nine
/// node starts in total.</summary>
public sealed class TlsUpgradeSpec() : TlsUpgrade(managedEtcd: false);

[Trait("tier", "release")]
public sealed class TlsUpgradeOnManagedEtcdSpec() : TlsUpgrade(managedEtcd: true);

[Trait("tier", "release")]
public sealed class ThirdReleaseUpgradeSpec() : TlsUpgrade(managedEtcd: false)
{
    private protected override OldRelease From => OldRelease.Third;
}

/// <summary>Tests a rolling upgrade from an earlier release, and the rollback. Nodes are not drained: each adopts its
/// commands and watches a crontab.</summary>
public abstract class TlsUpgrade(bool managedEtcd) : IAsyncLifetime
{
    private const int MisfireSeconds = 60;

    private readonly Scratch gates = new();

    // Due times that a crontab line may skip for being a minute late. Empty unless a node takes that long to restart on
    // a busy machine.
    private readonly List<long> misfires = [];
    private Store? etcd;
    private TlsCluster cluster = null!;

    private protected virtual OldRelease From => OldRelease.Fourth;

    public async ValueTask InitializeAsync()
    {
        etcd = managedEtcd ? null : await Store.StartAsync(Store.Etcd);
        cluster = new TlsCluster(etcd);
    }

    [Fact]
    public async Task Rolling_upgrade_and_rollback_lose_or_duplicate_no_command_or_due_time()
    {
        var old = await From.GetDirectoryAsync();
        var today = await Machine.GetCurrentReleaseAsync();
        var ticks = cluster.Ticks;
        var first = cluster.Schedulers[0];
        var second = cluster.Schedulers[1];
        var last = cluster.Schedulers[^1];
        await cluster.FormAsync(old, $"dcron.crontabs.file={ticks.WriteCrontab()}", "dcron.executor.return-grace=10m");
        await Until.TrueAsync("all crontab lines to run", () =>
            ticks.ReadDueTimes(Ticks.OnceLine).Count > 0
            && cluster.Nodes.All(node => ticks.ReadDueTimes(Ticks.PerNodeLine, node).Count > 0)
        );
        var throughout = await StartCommandsAsync("throughout");
        var acrossUpgrade = await StartCommandsAsync("upgrade");
        var from = Ticks.Now + 1;

        // In this order, each release's scheduler serves API nodes and executors of the other release.
        await RestartWithReleaseAsync(today, cluster.Worker, last);
        await cluster.AssertWorksAsync(scheduler: first, first, last);
        await last.UntilDoctorReportsAsync($"{From.Version} on a", "Storage format 3");
        await AssertNewApiWorksWithOldSchedulerAsync(last);

        await RestartWithReleaseAsync(today, [.. cluster.Schedulers.SkipLast(1).Reverse()]);
        await cluster.AssertWorksAsync(scheduler: last, first);
        await first.UntilDoctorReportsAsync(Machine.AllUpgraded, "Storage format 3");
        await FinishCommandsAsync(acrossUpgrade, shimRelease: old);
        var acrossRollback = await StartCommandsAsync("rollback");

        await RestartWithReleaseAsync(old, cluster.Worker, first);
        await cluster.AssertWorksAsync(scheduler: last, first, second);
        await RestartWithReleaseAsync(old, cluster.Schedulers[1..]);
        await cluster.AssertWorksAsync(scheduler: first, last);
        await Task.WhenAll(
            FinishCommandsAsync(throughout, shimRelease: old),
            FinishCommandsAsync(acrossRollback, shimRelease: today)
        );

        var through = Ticks.Now;
        await cluster.AssertNothingLostAsync(from, through);
        await ticks.AssertRanEverySecondAsync(Ticks.OnceLine, from, through, optional: misfires);
        foreach (var node in cluster.Nodes)
            await ticks.AssertRanEverySecondAsync(Ticks.PerNodeLine, from, through, node, misfires);
        await AssertLinesKeptTheirJobsAsync(from, through);
    }

    public async ValueTask DisposeAsync()
    {
        await cluster.DisposeAsync();
        if (etcd is not null)
            await etcd.DisposeAsync();
        gates.Dispose();
        GC.SuppressFinalize(this);
    }

    private async Task RestartWithReleaseAsync(string release, params Machine[] machines)
    {
        foreach (var machine in machines)
        {
            var stopped = Ticks.Now;
            await machine.StopAsync("USR2");
            await machine.StartAsync(release);
            await cluster.Ticks.UntilNextRunAsync("in-turn", machine);
            await cluster.Ticks.UntilNextRunAsync(Ticks.PerNodeLine, machine);
            await cluster.UntilHealthyAsync();
            misfires.AddRange(Ticks.Seconds(stopped, Ticks.Now - MisfireSeconds));
        }
    }

    private async Task AssertNewApiWorksWithOldSchedulerAsync(Machine upgraded)
    {
        const string job = "/api/jobs/disabled";
        await upgraded.SendAsync(
            HttpMethod.Put,
            job,
            """{"schedule": "@daily", "misfire": {"policy": "all"}, "work": {"kind": "noop"}}"""
        );
        await upgraded.Api.SendAsync(HttpMethod.Post, "/v1/jobs/disabled/toggle");
        Assert.NotNull((await upgraded.Api.GetAsync(job))["paused"]);

        // A scheduler of 0.3.0 skips missed due times only by policy, so the resume changes the policy temporarily.
        await upgraded.Api.SendAsync(HttpMethod.Post, "/v1/jobs/disabled/toggle");
        var enabled = await upgraded.Api.GetAsync(job);
        Assert.Equal((null, "all"), (enabled["paused"], $"{enabled["misfire"]!["policy"]}"));

        var refusal = await Record.ExceptionAsync(() => upgraded.Api.SendAsync(HttpMethod.Delete, $"{job}/output"));
        if (From == OldRelease.Third)
            Assert.Contains("Upgrade it first", refusal?.Message, StringComparison.Ordinal);
        else
            Assert.Null(refusal);
    }

    /// <summary>Starts a command on every node. Each waits for the gate file, then prints the executable of its parent,
    /// the shim.</summary>
    private async Task<Commands> StartCommandsAsync(string name)
    {
        var gate = gates.PathOf(name);
        var command =
            $"echo begun; echo $DCRON_NODE >>{gate}.started; until [ -e {gate} ]; do sleep 0.5; done; readlink /proc/$PPID/exe";
        var id = await cluster.RunNewJobAsync(
            cluster.Schedulers[0],
            $$$"""
            {"schedule": "@manually", "overlap": "skip", "target": {"nodes": "all"}, "work": {"kind": "shell", "command": "{{{command}}}"}}
            """
        );
        await Until.TrueAsync($"{id} to run on all nodes", () =>
            File.ReadAllLines($"{gate}.started").Length >= cluster.Nodes.Length
        );
        return new Commands(id, gate);
    }

    private async Task FinishCommandsAsync(Commands commands, string shimRelease)
    {
        var shim = await new Command("realpath", Path.Combine(shimRelease, "dcrond")).OutputAsync();
        await File.WriteAllTextAsync(commands.Gate, "");
        var ended = await Until.SeenAsync(
            $"{commands.Id} to be recorded",
            () => cluster.Schedulers[0].Api.GetAsync($"/api/executions/{commands.Id}"),
            run =>
                run["outcome"] is not null
                && Attempts(run)
                    .All(attempt => $"{attempt["outcome"]}" != "Succeeded" || $"{attempt["output"]}".Length > 0)
        );

        var nodes = cluster.Nodes.Select(node => node.Name).Order(StringComparer.Ordinal).ToList();
        Assert.Equal(
            nodes.Select(node => $"{node} Succeeded begun\n{shim}"),
            Attempts(ended)
                .Select(attempt => $"{attempt["node"]} {attempt["outcome"]} {attempt["output"]}")
                .Order(StringComparer.Ordinal)
        );
        Assert.Equal(nodes, (await File.ReadAllLinesAsync($"{commands.Gate}.started")).Order(StringComparer.Ordinal));

        static IEnumerable<JsonNode> Attempts(JsonNode run) => run["attempts"]!.AsArray().OfType<JsonNode>();
    }

    // If a release named a line differently, the line would still run, but its history would be split between two jobs.
    private async Task AssertLinesKeptTheirJobsAsync(long from, long through)
    {
        var api = cluster.Schedulers[0].Api;
        var lines = (await api.GetAsync("/api/jobs"))["items"]!
            .AsArray()
            .Where(job => job!["crontab"] is not null)
            .Select(job => $"{job!["name"]}")
            .ToList();
        Assert.Equal(cluster.Nodes.Length + 1, lines.Count);
        foreach (var job in lines)
        {
            await Until.SeenAsync(
                $"the due times that the history of {job} lacks",
                async () =>
                    string.Join(' ', Ticks.Seconds(from, through).Except(misfires).Except(await SucceededAsync(job))),
                lacking => lacking.Length == 0
            );
        }

        async Task<IEnumerable<long>> SucceededAsync(string job) =>
            (await api.GetAsync($"/api/executions?job={job}&outcome=Succeeded&limit=1000"))["items"]!
                .AsArray()
                .Select(run => ((DateTimeOffset)run!["due"]!).ToUnixTimeSeconds());
    }

    private sealed record Commands(string Id, string Gate);
}

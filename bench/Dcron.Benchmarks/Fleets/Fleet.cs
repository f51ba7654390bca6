using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;

namespace Dcron.Benchmarks;

/// <summary>Operates a group of nodes. Each minute, every node runs one of its 20 crontab lines and a job for all
/// nodes, five <c>once</c> lines run, and 1 % of the nodes are replaced. The scheduler is killed after a third of the
/// time.</summary>
internal sealed class Fleet(int nodeCount, Timing timing) : Scenario
{
    public const string AllNodesJob = "everywhere";
    public const string OnceLinePrefix = "report";
    public const int OnceLineCount = 5;

    private const int PerNodeLineCount = 20;
    private const string WrittenBytesMetric = "akka_persistence_etcd_commit_size_bytes_total";

    public override string Title => $"fleet: {nodeCount:#,0} simulated executors with TLS and crontabs, {Minutes} min";

    private int Minutes => Math.Max(2, timing.MeasurementSeconds / 60);

    private int MinutesBeforeFailover => Math.Max(1, Minutes / 3);

    private int ReplacementsPerMinute => Math.Max(1, nodeCount / 100);

    public static string CreateJobJson(string schedule, string command, int attempts = 1) =>
        JsonSerializer.Serialize(
            new
            {
                schedule,
                target = new { nodes = "all" },
                work = new { kind = "shell", command },
                retry = new { attempts, delay = "1s" },
            }
        );

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var schedulers = new Schedulers(node);
        foreach (var scheduler in schedulers.AllNodes)
            scheduler.HasOwnCpuShare = true;
        await schedulers.StartAsync(Store.Etcd, withTls: true);
        using var fleet = new SimulatedFleet(node, watchesCrontab: true);
        await SetUpAsync(node, schedulers, fleet, report);

        var window = new Window(timing.CreateNextWindow().StartUnixSeconds, Minutes * 60);
        await window.WaitForStartAsync();
        var operating = OperateAsync(fleet, schedulers, window, report);
        await SampleAsync(schedulers, window, operating, report);
        await operating;
        await new FleetAccounting(node, window, fleet.Lifetimes).ReportAsync(fleet.ReadStartsAsync, report);
        report.AddFigure("executors that are up", await schedulers.CountExecutorsUpAsync(), exactly: nodeCount);
    }

    private static string CreateCrontab() =>
        string.Concat(
            Enumerable
                .Range(0, PerNodeLineCount)
                .Select(i => $"{i}-59/{PerNodeLineCount} * * * * /usr/bin/task{i}\n")
                .Concat(
                    Enumerable
                        .Range(0, OnceLineCount)
                        .Select(i => $"# dcron: once name={OnceLinePrefix}{i}\n* * * * * /usr/bin/report{i}\n")
                )
        );

    private async Task SetUpAsync(NodeUnderTest node, Schedulers schedulers, SimulatedFleet fleet, Report report)
    {
        var empty = await Metrics.ScrapeAsync(schedulers.FirstNode);
        var since = Stopwatch.StartNew();
        await fleet.StartAsync(nodeCount, spare: Minutes * ReplacementsPerMinute);
        await schedulers.WaitForExecutorsUpAsync(nodeCount);
        await node.UntilAsync("every node has reported its certificate", Schedulers.WaitTimeout, async () =>
        {
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
            var list = await node.Http.GetFromJsonAsync<JsonElement>("api/certificates");
            return list.GetProperty("items")
                .EnumerateArray()
                .All(one => one.GetProperty("serial").GetString() is not null);
        });
        report.AddFigure("enrol and start: time", since.Elapsed.TotalSeconds, "s");
        var started = await Metrics.ScrapeAsync(schedulers.FirstNode);
        report.AddFigure(
            "enrol and start: journal",
            started.GetIncreaseSince(empty, WrittenBytesMetric) / 1e6,
            "MB",
            below: nodeCount / 100.0
        );

        await fleet.DeployCrontabAsync(CreateCrontab());
        await node.UntilAsync("every line has its job", Schedulers.WaitTimeout, async () =>
        {
            var page = await node.Http.GetFromJsonAsync<JsonElement>("api/jobs?limit=1");
            return page.GetProperty("total").GetInt32() == (nodeCount * PerNodeLineCount) + OnceLineCount;
        });
        var deployed = await Metrics.ScrapeAsync(schedulers.FirstNode);
        report.AddFigure(
            "deploy the crontab: journal",
            deployed.GetIncreaseSince(started, WrittenBytesMetric) / 1e6,
            "MB"
        );
        await Jobs.PutAsync(node, 1, _ => (AllNodesJob, CreateJobJson("* * * * *", SimulatedShell.FailsOnOnePercent)));
    }

    // Replacements pause during the failover, and catch up afterwards.
    private async Task OperateAsync(SimulatedFleet fleet, Schedulers schedulers, Window window, Report report)
    {
        var wanted = Minutes * ReplacementsPerMinute;
        var replaced = 0;
        while (replaced < wanted && GetElapsedSeconds() < window.DurationSeconds)
        {
            await (window with { DurationSeconds = 2 + (replaced * 60 / ReplacementsPerMinute) }).WaitForEndAsync();
            if (GetElapsedSeconds() > MinutesBeforeFailover * 60 && schedulers.FirstNode.ProcessId is not null)
            {
                var since = Stopwatch.StartNew();
                await fleet.FailOverAsync(schedulers.FirstNode);
                report.AddFigure("nodes replaced before the failover", replaced);
                report.AddFigure(
                    "from kill -9 until the next scheduler has reached all",
                    since.Elapsed.TotalSeconds,
                    "s"
                );
            }

            var due = (int)((GetElapsedSeconds() - 2) * ReplacementsPerMinute / 60) + 1;
            var count = Math.Clamp(due - replaced, 1, wanted - replaced);
            await fleet.ReplaceOldestAsync(count);
            replaced += count;
        }

        report.AddFigure("nodes replaced", replaced, atLeast: Math.Floor(0.95 * wanted));

        long GetElapsedSeconds() => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() - window.StartUnixSeconds;
    }

    private async Task SampleAsync(Schedulers schedulers, Window window, Task operating, Report report)
    {
        List<double> memory = [];
        var beforeFailover = new CpuMeter(schedulers.FirstNode.RunningProcessId);
        for (var minute = 1; minute <= Minutes && !operating.IsFaulted; minute++)
        {
            var active = schedulers.AllNodes[minute <= MinutesBeforeFailover ? 0 : 1].RunningProcessId;
            var cpu = new CpuMeter(active);
            await (window with { DurationSeconds = minute * 60 }).WaitForEndAsync();
            memory.Add(ProcessStats.ReadResidentMiB(active));
            report.AddNote(
                $"minute {minute}: the active scheduler used {cpu.CpuSecondsUsed:0.0} CPU s and {memory[^1]:0} MiB"
            );
            if (minute == MinutesBeforeFailover)
                report.AddFigure(
                    "scheduler CPU per node and minute",
                    beforeFailover.CpuSecondsUsed * 1000 / nodeCount / minute,
                    "ms"
                );
        }

        var after = memory.Skip(MinutesBeforeFailover).ToList();
        if (after.Count >= 2)
            report.AddFigure(
                "peak RSS after the failover, second half to first",
                after[(after.Count / 2)..].Max() / after[..(after.Count / 2)].Max(),
                below: 1.15
            );
    }
}

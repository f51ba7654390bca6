using System.Net.Http.Json;
using System.Text.Json;

namespace Dcron.Benchmarks;

/// <summary>Three nodes with the scheduler and api roles on one store. The scenario's own node is the youngest, so
/// it survives the failover.</summary>
internal sealed class Schedulers(NodeUnderTest apiNode) : IAsyncDisposable
{
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan HistoryCatchUpTimeout = TimeSpan.FromSeconds(10);

    private readonly NodeUnderTest secondNode = apiNode.CreateSibling();
    private StoreUnderTest? store;

    /// <summary>The initial active scheduler.</summary>
    public NodeUnderTest FirstNode { get; } = apiNode.CreateSibling();

    public IReadOnlyList<NodeUnderTest> AllNodes => [FirstNode, secondNode, apiNode];

    public async Task StartAsync(Store kind = Store.PostgreSQL, bool withTls = false)
    {
        store = await StoreUnderTest.StartAsync(kind);
        foreach (var (node, name) in AllNodes.Zip(["first", "second", "third"]))
        {
            if (withTls && node == FirstNode)
                await node.InitAsync(GetSettings(name));
            else if (withTls)
                await node.JoinAsync(FirstNode, GetSettings(name), "scheduler,api");
            await node.StartAsync(GetSettings(name));
        }

        string[] GetSettings(string name) =>
            [
                .. store.Settings,
                "akka.cluster.roles=scheduler,api",
                "dcron.cluster.alone=off",
                $"dcron.node.name={name}",
            ];
    }

    /// <summary>No-op jobs, each due every second on one node of one pool.</summary>
    public Task CreateNoopJobsAsync(int jobs, int pools) =>
        Jobs.ApplyAsync(
            apiNode,
            Enumerable
                .Range(0, jobs)
                .Select(i =>
                    (
                        $"bench-{i:000000}",
                        $$"""{"target": {"tags": {"pool": "p{{i % pools}}"} }, {{Jobs.CreateNoopJobJson(Jobs.EverySecondSchedule)[1..]}}"""
                    )
                )
        );

    public Task WaitForExecutorsUpAsync(int executors) =>
        apiNode.UntilAsync($"{executors} executors are up", WaitTimeout, async () =>
            await CountExecutorsUpAsync() == executors
        );

    public async Task<int> CountExecutorsUpAsync() =>
        (await apiNode.Http.GetFromJsonAsync<JsonElement>("api/node-groups?by=pool&role=executor"))
            .GetProperty("items")
            .EnumerateArray()
            .Sum(group => group.GetProperty("up").GetInt32());

    /// <summary>Reports lateness and the scheduler nodes' CPU use.</summary>
    /// <param name="meanwhile">An action to start at the beginning of the window.</param>
    public async Task MeasureAsync(Report report, string stage, int jobs, Window window, Func<Task>? meanwhile = null)
    {
        await MeasureCpuAsync(report, stage, jobs, window, meanwhile);
        await ReportRunsAsync(report, stage, jobs, window);
    }

    public async Task MeasureCpuAsync(
        Report report,
        string stage,
        int jobs,
        Window window,
        Func<Task>? meanwhile = null
    )
    {
        await window.WaitForStartAsync();
        var meters = AllNodes.Select(node => new CpuMeter(node.RunningProcessId)).ToList();
        var concurrentAction = meanwhile?.Invoke() ?? Task.CompletedTask;
        await window.WaitForEndAsync();
        var perThousand = meters.ConvertAll(meter => meter.AverageCoresUsed * 1000 / jobs);
        await concurrentAction;
        report.AddFigure($"{stage}: CPU a thousand fires, the scheduler's node", perThousand[0], "s");
        report.AddFigure($"{stage}: the same, all three", perThousand.Sum(), "s");
    }

    public async Task ReportRunsAsync(Report report, string stage, int jobs, Window window)
    {
        var (runs, _) = await History.WaitForRunsAsync(apiNode, window, jobs, HistoryCatchUpTimeout);
        report.AddFigure(
            $"{stage}: due times that ran",
            100.0 * runs.SucceededCount / jobs / window.DurationSeconds,
            "%",
            exactly: 100
        );
        report.AddFigure($"{stage}: late, p50", runs.LatenessP50Millis, "ms");
        report.AddFigure($"{stage}: late, p99", runs.LatenessP99Millis, "ms");
    }

    public async ValueTask DisposeAsync()
    {
        await apiNode.KillAsync();
        await secondNode.DisposeAsync();
        await FirstNode.DisposeAsync();
        if (store is not null)
            await store.DisposeAsync();
    }
}

namespace Dcron.Benchmarks;

/// <summary>Measures what HTTP jobs cost a node, and how late their requests arrive.</summary>
internal sealed class HttpCalls(Workload workload, Store store, Timing timing) : Scenario
{
    public override string Title =>
        $"{workload.Name}: {workload} on {store}, measured for {timing.MeasurementSeconds} s";

    protected override Task RunAsync(NodeUnderTest node, Report report) =>
        CallCost.MeasureAsync(new DcronCaller(node, store), workload, timing, report);
}

/// <summary>Runs an HTTP workload on Quartz.NET, Graphile Worker and Dcron in turn, and compares their costs.</summary>
internal sealed class PeerCalls(Workload workload, IReadOnlyList<Store> stores, Timing timing) : Scenario
{
    public override string Title =>
        $"peers, {workload.Name}: {workload}, measured for {timing.MeasurementSeconds} s each";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        var quartz = await MeasurePeerAsync("Quartz in memory", () =>
            Task.FromResult(PeerProcess.CreateDotNet("quartz-calls", durable: false))
        );
        var graphile = await MeasurePeerAsync("Graphile Worker", PeerProcess.CreateGraphileAsync);
        if (stores.Contains(Store.PostgreSQL))
            await MeasurePeerAsync("Quartz on PostgreSQL", () =>
                Task.FromResult(PeerProcess.CreateDotNet("quartz-calls", durable: true))
            );
        foreach (var store in stores)
        {
            await using var own = node.CreateSibling();
            if (await CallCost.MeasureAsync(new DcronCaller(own, store), workload, timing, report) is not { } dcron)
                continue;
            if (quartz is not null)
            {
                report.AddFigure(
                    $"CPU, Dcron on {store} to Quartz in memory",
                    dcron.CpuMillisPerFire / quartz.CpuMillisPerFire,
                    "x",
                    below: 1.5
                );
                report.AddFigure(
                    $"p99, Dcron on {store} to Quartz in memory",
                    dcron.LatenessP99Millis / quartz.LatenessP99Millis,
                    "x",
                    below: 1
                );
            }

            if (graphile is not null)
                report.AddFigure(
                    $"CPU, Dcron on {store} to Graphile Worker",
                    dcron.CpuMillisPerFire / graphile.CpuMillisPerFire,
                    "x",
                    below: 0.5
                );
        }

        // A peer that crashes or is not installed fails the scenario, but the others are still measured.
        async Task<CallCost?> MeasurePeerAsync(string name, Func<Task<PeerProcess>> prepare)
        {
            try
            {
                return await CallCost.MeasureAsync(new PeerCaller(name, await prepare()), workload, timing, report);
            }
            catch (Exception e) when (e is BenchException or IOException)
            {
                report.AddNote($"{name} FAILED: {e.Message}");
                report.Failure ??= $"{name}: {e.Message}";
                return null;
            }
        }
    }
}

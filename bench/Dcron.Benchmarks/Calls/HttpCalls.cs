namespace Dcron.Benchmarks;

/// <summary>Measures what HTTP jobs cost a node, and how late their requests arrive.</summary>
internal sealed class HttpCalls(Workload workload, Store store, Timing timing) : Scenario
{
    public override string Title =>
        $"{workload.Name}: {workload} on {store}, measured for {timing.MeasurementSeconds} s";

    protected override Task RunAsync(NodeUnderTest node, Report report) =>
        CallCost.MeasureAsync(new DcronContender(node, store), workload, timing, report);
}

/// <summary>Runs an HTTP workload on Quartz.NET, Graphile Worker and Dcron in turn, and compares their costs.</summary>
internal sealed class PeerCalls(Workload workload, IReadOnlyList<Store> stores, Timing timing, bool onlyQuartz = false)
    : Scenario
{
    public override string Title =>
        $"peers, {workload.Name}: {workload}, measured for {timing.MeasurementSeconds} s each";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        var quartz = await MeasurePeerAsync(new("Quartz in memory", "quartz-calls", usesPostgres: false));
        var graphile = onlyQuartz
            ? null
            : await MeasurePeerAsync(new("Graphile Worker", PeerContender.Graphile, usesPostgres: true));
        if (stores.Contains(Store.PostgreSQL))
            await MeasurePeerAsync(new("Quartz on PostgreSQL", "quartz-calls", usesPostgres: true));
        foreach (var store in stores)
        {
            await using var own = node.CreateSibling();
            if (await CallCost.MeasureAsync(new DcronContender(own, store), workload, timing, report) is not { } dcron)
                continue;
            var hasTargets = workload.IsReference && store == Store.SQLite;
            if (quartz is not null)
            {
                report.AddFigure(
                    $"CPU, Dcron on {store} to Quartz in memory",
                    dcron.CpuMillisPerFire / quartz.CpuMillisPerFire,
                    "x",
                    below: hasTargets ? 2.5 : null
                );
                report.AddFigure(
                    $"p99, Dcron on {store} to Quartz in memory",
                    dcron.LatenessP99Millis / quartz.LatenessP99Millis,
                    "x",
                    below: store == Store.SQLite ? 1.2 : null
                );
            }

            if (graphile is not null)
                report.AddFigure(
                    $"CPU, Dcron on {store} to Graphile Worker",
                    dcron.CpuMillisPerFire / graphile.CpuMillisPerFire,
                    "x",
                    below: hasTargets ? 0.6 : null
                );
        }

        // A peer that crashes or is not installed fails the scenario, but the others are still measured.
        async Task<CallCost?> MeasurePeerAsync(PeerContender peer)
        {
            // A baseline is compared only with the current build.
            if (node.Build != DcronBuild.Current)
                return null;
            try
            {
                return await CallCost.MeasureAsync(peer, workload, timing, report);
            }
            catch (Exception e) when (e is BenchException or IOException)
            {
                report.AddNote($"{peer.Name} FAILED: {e.Message}");
                report.Failure ??= $"{peer.Name}: {e.Message}";
                return null;
            }
        }
    }
}

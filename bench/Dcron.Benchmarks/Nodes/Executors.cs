namespace Dcron.Benchmarks;

/// <summary>Runs the same jobs on a growing number of real executor processes. Finally, one more joins and is
/// killed.</summary>
internal sealed class Executors(int[] executorCounts, int jobCount, Timing timing) : Scenario
{
    /// <summary>Starting more executors at once would starve the scheduler nodes of CPU.</summary>
    private const int StartBatchSize = 6;

    private readonly List<NodeUnderTest> startedExecutors = [];

    public override string Title =>
        $"executors: {jobCount:#,0} fires a second over tags on {string.Join(", ", executorCounts)} processes";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var schedulers = new Schedulers(node);
        try
        {
            await schedulers.StartAsync();
            foreach (var count in executorCounts)
            {
                foreach (
                    var some in Enumerable
                        .Range(startedExecutors.Count, count - startedExecutors.Count)
                        .Chunk(StartBatchSize)
                )
                {
                    foreach (var number in some)
                        StartExecutor(node, $"p{number % executorCounts[0]}");
                    await schedulers.WaitForExecutorsUpAsync(startedExecutors.Count);
                }

                if (count == executorCounts[0])
                    await schedulers.CreateNoopJobsAsync(jobCount, pools: count);
                await schedulers.MeasureAsync(report, $"{count} executors", jobCount, timing.CreateNextWindow());
            }

            report.AddFigure(
                "an executor: RSS",
                startedExecutors.Average(executor => ProcessStats.ReadResidentMiB(executor.RunningProcessId)),
                "MiB"
            );
            report.AddFigure(
                "an executor: of that its own",
                startedExecutors.Average(executor => ProcessStats.ReadPrivateResidentMiB(executor.RunningProcessId)),
                "MiB"
            );
            // The extra executor joins a pool without jobs, so that only its effect on the others is measured.
            await schedulers.MeasureAsync(
                report,
                "one joins and dies",
                jobCount,
                (timing with { WarmUpTime = TimeSpan.Zero }).CreateNextWindow(),
                async () =>
                {
                    StartExecutor(node, "spare");
                    await schedulers.WaitForExecutorsUpAsync(startedExecutors.Count);
                    await startedExecutors[^1].KillAsync();
                }
            );
        }
        finally
        {
            foreach (var executor in startedExecutors)
                await executor.DisposeAsync();
            startedExecutors.Clear();
        }
    }

    private void StartExecutor(NodeUnderTest seed, string pool)
    {
        startedExecutors.Add(seed.CreateSibling());
        // Use an ephemeral port, because an outgoing connection may have taken the preselected one.
        startedExecutors[^1]
            .StartWithoutWaiting([
                "akka.cluster.roles=executor",
                $"dcron.node.name=worker-{startedExecutors.Count:000}",
                $"dcron.node.tags.pool={pool}",
                $"akka.cluster.seed-nodes={seed.Address}",
                "akka.remote.dot-netty.tcp.port=0",
            ]);
    }
}

namespace Dcron.Benchmarks;

/// <summary>
/// Runs the same jobs on a growing number of real executor processes. Finally, one more joins and is killed.
/// </summary>
internal sealed class Executors(int[] counts, int jobs, Timing timing) : Scenario
{
    /// <summary>Starting more executors at once would starve the scheduler nodes of CPU.</summary>
    private const int StartBatchSize = 6;

    private readonly List<NodeUnderTest> started = [];

    public override string Title =>
        $"executors: {jobs:#,0} fires a second over tags on {string.Join(", ", counts)} processes";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var schedulers = new Schedulers(node);
        try
        {
            await schedulers.StartAsync();
            foreach (var count in counts)
            {
                foreach (var some in Enumerable.Range(started.Count, count - started.Count).Chunk(StartBatchSize))
                {
                    foreach (var number in some)
                        Start(node, $"p{number % counts[0]}");
                    await schedulers.UntilUpAsync(started.Count);
                }

                if (count == counts[0])
                    await schedulers.ApplyAsync(jobs, pools: count);
                await schedulers.MeasureAsync(report, $"{count} executors", jobs, timing.NextWindow());
            }

            report.Add(
                "an executor: RSS",
                started.Average(executor => Measures.ResidentMiB(executor.RunningProcessId)),
                "MiB"
            );
            report.Add(
                "an executor: of that its own",
                started.Average(executor => Measures.PrivateMiB(executor.RunningProcessId)),
                "MiB"
            );
            // The extra executor joins a pool without jobs, so that only its effect on the others is measured.
            await schedulers.MeasureAsync(
                report,
                "one joins and dies",
                jobs,
                (timing with { Settle = TimeSpan.Zero }).NextWindow(),
                async () =>
                {
                    Start(node, "spare");
                    await schedulers.UntilUpAsync(started.Count);
                    await started[^1].KillAsync();
                }
            );
        }
        finally
        {
            foreach (var executor in started)
                await executor.DisposeAsync();
            started.Clear();
        }
    }

    private void Start(NodeUnderTest seed, string pool)
    {
        started.Add(seed.CreateSibling());
        // Use an ephemeral port, because an outgoing connection may have taken the preselected one.
        started[^1]
            .StartWithoutWaiting([
                "akka.cluster.roles=executor",
                $"dcron.node.name=worker-{started.Count:000}",
                $"dcron.node.tags.pool={pool}",
                $"akka.cluster.seed-nodes={seed.Address}",
                "akka.remote.dot-netty.tcp.port=0",
            ]);
    }
}

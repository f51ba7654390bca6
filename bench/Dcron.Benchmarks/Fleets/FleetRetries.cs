using System.Net.Http.Json;
using System.Text.Json;

namespace Dcron.Benchmarks;

/// <summary>Compares the active scheduler's CPU for a run that succeeds on every node, and for one that every node
/// retries once. The CPU that the idle cluster uses in the same time is subtracted.</summary>
internal sealed class FleetRetries(int nodeCount, Timing timing) : Scenario
{
    private const int Rounds = 3;

    public override string Title =>
        $"fleet-retries: one run on {nodeCount:#,0} simulated executors, with and without a retry";

    /// <summary>Waits until the job has no unfinished execution.</summary>
    public static async Task WaitUntilIdleAsync(NodeUnderTest node, string job) =>
        await node.UntilAsync($"{job} has finished", Schedulers.WaitTimeout, async () =>
        {
            var view = await node.Http.GetFromJsonAsync<JsonElement>($"api/jobs/{job}");
            if (view.GetProperty("open").GetArrayLength() == 0)
                return true;

            // The view of a running job is large, so frequent polls would add to the measured CPU.
            await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System);
            return false;
        });

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var schedulers = new Schedulers(node);
        await schedulers.StartAsync(Store.Etcd, withTls: true);
        using var fleet = new SimulatedFleet(node, watchesCrontab: false);
        await fleet.StartAsync(nodeCount);
        await schedulers.WaitForExecutorsUpAsync(nodeCount);
        string[] jobs = ["succeed", SimulatedShell.FailsFirstAttempt];
        await Jobs.PutAsync(node, 2, i => (jobs[i], Fleet.CreateJobJson("@manually", jobs[i], attempts: 2)));
        await timing.WaitForWarmUpAsync();

        var scheduler = schedulers.FirstNode.RunningProcessId;
        List<(double Plain, double Retried)> rounds = [];
        while (rounds.Count < Rounds)
        {
            var idle = new CpuMeter(scheduler);
            await timing.WaitForMeasurementAsync();
            var idleCores = idle.AverageCoresUsed;
            rounds.Add((await MeasureRunAsync(jobs[0], idleCores), await MeasureRunAsync(jobs[1], idleCores)));
        }

        var plain = ProcessStats.Percentile([.. rounds.Select(round => round.Plain).Order()], 0.5);
        var retried = ProcessStats.Percentile([.. rounds.Select(round => round.Retried).Order()], 0.5);
        report.AddFigure("attempts", (await fleet.ReadStartsAsync()).Count, exactly: 3 * Rounds * nodeCount);
        report.AddFigure("all succeed: scheduler CPU, median", plain, "s");
        report.AddFigure("all retry once: scheduler CPU, median", retried, "s");
        report.AddFigure("retrying to succeeding", retried / plain, below: 2.5);

        async Task<double> MeasureRunAsync(string job, double idleCores)
        {
            var since = TimeProvider.System.GetTimestamp();
            var cpu = new CpuMeter(scheduler);
            (await node.Http.PostAsync($"api/jobs/{job}/run", null)).EnsureSuccessStatusCode();
            await timing.WaitForMeasurementAsync();
            await WaitUntilIdleAsync(node, job);
            return cpu.CpuSecondsUsed - (idleCores * TimeProvider.System.GetElapsedTime(since).TotalSeconds);
        }
    }
}

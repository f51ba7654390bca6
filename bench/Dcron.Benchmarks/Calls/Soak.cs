using System.Globalization;

namespace Dcron.Benchmarks;

/// <summary>
/// Runs all workloads on one node for long enough to reveal a leak. Retention is low, so the history is full after four
/// minutes.
/// </summary>
internal sealed class Soak(bool isShort, Timing timing) : Scenario
{
    private const string ShellJob =
        $$"""{"schedule": "{{Jobs.EachSecond}}", "history": {"keep": 100}, "work": {"kind": "shell", "command": "seq 1000"} }""";

    /// <summary>Between the middle and the last third of the run, each gauge may grow by a fraction plus a noise
    /// allowance.</summary>
    private static readonly Gauge[] Gauges =
    [
        new("memory", "MiB", sample => sample.Memory, Growth: 0.05, Noise: 5),
        new("descriptors", "", sample => sample.Descriptors, Growth: 0.05, Noise: 10),
        new("data directory", "MiB", sample => sample.Disk, Growth: 0.05, Noise: 1),
        new("lateness p99", "ms", sample => sample.P99, Growth: 0.25, Noise: 20),
    ];

    public override string Title =>
        $"soak: {string.Join("; ", Workloads)}; {ShellJobs} shell jobs with 4 KB of output, every second; for {timing.Seconds} s";

    /// <summary>Each interval has one burst and one round of history trimming, so samples are comparable.</summary>
    private int Interval => isShort ? 1 : 60;

    private int ShellJobs => isShort ? 2 : 20;

    private Workload[] Workloads =>
        [
            new("spread", isShort ? 10 : 30_000, Interval, IsBurst: false) { Keep = 2 },
            new("burst", isShort ? 10 : 5000, Interval, IsBurst: true) { FirstJobNumber = 100_000, Keep = 2 },
            new("aged", isShort ? 5 : 200, Period: 1, IsBurst: false) { FirstJobNumber = 200_000, Keep = 150 },
        ];

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        if (timing.Seconds < 3 * Interval)
            throw new BenchException($"a soak needs three intervals; use --seconds {3 * Interval} or more");

        var workloads = Workloads;
        await using var receiver = new Receiver();
        await receiver.StartAsync();
        await DcronCaller.SetUpAsync(node, storeSettings: [], receiver.Url);
        var shells = Enumerable.Range(0, ShellJobs).Select(job => ($"shell-{job}", ShellJob));
        await Jobs.ApplyAsync(
            node,
            workloads.SelectMany(work => DcronCaller.CreateJobDocuments(work, receiver.Url)).Concat(shells)
        );

        var window = timing.NextWindow();
        await window.WaitForStartAsync();
        var before = await Metrics.ReadAsync(node);
        var samples = await SampleAsync(node, receiver, workloads, window, report);
        var third = samples.Count / 3;
        foreach (var gauge in Gauges)
        {
            var middle = gauge.GetMedian(samples[^(2 * third)..^third]);
            var last = gauge.GetMedian(samples[^third..]);
            report.Add($"{gauge.Name}: median of the middle third", middle, gauge.Unit);
            report.Add(
                $"{gauge.Name} levels off: median of the last third",
                last,
                gauge.Unit,
                below: (middle * (1 + gauge.Growth)) + gauge.Noise
            );
        }

        await window.WaitForEndAsync();
        long missing = 0;
        foreach (var work in workloads)
        {
            var arrivals = await receiver.WaitForArrivalsAsync(work, window);
            report.Add($"{work.Name}: calls missing", arrivals.Missing);
            report.Add($"{work.Name}: calls repeated", arrivals.Repeats, exactly: 0);
            missing += arrivals.Missing;
        }

        // A burst can delay a job that is due every second into its next due time, which the job's overlap policy then
        // skips.
        var skipped = (await Metrics.ReadAsync(node)).GrowthSince(before, "dcron_executions_ended_total", "Skipped");
        report.Add("executions recorded as skipped", skipped);
        report.Add("calls missing without such a record", Math.Max(0, missing - skipped), exactly: 0);

        report.Add(
            "shell: runs of one job left in the history",
            (await History.GetStartTimesAsync(node, "shell-0")).Count(start => start.Length > 0),
            atLeast: 1
        );
    }

    private async Task<List<Sample>> SampleAsync(
        NodeUnderTest node,
        Receiver receiver,
        Workload[] workloads,
        Window window,
        Report report
    )
    {
        List<Sample> samples = [];
        report.AddNote("  second  memory MiB  descriptors  data MiB    calls  lateness p50 ms   p99 ms");
        for (var second = Interval; second <= window.Seconds; second += Interval)
        {
            await (window with { Seconds = second }).WaitForEndAsync();
            var memory = Measures.ResidentMiB(node.RunningProcessId);
            var descriptors = Measures.CountOpenFiles(node.RunningProcessId);
            var disk = node.DataMiB;
            var late = receiver
                .ReadNewArrivals()
                .Where(call => call.Millis >= window.From * 1000)
                .Select(call => (double)Array.Find(workloads, work => work.ContainsJob(call.Job))!.GetLateness(call));
            var calls = new Arrivals([.. late.Order()], Repeats: 0, Missing: 0);
            var p50 = calls.Percentile(0.5);
            var p99 = calls.Percentile(0.99);
            samples.Add(new Sample(memory, descriptors, disk, p99));
            report.AddNote(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{second, 8}{memory, 12:0}{descriptors, 13}{disk, 10:0.0}{calls.Lateness.Count, 9}{p50, 17:0}{p99, 9:0}"
                )
            );
        }

        return samples;
    }

    private sealed record Sample(double Memory, int Descriptors, double Disk, double P99);

    private sealed record Gauge(string Name, string Unit, Func<Sample, double> Read, double Growth, double Noise)
    {
        public double GetMedian(IEnumerable<Sample> samples) =>
            Measures.Percentile([.. samples.Select(Read).Order()], 0.5);
    }
}

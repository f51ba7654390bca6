using System.Globalization;

namespace Dcron.Benchmarks;

/// <summary>Runs all workloads on one node for long enough to reveal a leak. Retention is low, so the history is full
/// after four minutes.</summary>
internal sealed class Soak(bool isShort, Timing timing) : Scenario
{
    private const string ShellJobJson =
        $$"""{"schedule": "{{Jobs.EverySecondSchedule}}", "history": {"keep": 100}, "work": {"kind": "shell", "command": "seq 1000"} }""";

    /// <summary>From the middle third to the last third of the run, each gauge may grow by at most its growth fraction
    /// plus its noise allowance.</summary>
    private static readonly Gauge[] Gauges =
    [
        new("memory", "MiB", sample => sample.ResidentMiB, MaxGrowthFraction: 0.05, NoiseAllowance: 5),
        new("descriptors", "", sample => sample.OpenFileCount, MaxGrowthFraction: 0.05, NoiseAllowance: 10),
        new("data directory", "MiB", sample => sample.DataDirectoryMiB, MaxGrowthFraction: 0.05, NoiseAllowance: 1),
        new("lateness p99", "ms", sample => sample.LatenessP99Millis, MaxGrowthFraction: 0.25, NoiseAllowance: 20),
    ];

    public override string Title =>
        $"soak: {string.Join("; ", Workloads)}; {ShellJobCount} shell jobs with 4 KB of output, every second; for {timing.MeasurementSeconds} s";

    /// <summary>Each interval has one burst and one round of history trimming, so samples are comparable.</summary>
    private int SampleIntervalSeconds => isShort ? 1 : 60;

    private int ShellJobCount => isShort ? 2 : 20;

    private Workload[] Workloads =>
        [
            new("spread", isShort ? 10 : 30_000, SampleIntervalSeconds, IsBurst: false) { CustomHistoryKeep = 2 },
            new("burst", isShort ? 10 : 5000, SampleIntervalSeconds, IsBurst: true)
            {
                FirstJobNumber = 100_000,
                CustomHistoryKeep = 2,
            },
            new("aged", isShort ? 5 : 200, PeriodSeconds: 1, IsBurst: false)
            {
                FirstJobNumber = 200_000,
                CustomHistoryKeep = 150,
            },
        ];

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        if (timing.MeasurementSeconds < 3 * SampleIntervalSeconds)
            throw new BenchException(
                $"a soak needs three intervals; use --seconds {3 * SampleIntervalSeconds} or more"
            );

        var workloads = Workloads;
        await using var receiver = new Receiver();
        await receiver.StartAsync();
        await DcronContender.StartSecuredNodeAsync(node, storeSettings: [], receiver.Url);
        var shells = Enumerable.Range(0, ShellJobCount).Select(job => ($"shell-{job}", ShellJobJson));
        await Jobs.ApplyAsync(node, workloads.SelectMany(work => work.CreateJobDocuments(receiver.Url)).Concat(shells));

        var window = timing.CreateNextWindow();
        await window.WaitForStartAsync();
        var before = await Metrics.ScrapeAsync(node);
        var samples = await CollectSamplesAsync(node, receiver, workloads, window, report);
        var third = samples.Count / 3;
        foreach (var gauge in Gauges)
        {
            var middle = gauge.GetMedian(samples[^(2 * third)..^third]);
            var last = gauge.GetMedian(samples[^third..]);
            report.AddFigure($"{gauge.Name}: median of the middle third", middle, gauge.Unit);
            report.AddFigure(
                $"{gauge.Name} levels off: median of the last third",
                last,
                gauge.Unit,
                below: (middle * (1 + gauge.MaxGrowthFraction)) + gauge.NoiseAllowance
            );
        }

        await window.WaitForEndAsync();
        long missing = 0;
        foreach (var work in workloads)
        {
            var arrivals = await receiver.WaitForArrivalsAsync(work, window);
            report.AddFigure($"{work.Name}: calls missing", arrivals.MissingCount);
            report.AddFigure($"{work.Name}: calls repeated", arrivals.DuplicateCount, exactly: 0);
            missing += arrivals.MissingCount;
        }

        // A burst can delay a job that is due every second into its next due time, which the job's overlap policy then
        // skips.
        var skipped = (await Metrics.ScrapeAsync(node)).GetIncreaseSince(
            before,
            "dcron_executions_ended_total",
            "Skipped"
        );
        report.AddFigure("executions recorded as skipped", skipped);
        report.AddFigure("calls missing without such a record", Math.Max(0, missing - skipped), exactly: 0);

        report.AddFigure(
            "shell: runs of one job left in the history",
            (await History.GetStartTimesAsync(node, "shell-0")).Count(start => start.Length > 0),
            atLeast: 1
        );
    }

    private async Task<List<Sample>> CollectSamplesAsync(
        NodeUnderTest node,
        Receiver receiver,
        Workload[] workloads,
        Window window,
        Report report
    )
    {
        List<Sample> samples = [];
        report.AddNote("  second  memory MiB  descriptors  data MiB    calls  lateness p50 ms   p99 ms");
        for (var second = SampleIntervalSeconds; second <= window.DurationSeconds; second += SampleIntervalSeconds)
        {
            await (window with { DurationSeconds = second }).WaitForEndAsync();
            var memory = ProcessStats.ReadResidentMiB(node.RunningProcessId);
            var descriptors = ProcessStats.CountOpenFiles(node.RunningProcessId);
            var disk = node.DataMiB;
            var late = receiver
                .ReadNewArrivals()
                .Where(call => call.ArrivalUnixMillis >= window.StartUnixSeconds * 1000)
                .Select(call =>
                    (double)Array.Find(workloads, work => work.ContainsJob(call.JobNumber))!.GetLateness(call)
                );
            var calls = new Arrivals([.. late.Order()], DuplicateCount: 0, MissingCount: 0);
            var p50 = calls.GetLatenessPercentile(0.5);
            var p99 = calls.GetLatenessPercentile(0.99);
            samples.Add(new Sample(memory, descriptors, disk, p99));
            report.AddNote(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{second, 8}{memory, 12:0}{descriptors, 13}{disk, 10:0.0}{calls.SortedLatenessMillis.Count, 9}{p50, 17:0}{p99, 9:0}"
                )
            );
        }

        return samples;
    }

    private sealed record Sample(
        double ResidentMiB,
        int OpenFileCount,
        double DataDirectoryMiB,
        double LatenessP99Millis
    );

    private sealed record Gauge(
        string Name,
        string Unit,
        Func<Sample, double> SelectValue,
        double MaxGrowthFraction,
        double NoiseAllowance
    )
    {
        public double GetMedian(IEnumerable<Sample> samples) =>
            ProcessStats.Percentile([.. samples.Select(SelectValue).Order()], 0.5);
    }
}

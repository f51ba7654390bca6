namespace Dcron.Benchmarks;

/// <summary>One scheduler's CPU cost and p99 lateness for a workload.</summary>
internal sealed record CallCost(double CpuMillisPerFire, double LatenessP99Millis)
{
    /// <summary>Returns null, and adds a note to the report, if the scheduler could not load the jobs or keep
    /// up.</summary>
    public static async Task<CallCost?> MeasureAsync(IContender contender, Workload work, Timing timing, Report report)
    {
        await using var receiver = new Receiver();
        await using var owned = contender;
        await receiver.StartAsync();
        await contender.StartAsync(receiver.Url);
        var name = contender.Name;
        if (!await contender.AddHttpJobsAsync(work, receiver.Url))
        {
            report.AddNote(
                $"{name} DID NOT KEEP UP: it had not loaded {work.JobCount:#,0} jobs after {PeerContender.GetLoadTimeout(work).TotalSeconds} s"
            );
            return null;
        }

        var window = timing.CreateNextWindow();
        var fires = work.CountDueTimesIn(window);
        if (fires == 0)
            throw new BenchException(
                $"nothing is due in a window of {timing.MeasurementSeconds} s; use --seconds {work.PeriodSeconds}"
            );

        var usage = await WindowUsage.MeasureAsync(contender, window);
        var arrivals = await receiver.WaitForArrivalsAsync(work, window);
        var keptUp = double.IsFinite(arrivals.GetLatenessPercentile(0.99));
        if (!keptUp)
            report.AddNote(
                $"{name} DID NOT KEEP UP: {arrivals.SortedLatenessMillis.Count:#,0} of {fires:#,0} calls arrived before they were due again"
            );

        // If the scheduler did not keep up, divide by the calls that arrived. Counting calls that were never made would
        // lower the cost per call.
        var calls = keptUp ? fires : Math.Max(1, receiver.CountArrivalsIn(window));
        var cpuMillis = usage.Total.CpuSeconds * 1000 / calls;
        var hasTargets = contender is DcronContender { StoreKind: Store.SQLite };
        report.AddFigure($"{name}: calls missing", arrivals.MissingCount, exactly: 0);
        report.AddFigure($"{name}: calls repeated", arrivals.DuplicateCount, exactly: 0);
        report.AddFigure($"{name}: lateness p50", arrivals.GetLatenessPercentile(0.5), "ms");
        report.AddFigure($"{name}: lateness p99", arrivals.GetLatenessPercentile(0.99), "ms");
        report.AddFigure(
            $"{name}: CPU per fire, store included",
            cpuMillis,
            "ms",
            baselineRatioBelow: hasTargets && work.IsReference ? 0.85 : null
        );
        report.AddFigure(
            $"{name}: written per fire",
            usage.Total.BytesWritten / calls,
            "B",
            below: hasTargets && work.IsReference ? 3000 : null
        );
        report.AddFigure(
            $"{name}: RSS",
            usage.ResidentMiB,
            "MiB",
            baselineRatioBelow: hasTargets && work.IsReference ? 0.8 : null
        );
        if (usage.GarbageCollection is { } garbage)
        {
            report.AddFigure($"{name}: allocated per fire", garbage.AllocatedBytes / calls, "B");
            report.AddFigure($"{name}: garbage collection pauses", garbage.PausePercent, "%");
        }

        if (contender is DcronContender dcron)
            await dcron.MeasureQueriesAsync(report);
        return keptUp ? new CallCost(cpuMillis, arrivals.GetLatenessPercentile(0.99)) : null;
    }
}

namespace Dcron.Benchmarks;

/// <summary>A scheduler under test that sends the HTTP requests of a <see cref="Workload"/>.</summary>
internal interface ICaller : IAsyncDisposable
{
    string Name { get; }

    int ProcessId { get; }

    /// <summary>Resource usage so far, including the store's server.</summary>
    ProcessResourceUsage CumulativeUsage { get; }

    /// <summary>Starts the scheduler and loads all jobs. Returns false if that exceeds
    /// <see cref="PeerCaller.GetLoadTimeout"/>.</summary>
    Task<bool> StartAsync(Workload work, string receiverUrl);

    /// <summary>Waits for the window to end, and reports the figures specific to this scheduler.</summary>
    Task MeasureWindowAsync(Window window, long fires, Report report);

    /// <summary>Reports API response times under load. Runs after the window, because the requests would distort
    /// it.</summary>
    Task MeasureQueriesAsync(Report report);
}

/// <summary>One scheduler's CPU cost and p99 lateness for a workload.</summary>
internal sealed record CallCost(double CpuMillisPerFire, double LatenessP99Millis)
{
    /// <summary>Returns null, and adds a note to the report, if the scheduler could not load the jobs or keep
    /// up.</summary>
    public static async Task<CallCost?> MeasureAsync(ICaller caller, Workload work, Timing timing, Report report)
    {
        await using var receiver = new Receiver();
        await using var owned = caller;
        await receiver.StartAsync();
        if (!await caller.StartAsync(work, receiver.Url))
        {
            report.AddNote(
                $"{caller.Name} DID NOT KEEP UP: it had not loaded {work.JobCount:#,0} jobs after {PeerCaller.GetLoadTimeout(work).TotalSeconds} s"
            );
            return null;
        }

        var window = timing.CreateNextWindow();
        var fires = work.CountDueTimesIn(window);
        if (fires == 0)
            throw new BenchException(
                $"nothing is due in a window of {timing.MeasurementSeconds} s; use --seconds {work.PeriodSeconds}"
            );

        await window.WaitForStartAsync();
        var before = caller.CumulativeUsage;
        await caller.MeasureWindowAsync(window, fires, report);
        var after = caller.CumulativeUsage;
        var resident = ProcessStats.ReadResidentMiB(caller.ProcessId);

        var arrivals = await receiver.WaitForArrivalsAsync(work, window);
        var keptUp = double.IsFinite(arrivals.GetLatenessPercentile(0.99));
        if (!keptUp)
            report.AddNote(
                $"{caller.Name} DID NOT KEEP UP: {arrivals.SortedLatenessMillis.Count:#,0} of {fires:#,0} calls arrived before they were due again"
            );

        // If the scheduler did not keep up, divide by the calls that arrived. Counting calls that were never made would
        // lower the cost per call.
        var spent = after.GetUsagePerFireSince(before, keptUp ? fires : Math.Max(1, receiver.CountArrivalsIn(window)));
        report.AddFigure($"{caller.Name}: calls missing", arrivals.MissingCount, exactly: 0);
        report.AddFigure($"{caller.Name}: calls repeated", arrivals.DuplicateCount, exactly: 0);
        report.AddFigure($"{caller.Name}: lateness p50", arrivals.GetLatenessPercentile(0.5), "ms");
        report.AddFigure($"{caller.Name}: lateness p99", arrivals.GetLatenessPercentile(0.99), "ms");
        report.AddFigure($"{caller.Name}: CPU per fire, store included", spent.CpuSeconds * 1000, "ms");
        report.AddFigure($"{caller.Name}: written per fire", spent.BytesWritten, "B");
        report.AddFigure($"{caller.Name}: RSS", resident, "MiB");
        await caller.MeasureQueriesAsync(report);
        return keptUp ? new CallCost(spent.CpuSeconds * 1000, arrivals.GetLatenessPercentile(0.99)) : null;
    }
}

namespace Dcron.Benchmarks;

/// <summary>A scheduler under test that sends the HTTP requests of a <see cref="Workload"/>.</summary>
internal interface ICaller : IAsyncDisposable
{
    string Name { get; }

    int ProcessId { get; }

    /// <summary>Resource usage so far, including the store's server.</summary>
    Spent Spent { get; }

    /// <summary>Starts the scheduler and loads all jobs. Returns false if that exceeds <see cref="PeerCaller.LoadWithin"/>.</summary>
    Task<bool> StartAsync(Workload work, string receiverUrl);

    /// <summary>Waits for the window to end, and reports the figures specific to this scheduler.</summary>
    Task ObserveAsync(Window window, long fires, Report report);

    /// <summary>Reports API response times under load. Runs after the window, because the requests would distort it.</summary>
    Task QueryAsync(Report report);
}

/// <summary>One scheduler's CPU cost and p99 lateness for a workload.</summary>
/// <param name="Cpu">In milliseconds per fire.</param>
internal sealed record CallCost(double Cpu, double P99)
{
    /// <summary>Returns null, and adds a note to the report, if the scheduler could not load the jobs or keep up.</summary>
    public static async Task<CallCost?> MeasureAsync(ICaller caller, Workload work, Timing timing, Report report)
    {
        await using var receiver = new Receiver();
        await using var ending = caller;
        await receiver.StartAsync();
        if (!await caller.StartAsync(work, receiver.Url))
        {
            report.Note($"{caller.Name} DID NOT KEEP UP: it had not loaded {work.Jobs:#,0} jobs after {PeerCaller.LoadWithin(work).TotalSeconds} s");
            return null;
        }

        var window = timing.NextWindow();
        var fires = work.CountIn(window);
        if (fires == 0) throw new BenchException($"nothing is due in a window of {timing.Seconds} s; use --seconds {work.Period}");

        await window.BeginsAsync();
        var before = caller.Spent;
        await caller.ObserveAsync(window, fires, report);
        var (after, resident) = (caller.Spent, Measures.ResidentMiB(caller.ProcessId));

        var arrivals = await receiver.ReadAsync(work, window);
        var keptUp = double.IsFinite(arrivals.Percentile(0.99));
        if (!keptUp) report.Note($"{caller.Name} DID NOT KEEP UP: {arrivals.Lateness.Count:#,0} of {fires:#,0} calls arrived before they were due again");

        // Calls that were never made must not lower the cost of a call.
        var spent = after.Since(before, keptUp ? fires : Math.Max(1, receiver.CountIn(window)));
        report.Add($"{caller.Name}: calls missing", arrivals.Missing, exactly: 0);
        report.Add($"{caller.Name}: calls repeated", arrivals.Repeats, exactly: 0);
        report.Add($"{caller.Name}: lateness p50", arrivals.Percentile(0.5), "ms");
        report.Add($"{caller.Name}: lateness p99", arrivals.Percentile(0.99), "ms");
        report.Add($"{caller.Name}: CPU per fire, store included", spent.CpuSeconds * 1000, "ms");
        report.Add($"{caller.Name}: written per fire", spent.Written, "B");
        report.Add($"{caller.Name}: RSS", resident, "MiB");
        await caller.QueryAsync(report);
        return keptUp ? new CallCost(spent.CpuSeconds * 1000, arrivals.Percentile(0.99)) : null;
    }
}

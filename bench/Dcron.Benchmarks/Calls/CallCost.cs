namespace Dcron.Benchmarks;

/// <summary>A scheduler that makes the calls of a <see cref="Workload"/>.</summary>
internal interface ICaller : IAsyncDisposable
{
    string Name { get; }

    int ProcessId { get; }

    /// <summary>So far, the server of its store included.</summary>
    Spent Spent { get; }

    /// <summary>Returns when it has all jobs. False: it took longer than <see cref="PeerCaller.LoadWithin"/>.</summary>
    Task<bool> StartAsync(Workload work, string receiverUrl);

    /// <summary>Awaits the window, and adds the figures that only this scheduler has.</summary>
    Task ObserveAsync(Window window, long fires, Report report);

    /// <summary>Adds the figures that take requests, which would have disturbed the window. The load goes on meanwhile.</summary>
    Task QueryAsync(Report report);
}

/// <summary>What one scheduler needed for a workload.</summary>
/// <param name="Cpu">In milliseconds per fire.</param>
internal sealed record CallCost(double Cpu, double P99)
{
    /// <summary>Null: the scheduler could not load the jobs or keep up with them, and the report says so.</summary>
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

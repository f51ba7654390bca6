namespace Dcron.Benchmarks;

/// <summary>A scheduler that makes the calls of a <see cref="Workload"/>.</summary>
internal interface ICaller : IAsyncDisposable
{
    string Name { get; }

    int ProcessId { get; }

    /// <summary>So far, the server of its store included.</summary>
    Spent Spent { get; }

    /// <summary>Returns when it has all jobs.</summary>
    Task StartAsync(Workload work, string receiverUrl);

    /// <summary>Awaits the window, and adds the figures that only this scheduler has.</summary>
    Task ObserveAsync(Window window, long fires, Report report);

    /// <summary>Adds the figures that take requests, which would have disturbed the window. The load goes on meanwhile.</summary>
    Task QueryAsync(Report report);
}

/// <summary>What one scheduler needed for a workload.</summary>
/// <param name="Cpu">In milliseconds per fire.</param>
internal sealed record CallCost(double Cpu, double P99)
{
    public static async Task<CallCost> MeasureAsync(ICaller caller, Workload work, Timing timing, Report report)
    {
        await using var receiver = new Receiver();
        await using var ending = caller;
        await receiver.StartAsync();
        await caller.StartAsync(work, receiver.Url);

        var window = timing.NextWindow();
        var fires = work.CountIn(window);
        if (fires == 0) throw new BenchException($"nothing is due in a window of {timing.Seconds} s; use --seconds {work.Period}");

        await window.BeginsAsync();
        var before = caller.Spent;
        await caller.ObserveAsync(window, fires, report);
        var (spent, resident) = (caller.Spent.Since(before, fires), Measures.ResidentMiB(caller.ProcessId));

        var arrivals = await receiver.ReadAsync(work, window);
        report.Add($"{caller.Name}: calls missing", fires - arrivals.Lateness.Count, exactly: 0);
        report.Add($"{caller.Name}: calls repeated", arrivals.Repeats, exactly: 0);
        report.Add($"{caller.Name}: lateness p50", arrivals.Percentile(0.5), "ms");
        report.Add($"{caller.Name}: lateness p99", arrivals.Percentile(0.99), "ms");
        report.Add($"{caller.Name}: CPU per fire, store included", spent.CpuSeconds * 1000, "ms");
        report.Add($"{caller.Name}: written per fire", spent.Written, "B");
        report.Add($"{caller.Name}: RSS", resident, "MiB");
        await caller.QueryAsync(report);
        return new CallCost(spent.CpuSeconds * 1000, arrivals.Percentile(0.99));
    }
}

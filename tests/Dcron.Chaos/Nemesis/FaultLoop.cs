namespace Dcron.Chaos.Nemesis;

/// <summary>Injects faults in a seeded random order, sometimes two at a time. In storm mode it does not wait for a
/// fault to end.</summary>
internal sealed class FaultLoop(FaultContext arena, IReadOnlyList<Fault> faults, int seed)
{
    private readonly Random random = new(seed);

    /// <summary>Returns after cancellation, once all faults have been reverted.</summary>
    public Task RunAsync(CancellationToken stop) => arena.IsStorm ? RunStormAsync(stop) : RunSequentiallyAsync(stop);

    private async Task RunStormAsync(CancellationToken stop)
    {
        var strikes = new List<Task>();
        while (!stop.IsCancellationRequested && faults.Count > 0)
        {
            strikes.Add(InjectRandomFaultAsync(stop));
            if (random.Next(10) < 3)
                strikes.Add(InjectRandomFaultAsync(stop));
            await Faults.WaitRandomAsync(random, 4, 10, stop);
        }

        await Task.WhenAll(strikes);
    }

    private async Task RunSequentiallyAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && faults.Count > 0)
        {
            var strikes = new List<Task> { InjectRandomFaultAsync(stop) };
            if (random.Next(10) < 3)
            {
                await Faults.WaitRandomAsync(random, 0, 5, stop);
                strikes.Add(InjectRandomFaultAsync(stop));
            }

            await Task.WhenAll(strikes);
            await Faults.WaitRandomAsync(random, 2, 8, stop);
        }
    }

    private async Task InjectRandomFaultAsync(CancellationToken stop)
    {
        var place = random.Next(faults.Sum(f => f.Weight));
        var chosen = 0;
        while (place >= faults[chosen].Weight)
            place -= faults[chosen++].Weight;
        try
        {
            await faults[chosen].InjectAsync(arena, new Random(random.Next()), stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Cancellation is expected when the chaos run ends.
        }
    }
}

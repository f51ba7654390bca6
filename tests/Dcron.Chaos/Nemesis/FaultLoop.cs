namespace Dcron.Chaos.Nemesis;

/// <summary>Injects faults in a seeded random order, sometimes two at a time. In storm mode it does not wait for a fault to end.</summary>
internal sealed class FaultLoop(Arena arena, IReadOnlyList<Fault> faults, int seed)
{
    private readonly Random random = new(seed);

    /// <summary>Returns after cancellation, once all faults have been reverted.</summary>
    public Task RageAsync(CancellationToken stop) => arena.IsStorm ? StormAsync(stop) : InTurnAsync(stop);

    private async Task StormAsync(CancellationToken stop)
    {
        var strikes = new List<Task>();
        while (!stop.IsCancellationRequested && faults.Count > 0)
        {
            strikes.Add(StrikeAsync(stop));
            if (random.Next(10) < 3) strikes.Add(StrikeAsync(stop));
            await Faults.HoldAsync(random, 4, 10, stop);
        }

        await Task.WhenAll(strikes);
    }

    private async Task InTurnAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && faults.Count > 0)
        {
            var strikes = new List<Task> { StrikeAsync(stop) };
            if (random.Next(10) < 3)
            {
                await Faults.HoldAsync(random, 0, 5, stop);
                strikes.Add(StrikeAsync(stop));
            }

            await Task.WhenAll(strikes);
            await Faults.HoldAsync(random, 2, 8, stop);
        }
    }

    private async Task StrikeAsync(CancellationToken stop)
    {
        var place = random.Next(faults.Sum(f => f.Weight));
        var chosen = 0;
        while (place >= faults[chosen].Weight) place -= faults[chosen++].Weight;
        try
        {
            await faults[chosen].StrikeAsync(arena, new Random(random.Next()), stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The run is ending.
        }
    }
}

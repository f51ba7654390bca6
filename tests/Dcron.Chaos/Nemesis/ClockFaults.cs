namespace Dcron.Chaos.Nemesis;

/// <summary>Faults that shift the clock of one node.</summary>
internal static class ClockFaults
{
    // Below the supported clock skew of one second. Dcron's guarantees are weaker beyond that: see
    // docs/internals/guarantees.md.
    private const int MaxMilliseconds = 900;

    public static async Task ShiftAsync(FaultContext arena, Random random, CancellationToken stop)
    {
        if (await arena.ReserveNodeAsync(random, stop, n => n.ClockFile is not null) is not { } node)
            return;
        var by = TimeSpan.FromMilliseconds(random.Next(-MaxMilliseconds, MaxMilliseconds));
        var from = TimeProvider.System.GetUtcNow();
        try
        {
            using var span = arena.BeginFault("clock", $"{node.Name} by {by.TotalMilliseconds} ms");
            await File.WriteAllTextAsync(node.ClockFile!, $"{by.TotalSeconds:+0.000;-0.000}", CancellationToken.None);
            await Faults.WaitRandomAsync(random, 5, 30, stop);
            await File.WriteAllTextAsync(node.ClockFile!, "+0", CancellationToken.None);
        }
        finally
        {
            // libfaketime rereads the file once a second, so the shift ends with a delay.
            arena.RecordClockShift(new ClockShift(node.Name, from, TimeProvider.System.GetUtcNow().AddSeconds(3), by));
            node.Release();
        }
    }
}

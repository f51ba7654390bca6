namespace Dcron.Chaos.Nemesis;

internal static class StoreFaults
{
    public static async Task KillAsync(FaultContext arena, Random random, CancellationToken stop)
    {
        var member = arena.Store.Machines[random.Next(arena.Store.Machines.Count)];
        using var span = arena.BeginFault("store-kill", member.Name);
        await using var down = await arena.Store.KillAsync(member);
        await Faults.WaitRandomAsync(random, 1, 15, stop);
    }

    public static async Task StopAsync(FaultContext arena, Random random, CancellationToken stop)
    {
        var member = arena.Store.Machines[random.Next(arena.Store.Machines.Count)];
        using var span = arena.BeginFault("store-stop", member.Name);
        await using var paused = await arena.Store.PauseAsync(member);
        await Faults.WaitRandomAsync(random, 1, 15, stop);
    }

    /// <summary>Freezes every store member, so the journal is unreachable.</summary>
    public static async Task OutageAsync(FaultContext arena, Random random, CancellationToken stop)
    {
        using var span = arena.BeginFault("outage", "of the store");
        var paused = new List<IAsyncDisposable>();
        foreach (var member in arena.Store.Machines)
            paused.Add(await arena.Store.PauseAsync(member));
        await Faults.WaitRandomAsync(random, 5, 20, stop);
        foreach (var member in paused)
            await member.DisposeAsync();
    }
}

using Dcron.Chaos.Topology;

namespace Dcron.Chaos.Nemesis;

/// <summary>Network faults between machines. The client is never disconnected.</summary>
internal static class NetworkFaults
{
    /// <summary>Isolates one node or store machine from all others, in both directions.</summary>
    public static Task CutNodeAsync(FaultContext arena, Random random, CancellationToken stop)
    {
        var one = Pick(arena.Machines, random);
        return CutAsync(
            arena,
            random,
            stop,
            "cut",
            one.Name,
            GetPairsInBothDirections([one], [.. arena.Machines.Where(m => m != one)]),
            40
        );
    }

    /// <summary>Partitions the machines into two groups.</summary>
    public static Task CutHalfAsync(FaultContext arena, Random random, CancellationToken stop)
    {
        var mixed = arena.Machines.OrderBy(_ => random.Next()).ToList();
        var left = mixed[..(mixed.Count / 2)];
        var right = mixed[(mixed.Count / 2)..];
        return CutAsync(
            arena,
            random,
            stop,
            "half",
            $"{JoinNames(left)} from {JoinNames(right)}",
            GetPairsInBothDirections(left, right),
            40
        );
    }

    /// <summary>Drops traffic from one machine to some of the others, while it still receives from all.</summary>
    public static Task CutOneWayAsync(FaultContext arena, Random random, CancellationToken stop)
    {
        var one = Pick(arena.Machines, random);
        var receivers = arena
            .Machines.Where(m => m != one)
            .OrderBy(_ => random.Next())
            .Take(random.Next(1, arena.Machines.Count))
            .ToList();
        return CutAsync(
            arena,
            random,
            stop,
            "oneway",
            $"{one.Name} to {JoinNames(receivers)}",
            [.. receivers.Select(d => (one, d))],
            30
        );
    }

    public static async Task DropPacketsAsync(FaultContext arena, Random random, CancellationToken stop)
    {
        var machine = Pick(arena.Machines, random);
        var percent = random.Next(5, 41);
        using var span = arena.BeginFault("lose", $"{percent} % to {machine.Name}");
        await using var undo = await arena.Network.DropPacketsAsync(machine, percent);
        await Faults.WaitRandomAsync(random, 5, 30, stop);
    }

    public static async Task SlowAsync(FaultContext arena, Random random, CancellationToken stop)
    {
        var machine = Pick(arena.Machines, random);
        using var span = arena.BeginFault("slow", machine.Name);
        await using var undo = await arena.Network.DelayTrafficAsync(machine);
        await Faults.WaitRandomAsync(random, 5, 30, stop);
    }

    private static async Task CutAsync(
        FaultContext arena,
        Random random,
        CancellationToken stop,
        string kind,
        string target,
        IReadOnlyCollection<(Machine From, Machine To)> pairs,
        int most
    )
    {
        using var span = arena.BeginFault(kind, target);
        await using var undo = await arena.Network.CutAsync(pairs);
        await Faults.WaitRandomAsync(random, 2, arena.CapDuration(most), stop);
    }

    private static List<(Machine From, Machine To)> GetPairsInBothDirections(
        IReadOnlyList<Machine> left,
        IReadOnlyList<Machine> right
    ) => [.. left.SelectMany(l => right.SelectMany(r => new[] { (l, r), (r, l) }))];

    private static string JoinNames(IEnumerable<Machine> machines) =>
        string.Join(' ', machines.Select(m => m.Name).Order());

    private static Machine Pick(IReadOnlyList<Machine> machines, Random random) =>
        machines[random.Next(machines.Count)];
}

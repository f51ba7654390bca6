namespace Dcron.Chaos.Nemesis;

/// <summary>
/// A type of fault. It picks a target, injects the fault, waits and reverts it. Cancellation cuts the wait short.
/// </summary>
/// <param name="Weight">The relative probability of being chosen among the available faults.</param>
/// <param name="RequiredCapability">The capability that the network or the nodes must have, or null if none.</param>
internal sealed record Fault(
    string Kind,
    int Weight,
    string? RequiredCapability,
    Func<FaultContext, Random, CancellationToken, Task> InjectAsync
);

internal static class Faults
{
    public static readonly IReadOnlyList<Fault> All =
    [
        new("kill", 6, RequiredCapability: null, NodeFaults.KillAsync),
        new("crash", 4, "real", NodeFaults.CrashAsync),
        new("stop", 6, RequiredCapability: null, NodeFaults.StopAsync),
        new("term", 4, RequiredCapability: null, NodeFaults.TerminateAsync),
        new("restart", 4, "adopt", NodeFaults.RestartAsync),
        new("roll", 1, RequiredCapability: null, NodeFaults.RollAsync),
        new("cut", 5, "cut", NetworkFaults.CutNodeAsync),
        new("half", 3, "cut", NetworkFaults.CutHalfAsync),
        new("oneway", 3, "cut", NetworkFaults.CutOneWayAsync),
        new("lose", 3, "lose", NetworkFaults.DropPacketsAsync),
        new("slow", 3, "slow", NetworkFaults.SlowAsync),
        new("store-kill", 3, RequiredCapability: null, StoreFaults.KillAsync),
        new("store-stop", 3, RequiredCapability: null, StoreFaults.StopAsync),
        new("outage", 3, RequiredCapability: null, StoreFaults.OutageAsync),
        new("clock", 3, "clock", ClockFaults.ShiftAsync),
        new("hung", 3, RequiredCapability: null, JobFaults.HangAsync),
        new("stall", 2, RequiredCapability: null, JobFaults.StallAsync),
        new("huge", 2, RequiredCapability: null, JobFaults.HugeAsync),
        new("noisy", 2, RequiredCapability: null, JobFaults.NoisyAsync),
    ];

    public static IReadOnlyList<string> Kinds => [.. All.Select(f => f.Kind)];

    /// <summary>Waits for a random number of seconds in the range, or until the run is stopped.</summary>
    public static Task WaitRandomAsync(Random random, int least, int most, CancellationToken stop) =>
        Wait.ForAsync(TimeSpan.FromSeconds(least + random.NextDouble() * (most - least)), stop);
}

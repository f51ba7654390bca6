using Dcron.Chaos.Checker;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Nemesis;

/// <summary>Faults in which valid jobs overload one executor. Each ends with a probe, which
/// <see cref="IsolationRules"/> checks.</summary>
internal static class JobFaults
{
    /// <summary>The default of dcron.executor.max-running.</summary>
    private const int Slots = 200;

    /// <summary>Twenty jobs hang, and request twenty more slots every second.</summary>
    public static Task HangAsync(FaultContext arena, Random random, CancellationToken stop) =>
        JobFaultRun.RunAsync(
            arena,
            random,
            "hung",
            async strike =>
            {
                await strike.PutAsync(20, () => HostileJobs.Hung(strike.Node, strike.HungStartsFile, strike.GateFile));
                if (!await strike.WaitForHungAttemptsAsync(Slots / 2))
                    return;
                // Wait until other jobs have released the slots that they held at first. Without reserved slots, the
                // hung jobs would then hold every slot.
                await Faults.WaitRandomAsync(random, 10, 15, stop);
                await strike.ProbeHealthyAsync();
            },
            stop
        );

    /// <summary>One distinct job hangs in each slot, so nothing else starts on the node.</summary>
    public static Task StallAsync(FaultContext arena, Random random, CancellationToken stop) =>
        JobFaultRun.RunAsync(
            arena,
            random,
            "stall",
            async strike =>
            {
                await strike.PutAsync(Slots, () =>
                    HostileJobs.HungOnce(strike.Node, strike.HungStartsFile, strike.GateFile)
                );
                if (await strike.WaitForHungAttemptsAsync(Slots))
                    await strike.ProbeStallAsync();
            },
            stop
        );

    public static Task HugeAsync(FaultContext arena, Random random, CancellationToken stop) =>
        JobFaultRun.RunAsync(
            arena,
            random,
            "huge",
            async strike =>
            {
                await strike.PutAsync(8, () => HostileJobs.Huge(strike.Node));
                // Waits until the armed attempts have started, because they start even if the node cannot receive new
                // ones.
                await Wait.ForAsync(Lateness.ArmedAhead + TimeSpan.FromSeconds(10), stop);
                await strike.ProbeHealthyAsync();
            },
            stop
        );

    public static Task NoisyAsync(FaultContext arena, Random random, CancellationToken stop) =>
        JobFaultRun.RunAsync(
            arena,
            random,
            "noisy",
            async strike =>
            {
                await strike.PutAsync(3, () => HostileJobs.Noisy(strike.Node));
                await Faults.WaitRandomAsync(random, 10, 20, stop);
                await strike.ProbeHealthyAsync();
            },
            stop
        );
}

using Dcron.Actors.Scheduler;

namespace Dcron.Actors.Tests.Simulation;

internal sealed partial class World
{
    // Longer than the time that a job waits for an eligible node.
    private static readonly TimeSpan StopTakes = TimeSpan.FromSeconds(13);
    private static readonly TimeSpan CutOffAfter = TimeSpan.FromSeconds(1);

    private readonly Dictionary<SimulatedExecutor, DateTimeOffset> stops = [];

    /// <summary>Begins a graceful shutdown, as in an upgrade. The node may finish its running attempts before it leaves.</summary>
    public void StopExecutor(int which)
    {
        if (Pick(which) is not { Executor: { Alive: true, Stopping: false } executor, Reachable: true } link) return;
        executor.Stop();
        stops[executor] = Now + StopTakes;
        // The scheduler can wait only for a node whose ledger it has received.
        if (link.IsUp && drains.Find(executor.Node.Name) is null) Promises.Stops(executor.Node.Incarnation, Now + StopTakes);
        scheduler.Tell(new NodeLeaving(executor.Node.Incarnation));
    }

    private void Stop(SimulatedExecutor executor, DateTimeOffset at)
    {
        if (Now >= at - StopTakes + CutOffAfter && !restarting.Contains(executor)) executor.CutOff(Now);
        if (Now < at) return;
        stops.Remove(executor);
        if (!executor.Alive || links.All(l => l.Executor != executor)) return;
        executor.Crash(Now);
        certainlyDead[executor] = Now + executor.ClockError;
        removals[executor] = Now;
    }
}

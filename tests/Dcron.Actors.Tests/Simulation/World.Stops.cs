using Dcron.Actors.Scheduler;

namespace Dcron.Actors.Tests.Simulation;

internal sealed partial class World
{
    // Longer than a job waits for a node.
    private static readonly TimeSpan StopTakes = TimeSpan.FromSeconds(13);
    private static readonly TimeSpan CutOffAfter = TimeSpan.FromSeconds(1);

    private readonly Dictionary<SimulatedExecutor, DateTimeOffset> stops = [];

    /// <summary>A node is told to stop, as at an upgrade: it may end what it runs, and is gone in order.</summary>
    public void StopExecutor(int which)
    {
        if (Pick(which) is not { Executor: { Alive: true, Stopping: false } executor, Reachable: true } link) return;
        executor.Stop();
        stops[executor] = Now + StopTakes;
        // One that the scheduler has not heard of it cannot wait for.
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

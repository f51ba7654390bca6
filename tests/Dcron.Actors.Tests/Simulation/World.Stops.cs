using Dcron.Actors.Scheduler;

namespace Dcron.Actors.Tests.Simulation;

internal sealed partial class World
{
    // Longer than the time that a job waits for an eligible node.
    private static readonly TimeSpan ShutdownTime = TimeSpan.FromSeconds(13);
    private static readonly TimeSpan CutOffAfter = TimeSpan.FromSeconds(1);

    private readonly Dictionary<SimulatedExecutor, DateTimeOffset> shutdownDeadlines = [];

    /// <summary>
    /// Begins a graceful shutdown, as in an upgrade. The node may finish its running attempts before it leaves.
    /// </summary>
    public void StopExecutor(int which)
    {
        if (PickLink(which) is not { Executor: { Alive: true, Stopping: false } executor, Reachable: true } link)
            return;
        executor.Stop();
        shutdownDeadlines[executor] = Now + ShutdownTime;
        // The scheduler can wait only for a node whose ledger it has received.
        if (link.IsUp && drains.Find(executor.Node.Name) is null)
            Guarantees.RecordShutdown(executor.Node.Incarnation, Now + ShutdownTime);
        scheduler.Tell(new NodeLeaving(executor.Node.Incarnation));
    }

    private void ContinueShutdown(SimulatedExecutor executor, DateTimeOffset at)
    {
        if (Now >= at - ShutdownTime + CutOffAfter && !restarting.Contains(executor))
            executor.CutOffRunningAttempts(Now);
        if (Now < at)
            return;
        shutdownDeadlines.Remove(executor);
        if (!executor.Alive || links.All(l => l.Executor != executor))
            return;
        executor.Crash(Now);
        certainlyDead[executor] = Now + executor.ClockError;
        removals[executor] = Now;
    }
}

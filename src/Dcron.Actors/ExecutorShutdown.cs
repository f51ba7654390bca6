using Dcron.Actors.Executor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;

namespace Dcron.Actors;

/// <summary>Shortens or extends the <see cref="ShutdownDrain"/> of an actor system's executor, for reasons that only the process
/// knows.</summary>
public static class ExecutorShutdown
{
    private static readonly TimeSpan DrainGracePeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan KillGracePeriod = TimeSpan.FromSeconds(10);

    /// <summary>Stops new attempts now, instead of when the shutdown reaches the drain.</summary>
    public static void BlockStarts(ActorSystem system) =>
        SelectExecutor(system).Tell(StopStarting.Instance, ActorRefs.NoSender);

    /// <summary>For a node whose store is failing, where the drain would wait until its timeout for acknowledgements
    /// that cannot come. It shuts down without them, unless an attempt is running. The next process reports those
    /// results from the start ledger.</summary>
    public static async Task SkipDrainIfIdleAsync(
        ActorSystem system,
        NodeCrontabs? crontabs,
        bool isRestart,
        TimeProvider clock
    )
    {
        var executor = SelectExecutor(system);
        Task drained = executor.Ask<WorkStopped>(isRestart ? StopWork.ForRestart : StopWork.Instance);
        await drained.WaitAsync(DrainGracePeriod, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // Exclude per-node lines, which belong to another actor system.
        if (await ListRunningAttemptsAsync(executor, crontabs) is not [])
            return;
        _ = CoordinatedShutdown.Get(system).Run(GetShutdownReason(isRestart), CoordinatedShutdown.PhaseServiceUnbind);
    }

    /// <summary>
    /// Shuts the system down, and terminates running attempts after <paramref name="timeout"/> if the drain timeout has
    /// not done so by then.
    /// </summary>
    public static async Task ShutDownWithTimeoutAsync(
        ActorSystem system,
        bool isRestart,
        TimeSpan timeout,
        TimeProvider clock
    )
    {
        SelectExecutor(system).Tell(new DrainTimeLeft(timeout), ActorRefs.NoSender);
        Task ended = CoordinatedShutdown.Get(system).Run(GetShutdownReason(isRestart));
        (TimeSpan, object)[] steps = [(timeout, EndAll.Instance), (KillGracePeriod, KillAll.Instance)];
        foreach (var (wait, order) in steps)
        {
            await ended.WaitAsync(wait, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (ended.IsCompleted)
                return;
            SelectExecutor(system).Tell(order);
        }
    }

    /// <summary>Starts the drain, and waits for the attempts that are running now, however long they take.</summary>
    /// <param name="excluded">The per-node lines, if they can continue without the node.</param>
    public static async Task WaitForRunningAttemptsAsync(ActorSystem system, NodeCrontabs? excluded, TimeProvider clock)
    {
        var executor = SelectExecutor(system);
        executor.Tell(StopWork.Instance, ActorRefs.Nobody);
        var awaited = await ListRunningAttemptsAsync(executor, excluded) ?? [];
        while (awaited.Count > 0)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), clock);
            awaited = [.. awaited.Intersect(await ListRunningAttemptsAsync(executor, excluded) ?? [])];
        }
    }

    /// <returns>Null if the executor does not respond.</returns>
    private static async Task<List<AttemptId>?> ListRunningAttemptsAsync(
        ActorSelection executor,
        NodeCrontabs? excluded
    )
    {
        var asked = executor.Ask<NodeAttempts>(new AskAttempts(int.MaxValue), TimeSpan.FromMinutes(1));
        await ((Task)asked).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!asked.IsCompletedSuccessfully)
            return null;
        var running = (await asked).Items.Where(one => one.State == AttemptState.Running).Select(one => one.Id);
        return [.. running.Except((excluded?.UnfinishedLocalAttempts ?? []).Select(line => line.Id))];
    }

    private static CoordinatedShutdown.Reason GetShutdownReason(bool isRestart) =>
        isRestart ? RestartShutdownReason.Instance : CoordinatedShutdown.ClrExitReason.Instance;

    private static ActorSelection SelectExecutor(ActorSystem system) =>
        system.ActorSelection($"/user/{ClusterPeers.ExecutorName}");
}

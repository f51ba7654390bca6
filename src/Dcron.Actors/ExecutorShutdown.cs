using Dcron.Actors.Executor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;

namespace Dcron.Actors;

/// <summary>Shortens the <see cref="ShutdownDrain"/> of an actor system's executor, for reasons that only the process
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
        var asked = executor.Ask<NodeAttempts>(new AskAttempts(int.MaxValue), TimeSpan.FromMinutes(1));
        await ((Task)asked).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // Exclude per-node lines, which belong to another actor system.
        var lines = (crontabs?.UnfinishedLocalAttempts ?? []).Select(line => line.Id).ToHashSet();
        if (!asked.IsCompletedSuccessfully)
            return;
        if ((await asked).Items.Any(one => one.State == AttemptState.Running && !lines.Contains(one.Id)))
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

    private static CoordinatedShutdown.Reason GetShutdownReason(bool isRestart) =>
        isRestart ? RestartShutdownReason.Instance : CoordinatedShutdown.ClrExitReason.Instance;

    private static ActorSelection SelectExecutor(ActorSystem system) =>
        system.ActorSelection($"/user/{ClusterPeers.ExecutorName}");
}

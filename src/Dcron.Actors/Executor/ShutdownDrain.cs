using Akka;
using Dcron.Actors.Nodes;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Executor;

/// <summary>Drains the executor before the node leaves the cluster, so that every result still reaches the scheduler.
/// Armed attempts move to other nodes. Running ones get <c>dcron.node.drain-timeout</c> to finish, are then asked to
/// stop, and are killed <see cref="KillGracePeriod"/> later, regardless of the job's grace period. A downed node stops
/// its attempts immediately, because they may already be running elsewhere. Adoptable commands are exempt, unless the
/// node stops permanently.</summary>
internal static class ShutdownDrain
{
    private static readonly TimeSpan KillGracePeriod = TimeSpan.FromSeconds(10);

    public static readonly TimeSpan FinalReportTimeout = TimeSpan.FromSeconds(5);

    public static TimeSpan GetMaxDuration(DcronSettings settings) =>
        settings.DrainTimeout + KillGracePeriod + FinalReportTimeout + TimeSpan.FromSeconds(5);

    /// <summary>Raises the timeout of the shutdown phase to cover the drain.</summary>
    public static Config CreateShutdownConfig(DcronSettings settings) =>
        ConfigurationFactory.ParseString(
            $"akka.coordinated-shutdown.phases.{CoordinatedShutdown.PhaseBeforeServiceUnbind}.timeout = {(long)GetMaxDuration(settings).TotalMilliseconds} ms"
        );

    public static void RegisterShutdownTask(
        ActorSystem system,
        IActorRef executor,
        DcronSettings settings,
        TimeProvider clock,
        NodeCrontabs? relayedCrontabs = null
    ) =>
        CoordinatedShutdown
            .Get(system)
            .AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "drain-executor", async () =>
            {
                if (NodeRemoval.IsSelfDowned(system))
                    return await DrainAsync(executor, StopWork.AfterDowning, TimeSpan.Zero, clock);
                if (WillRestart(system))
                    return await DrainAsync(executor, StopWork.ForRestart, settings.DrainTimeout, clock);
                var draining = DrainAsync(executor, StopWork.Instance, settings.DrainTimeout, clock);
                if (relayedCrontabs is not null)
                    await CrontabDrain.WaitAsync(
                        relayedCrontabs,
                        settings,
                        clock,
                        isLeaving: CoordinatedShutdown.Get(system).ShutdownReason
                            is CoordinatedShutdown.ClusterLeavingReason
                    );
                return await draining;
            });

    /// <summary>Reports the executor's stop time as the node leaves. A slow scheduler may not have revoked the armed
    /// attempts yet. With the stop time, it reassigns those due later instead of recording them as lost.</summary>
    public static void RegisterStopTimeReport(
        ActorSystem system,
        IActorRef executor,
        Func<DateTimeOffset, Task> report
    ) =>
        CoordinatedShutdown
            .Get(system)
            .AddTask(CoordinatedShutdown.PhaseClusterLeave, "farewell", async () =>
            {
                await report(await executor.Ask<DateTimeOffset>(AskStopTime.Instance));
                return Done.Instance;
            });

    /// <summary>Sends a member's stop time to every scheduler node, because the active scheduler may be the one that is
    /// stopping.</summary>
    public static Task ReportStopAsync(ActorSystem system, Incarnation self, DateTimeOffset stoppedBy)
    {
        if (NodeRemoval.IsSelfDowned(system))
            return Task.CompletedTask;
        var notice = new DrainNotice(Term: 0, self) { StoppedBy = stoppedBy };
        foreach (var watch in new ClusterPeers(system).GetCrashDetectors())
            watch.Tell(notice, ActorRefs.NoSender);
        return Task.CompletedTask;
    }

    private static bool WillRestart(ActorSystem system) =>
        CoordinatedShutdown.Get(system).ShutdownReason
            is RestartShutdownReason
                or RejoinShutdownReason
                or CoordinatedShutdown.ClusterJoinUnsuccessfulReason;

    private static Task<Done> DrainAsync(IActorRef executor, StopWork stop, TimeSpan timeout, TimeProvider clock) =>
        WaitOrEndAttemptsAsync(executor, executor.Ask<WorkStopped>(stop), timeout, clock);

    public static async Task<Done> WaitOrEndAttemptsAsync(
        IActorRef executor,
        Task drained,
        TimeSpan timeout,
        TimeProvider clock
    )
    {
        if (await WaitForDrainAsync(timeout))
            return Done.Instance;
        executor.Tell(EndAll.Instance);
        if (await WaitForDrainAsync(KillGracePeriod))
            return Done.Instance;
        executor.Tell(KillAll.Instance);
        await WaitForDrainAsync(FinalReportTimeout);
        return Done.Instance;

        async Task<bool> WaitForDrainAsync(TimeSpan within)
        {
            await drained.WaitAsync(within, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return drained.IsCompleted;
        }
    }
}

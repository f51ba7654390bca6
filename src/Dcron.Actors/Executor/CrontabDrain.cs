using Dcron.Actors.Settings;
using Dcron.Core.Schedules;

namespace Dcron.Actors.Executor;

/// <summary>Keeps a stopping node connected until the results of its per-node lines are recorded. They would wait on
/// its disk, and be lost if the machine never returns.</summary>
internal static class CrontabDrain
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public static async Task WaitAsync(
        NodeCrontabs crontabs,
        DcronSettings settings,
        TimeProvider clock,
        bool isLeaving = false
    )
    {
        // Other nodes are expected back, so they wait neither for running lines nor for a slow scheduler.
        var isFinal = (isLeaving || settings.ForgetAfter > TimeSpan.Zero) && !crontabs.IsReturningToCron();
        if (!isFinal)
        {
            await PollAsync(ShutdownDrain.FinalReportTimeout);
            return;
        }

        crontabs.LocalExecutor.Tell(StopStarting.Instance, ActorRefs.NoSender);
        var reported = PollAsync(ShutdownDrain.GetMaxDuration(settings));
        await ShutdownDrain.WaitOrEndAttemptsAsync(crontabs.LocalExecutor, reported, settings.DrainTimeout, clock);

        async Task PollAsync(TimeSpan timeout)
        {
            var began = clock.GetTimestamp();
            while (
                crontabs.Session is not null
                && ((isFinal && HasRunningLine(crontabs)) || crontabs.HasUnreportedResults)
                && clock.GetElapsedTime(began) < timeout
            )
                await Task.Delay(PollInterval, clock);
        }
    }

    // An @reboot line is often a daemon, which does not end by itself.
    private static bool HasRunningLine(NodeCrontabs crontabs) =>
        crontabs.UnfinishedLocalAttempts.Any(attempt =>
            attempt.State == AttemptState.Running
            && crontabs.FindLine(attempt.Id.Execution.Job)?.Job.Schedule is not ClusterStartSchedule
        );
}

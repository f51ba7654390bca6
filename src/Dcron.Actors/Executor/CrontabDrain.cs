using Dcron.Actors.Settings;
using Dcron.Core.Schedules;

namespace Dcron.Actors.Executor;

/// <summary>Keeps a stopping node connected until the results of its per-node lines are recorded. They would wait on
/// its disk, and be lost if the machine never returns.</summary>
internal static class CrontabDrain
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public static async Task WaitAsync(NodeCrontabs crontabs, DcronSettings settings, TimeProvider clock)
    {
        // Other nodes are expected back, so they wait neither for running lines nor for a slow scheduler.
        var isDisposable = settings.ForgetAfter > TimeSpan.Zero;
        var timeout = isDisposable ? settings.DrainTimeout : ShutdownDrain.FinalReportTimeout;
        var began = clock.GetTimestamp();
        while (
            crontabs.Session is not null
            && ((isDisposable && HasRunningLine(crontabs)) || crontabs.HasUnreportedResults)
            && clock.GetElapsedTime(began) < timeout
        )
            await Task.Delay(PollInterval, clock);
    }

    // An @reboot line is often a daemon, which does not end by itself.
    private static bool HasRunningLine(NodeCrontabs crontabs) =>
        crontabs.UnfinishedLocalAttempts.Any(attempt =>
            attempt.State == AttemptState.Running
            && crontabs.FindLine(attempt.Id.Execution.Job)?.Job.Schedule is not ClusterStartSchedule
        );
}

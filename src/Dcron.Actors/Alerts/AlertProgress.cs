using Dcron.Actors.Protocol;

namespace Dcron.Actors.Alerts;

/// <summary>Shows in the scheduler's status whether alerts are being evaluated. It outlives a failing alert
/// actor.</summary>
internal sealed class AlertProgress(TimeProvider clock)
{
    private static readonly SchedulerProblem Stopped = new(
        FindingCode.AlertingStopped.Name,
        "No alerts have been evaluated for over a minute, so nobody is notified of failing jobs",
        "Check the log of the active scheduler, then restart it."
    );

    private long evaluatedAt = clock.GetTimestamp();
    private volatile bool hasEvaluated;

    public void RecordEvaluation()
    {
        Volatile.Write(ref evaluatedAt, clock.GetTimestamp());
        hasEvaluated = true;
    }

    public SchedulerShown AddToStatus(SchedulerShown status) =>
        clock.GetElapsedTime(Volatile.Read(ref evaluatedAt)).TotalMinutes > 1
            ? status with
            {
                Problems = status.Problems.Add(Stopped),
            }
            : status with
            {
                AwaitsAlertEvaluation = !hasEvaluated,
            };
}

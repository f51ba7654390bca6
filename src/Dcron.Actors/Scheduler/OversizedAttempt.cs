using Dcron.Actors.Wire;

namespace Dcron.Actors.Scheduler;

/// <summary>The substitute for an attempt that is too large for a message. The executor fails it at its start time, so
/// pauses, retries, dependencies, alerts and the history treat it like any other attempt. Executors of every release
/// understand it.</summary>
internal static class OversizedAttempt
{
    /// <summary>Short labels are kept, because an executor's allow-list may ask for them.</summary>
    private const int MaxLabelLength = 256;

    public static ArmedAttempt CreateFailingSubstitute(ArmedAttempt attempt, int bytes) =>
        attempt with
        {
            Work = new ForeignWork
            {
                Reason =
                    $"not started: the job is too large to send to node {attempt.Id.Node} ({bytes} bytes, limit {MessageSize.MaxBytes}); "
                    + "shorten its labels, its work or the arguments of the run",
            },
            Labels = attempt.Labels.RemoveRange(
                attempt.Labels.Where(label => label.Value.Length > MaxLabelLength).Select(label => label.Key)
            ),
        };
}

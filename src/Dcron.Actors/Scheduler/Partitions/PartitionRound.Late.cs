using Akka.Event;
using Dcron.Actors.History;

namespace Dcron.Actors.Scheduler.Partitions;

// Results that are late, or come from a process that does not own the attempt, are logged and do not affect scheduling.
internal sealed partial class PartitionRound
{
    private const int MaxUnknownAttempts = 1000;

    /// <summary>Whether the process owns the attempt or is the successor of its owner.</summary>
    private bool MayReportOn(Incarnation on, OpenAttempt attempt, AttemptResult? result)
    {
        if (attempt.On == on || partition.Nodes.IsSuccessorOf(on, attempt.On))
            return true;
        if (partition.UnknownAttempts.Count >= MaxUnknownAttempts)
            partition.UnknownAttempts.Clear();
        if (result is not null && partition.UnknownAttempts.Add((on, attempt.Id)))
        {
            partition.Log.Warning(
                "Ignoring a result for attempt {0} from a process of node {1} that does not own it (incarnation {2}; the owner is {3}), which reported {4}.",
                attempt.Id,
                attempt.Id.Node,
                on,
                attempt.On,
                result.Outcome
            );
        }

        return false;
    }

    private void LogLateResult(Incarnation on, Report.Finished report)
    {
        var id = report.Attempt;
        var result = report.Result;
        if (FindKnownResult(id) is { } known && known.Outcome != result.Outcome)
        {
            // The executor writes the history itself.
            var correctsHistory = Evidence.Score(result) >= Evidence.Score(known);
            partition.Log.Warning(
                correctsHistory
                    ? "Late result for attempt {0}: node {1} reported {2} at {3:u}, but it was already recorded as {4} ({5}). "
                        + "The history shows the late result. Retries and dependent jobs are not re-evaluated."
                    : "Ignoring a late result for attempt {0}: node {1} reported {2} at {3:u}, but it was already recorded as {4} ({5}).",
                id,
                id.Node,
                result.Outcome,
                result.FinishedAt,
                known.Outcome,
                known.Reason
            );
            return;
        }

        // Duplicates are normal while the scheduler lags, because executors resend.
        partition.Log.Debug(
            "Ignoring a duplicate or unexpected result for attempt {0}: node {1} (incarnation {2}) reported {3}.",
            id,
            id.Node,
            on,
            result.Outcome
        );
    }

    private AttemptResult? FindKnownResult(AttemptId id)
    {
        if (partition.PresumedResults.Take(id) is { } given)
            return given;
        if (partition.Jobs.Find(id.Execution.Job) is not { } job)
            return null;
        if (FindOpenAttempt(id) is { Result: { } result })
            return result;
        // After a failover, only the job's recent outcomes remain.
        return job.Last.FirstOrDefault(l => l.Execution == id.Execution) is { Outcome: Outcome.Lost } last
            ? new AttemptResult(last.Outcome, null, last.Reason, null, last.At)
            : null;
    }

    private OpenAttempt? FindOpenAttempt(AttemptId id)
    {
        if (partition.Jobs.Find(id.Execution.Job)?.Find(id.Execution) is not { } open)
            return null;
        foreach (var attempt in open.Attempts)
            if (attempt.Id == id)
                return attempt;
        return null;
    }
}

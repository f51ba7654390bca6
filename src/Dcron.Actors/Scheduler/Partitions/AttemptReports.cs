using Dcron.Actors.History;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Applies the executors' reports on attempts. It detects late results, duplicates, and results from a process
/// that does not own the attempt.</summary>
internal sealed class AttemptReports(Partition partition)
{
    private const int MaxUnknownAttempts = 1000;

    private readonly PresumedResults presumedResults = new();

    // Processes that reported an attempt that they do not own, so that each case is logged once.
    private readonly HashSet<(Incarnation On, AttemptId Attempt)> unknownAttempts = [];

    /// <summary>Records a result that the scheduler decided without a report.</summary>
    public void RecordPresumedResult(AttemptId attempt, AttemptResult result) => presumedResults.Add(attempt, result);

    public void HandleReports(PartitionRound round, NodeReports reports)
    {
        round.EnsureCapacityForReports(reports.Reports.Length);
        foreach (var report in reports.Reports)
        {
            partition.WorkSampler.RecordReport(reports.Process, report, round.Now);
            if (TryHandleReportFast(round, reports.Process, report))
                continue;
            switch (report)
            {
                case Report.Started x:
                    HandleStarted(round, reports.Process, x);
                    break;
                case Report.Finished x:
                    HandleFinished(round, reports.Process, x);
                    break;
                case Report.Disarmed x:
                    HandleDisarmed(round, x);
                    break;
                case Report.DisarmRefused x:
                    round.ApplyRuleToAttempt(x.Attempt, d => AttemptResultRules.HandleRevocationRefused(d, x.Attempt));
                    break;
                default:
                    throw new InvalidOperationException($"Unknown report {report.GetType().Name}.");
            }
        }
    }

    // Handles a routine report without the general scheduling rules. If it returns false, the caller applies those
    // rules to the job's current state.
    private bool TryHandleReportFast(PartitionRound round, Incarnation on, Report report)
    {
        var id = report.Attempt;
        if (partition.Jobs.FindFastPathJob(id.Execution.Job) is not { } job)
            return false;
        switch (report)
        {
            case Report.Started started when job.IsAttemptArmedOn(on, id):
                round.RecordAttemptStart(started);
                break;
            // If the job is waiting for a node, this attempt may be what blocks it, so the general scheduling rules
            // must handle the result.
            case Report.Finished x
                when !partition.JobsWaitingForNode.Contains(id.Execution.Job)
                    && job.TryRecordSuccess(on, id, x.Result, round.Context) is { } end:
                round.CommitFastPathResult(end);
                partition.Nodes.QueueOrder(on, new Order.Acknowledge(id));
                break;
            // A lagging scheduler receives duplicates. Acknowledge them cheaply, so that it does not fall further
            // behind.
            case Report.Finished { Result.Outcome: Outcome.Succeeded }
                when job.HasEnded(id.Execution) && !presumedResults.Contains(id):
                partition.Nodes.QueueOrder(on, new Order.Acknowledge(id));
                break;
            default:
                return false;
        }

        partition.JobFeed.MarkFastPathJobChanged(id.Execution.Job);
        return true;
    }

    private void HandleDisarmed(PartitionRound round, Report.Disarmed report)
    {
        // Ignore a late answer to an earlier revocation: the attempt may have been armed and revoked again since.
        if (partition.RevocationNumbers.TryGetValue(report.Attempt, out var latest) && latest == report.RevocationId)
            round.ApplyRuleToAttempt(report.Attempt, d =>
                AttemptResultRules.HandleRevocationConfirmed(d, report.Attempt)
            );
    }

    public void HandleStarted(PartitionRound round, Incarnation on, Report.Started report)
    {
        if (partition.Jobs.Find(report.Attempt.Execution.Job)?.FindOpenExecution(report.Attempt.Execution) is null)
            return;
        if (partition.Jobs.FindOpenAttempt(report.Attempt) is { } attempt && !MayReportOnAttempt(on, attempt, null))
            return;
        partition.JobFeed.MarkChanged(report.Attempt.Execution.Job);
        round.RecordAttemptStart(report);
    }

    private void HandleFinished(PartitionRound round, Incarnation on, Report.Finished report)
    {
        // A lagging scheduler receives many duplicates, so skip the rules for known results.
        if (partition.Jobs.FindOpenAttempt(report.Attempt) is { IsFinished: false } open)
        {
            // Do not acknowledge: the process must report again in case it turns out to own the attempt.
            if (!MayReportOnAttempt(on, open, report.Result))
                return;
            round.ApplyRuleToAttempt(
                report.Attempt,
                d => AttemptResultRules.FinishAttempt(d, report.Attempt, report.Result),
                byExecutor: true
            );
        }
        else
        {
            LogLateResult(on, report);
        }

        // Acknowledge duplicates too, or the executor resends them.
        partition.Nodes.QueueOrder(on, new Order.Acknowledge(report.Attempt));
    }

    /// <summary>Whether the process owns the attempt or is the successor of its owner.</summary>
    public bool MayReportOnAttempt(Incarnation on, OpenAttempt attempt, AttemptResult? result)
    {
        if (attempt.On == on || partition.Nodes.IsSuccessorOf(on, attempt.On))
            return true;
        if (unknownAttempts.Count >= MaxUnknownAttempts)
            unknownAttempts.Clear();
        if (result is not null && unknownAttempts.Add((on, attempt.Id)))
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

    // Late results, and those from a process that does not own the attempt, are logged and do not affect scheduling.
    private void LogLateResult(Incarnation on, Report.Finished report)
    {
        var id = report.Attempt;
        var result = report.Result;
        if (FindKnownResult(id) is { } known && known.Outcome != result.Outcome)
        {
            // The executor sends its result to the history directly. The history keeps the more reliable result, so
            // this only selects the log message.
            var correctsHistory = Evidence.ScoreReliability(result) >= Evidence.ScoreReliability(known);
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
        if (presumedResults.TakeResult(id) is { } given)
            return given;
        if (partition.Jobs.Find(id.Execution.Job) is not { } job)
            return null;
        if (partition.Jobs.FindOpenAttempt(id) is { Result: { } result })
            return result;
        // Presumed results do not survive a failover, so fall back to the job's recent outcomes.
        return job.Last.FirstOrDefault(l => l.Execution == id.Execution) is { Outcome: Outcome.Lost } last
            ? new AttemptResult(last.Outcome, null, last.Reason, null, last.At)
            : null;
    }
}

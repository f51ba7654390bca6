using Akka.Actor;
using Dcron.Actors.Primitives;

namespace Dcron.Actors.Executor;

// Report batching. Each message causes a durable write, which competes for CPU with attempts that are waiting to start.
internal sealed partial class ExecutorActor
{
    /// <summary>Results are batched while at least this many due attempts wait for a slot.</summary>
    internal const int BatchingThreshold = 100;

    internal static readonly TimeSpan MaxBatchDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>Null if no report is being delayed.</summary>
    private DateTimeOffset? batchDeadline;

    private void FinishAttempt(ArmedAttempt attempt, AttemptResult result, string output, long cut)
    {
        if (reports.AddResult(attempt, result, output, cut))
            Self.Tell(Flush.Instance);
    }

    private void QueueReport(Report report)
    {
        // Flush through the mailbox, so that reports from already queued messages join the same batch.
        if (reports.Add(report))
            Self.Tell(Flush.Instance);
    }

    private void SendOrDelayReports()
    {
        var now = clock.Now();
        var until = batchDeadline ?? now + MaxBatchDelay;
        if (ledger.AwaitingSlot >= BatchingThreshold && !reports.HasAnswer && !now.HasReached(until, MaxBatchDelay))
        {
            if (batchDeadline is not null)
                return;

            // The next round of starts sets the timer.
            batchDeadline = until;
            Self.Tell(Wake.Instance);
            return;
        }

        SendReports();
    }

    private void SendReports()
    {
        batchDeadline = null;
        reports.Send(scheduler);
        SendHistory();
    }

    private void SendHistory()
    {
        if (batchDeadline is null)
            reports.SendHistory(peers.Histories(), clock.Now(), Self);
    }

    private void OnRecorded(long number)
    {
        if (!reports.HandleHistoryAcknowledgement(number))
            return;
        SendHistory();
        CheckDrainProgress();
    }
}

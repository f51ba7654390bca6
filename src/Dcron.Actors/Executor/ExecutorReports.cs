using Akka.Actor;
using Akka.Event;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Executor.Starts;
using Dcron.Actors.History;
using Dcron.Actors.Primitives;
using Dcron.Actors.Wire;
using Dcron.Runners.Shell.Shim;

namespace Dcron.Actors.Executor;

/// <summary>
/// Sends an executor's reports to the scheduler and the history until each acknowledges them. A result is written to
/// the start ledger before it is sent.
/// </summary>
internal sealed class ExecutorReports(
    ExecutorLedger ledger,
    StartLedger starts,
    Shims? shims,
    Incarnation self,
    ILoggingAdapter log
)
{
    private const int MaxReportsPerMessage = 500;

    private readonly HistoryOutbox history = new();
    private readonly List<Report> pending = [];
    private readonly ReportRetry retry = new();

    /// <summary>Whether a pending report answers an order, so that a user's command may be waiting for it.</summary>
    public bool HasAnswer { get; private set; }

    /// <summary>
    /// Queues a report. Returns true for the first pending one, in which case the caller must schedule
    /// <see cref="Send"/>.
    /// </summary>
    public bool Add(Report report)
    {
        pending.Add(report);
        HasAnswer |= report is Report.Disarmed or Report.DisarmRefused;
        return pending.Count == 1;
    }

    /// <summary>
    /// Records an attempt's result, whether or not it ran. The return value is as for <see cref="Add"/>.
    /// </summary>
    public bool AddResult(ArmedAttempt attempt, AttemptResult result, string output, long cut)
    {
        ledger.Finish(attempt.Id, result);
        if (result.StartedAt is not null)
            starts.RecordResult(attempt.Id, result);
        foreach (
            var id in history.Add(
                new AttemptRecord(attempt.Id, attempt.Trigger, attempt.Revision, result, output, cut, attempt.History)
                {
                    ToStartAt = attempt.ToStartAt,
                    PlannedAt = attempt.PlannedAt,
                    Request = attempt.Request,
                }
            )
        )
        {
            log.Error("The history has been unavailable for too long: attempt {0} will not be recorded.", id);
            if (ledger.RecordHistoryAck(id))
                Settle(id);
        }

        return Add(new Report.Finished(attempt.Id, result));
    }

    public void Send(IActorRef scheduler)
    {
        starts.Flush();
        var parts = ForwardingRef.IsRemote(scheduler)
            ? MessageBudget.Split(pending, MaxReportsPerMessage, MessageSize.Of)
            : pending.InBatches(MaxReportsPerMessage);
        foreach (var part in parts)
            scheduler.Tell(new ReportBatch(ledger.Term, self, part));
        pending.Clear();
        HasAnswer = false;
    }

    /// <summary>
    /// Queues all unacknowledged results for a new scheduler session. The return value is as for <see cref="Add"/>.
    /// </summary>
    public bool RequeueAll(DateTimeOffset now)
    {
        pending.Clear();
        retry.Restart(now);
        return AddUnacknowledged(DateTimeOffset.MaxValue);
    }

    /// <summary>
    /// Requeues results whose acknowledgement is overdue. The return value is as for <see cref="Add"/>.
    /// </summary>
    public bool RequeueOverdue(DateTimeOffset now)
    {
        if (retry.GetResendCutoff(now) is not { } endedBefore)
            return false;
        var any = AddUnacknowledged(endedBefore);
        retry.ScheduleNext(any, now);
        return any;
    }

    public void HandleSchedulerAcknowledgement(AttemptId id)
    {
        if (ledger.RecordSchedulerAck(id))
            Settle(id);
    }

    /// <summary>Returns false if the batch was already acknowledged.</summary>
    public bool HandleHistoryAcknowledgement(long number)
    {
        if (history.Acknowledge(number) is not { } batch)
            return false;
        foreach (var record in batch.Attempts)
            if (ledger.RecordHistoryAck(record.Id))
                Settle(record.Id);
        return true;
    }

    public void SendHistory(IReadOnlyList<ICanTell> targets, DateTimeOffset now, IActorRef sender)
    {
        if (targets.Count == 0)
            return;
        foreach (var send in history.TakeDue(now))
            targets[send.Target % targets.Count]
                .Tell(new RecordAttempts(self, send.Batch.Number, send.Batch.Attempts), sender);
    }

    /// <summary>
    /// A shim drops a result only after the start ledger has recorded that it is settled, or a successor would report
    /// it without output.
    /// </summary>
    public void FlushSettled()
    {
        starts.Flush();
        shims?.ForgetSettled();
    }

    private void Settle(AttemptId id)
    {
        starts.RecordSettled(id);
        shims?.Settle(id);
    }

    private bool AddUnacknowledged(DateTimeOffset endedBefore)
    {
        var unacknowledged = ledger.GetUnacknowledged(endedBefore);
        pending.AddRange(unacknowledged);
        return unacknowledged.Count > 0;
    }
}

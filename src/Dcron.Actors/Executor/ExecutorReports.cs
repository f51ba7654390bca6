using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Executor.Starts;
using Dcron.Actors.History;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Executor;

/// <summary>Sends an executor's reports to the scheduler and the history until each acknowledges them. A result is
/// written to the start ledger before it is sent.</summary>
internal sealed class ExecutorReports(
    ExecutorLedger ledger,
    StartLedger startLedger,
    Shims? shims,
    Incarnation ownIncarnation,
    SchedulerConnection connection,
    IPeers peers,
    IActorRef executor,
    TimeProvider clock,
    ILoggingAdapter log
)
{
    /// <summary>An executor that sends this many reports within a second paces its batches.</summary>
    internal const int BusyReportCount = 100;

    internal static readonly TimeSpan BusyBatchInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>How long reports wait behind the requests of a burst. A longer queue is an overload, which must not
    /// hold back its results.</summary>
    internal static readonly TimeSpan MaxBurstDelay = TimeSpan.FromSeconds(3);

    private const int MaxReportsPerMessage = 500;

    private readonly HistoryOutbox historyOutbox = new();
    private readonly List<Report> pendingReports = [];
    private readonly ResendBackoff resendBackoff = new(maxBackoff: TimeSpan.FromMinutes(1), Random.Shared);

    /// <summary>Whether a pending report answers a disarm order. A user's command may be waiting for that report, so it
    /// must not be delayed.</summary>
    private bool hasPendingOrderReply;

    /// <summary>Whether the result of other work than a request is pending. It is no part of a burst, so it does not
    /// wait for one.</summary>
    private bool hasPendingCommandResult;

    private DateTimeOffset countedSince;
    private int recentReportCount;
    private DateTimeOffset nextBatchAt;
    private DateTimeOffset? burstBeganAt;
    private DateTimeOffset lastHeldAt;

    /// <summary>Null if no report is being delayed.</summary>
    public DateTimeOffset? BatchDeadline { get; private set; }

    public void Add(Report report)
    {
        pendingReports.Add(report);
        hasPendingOrderReply |= report is Report.Disarmed or Report.DisarmRefused;
        // Flush through the mailbox, so that reports from already queued messages join the same batch.
        if (pendingReports.Count == 1)
            executor.Tell(Flush.Instance);
    }

    /// <summary>Records an attempt's result, whether or not it ran.</summary>
    public void AddResult(ArmedAttempt attempt, AttemptResult result, string output = "", long cut = 0)
    {
        if (attempt.LineDigest is not null)
            result = LineConditions.Classify(attempt.Work, result, output);
        ledger.RecordResult(attempt.Id, result);
        if (result.StartedAt is not null)
            startLedger.RecordResult(attempt.Id, result);
        foreach (
            var id in historyOutbox.Add(
                new AttemptRecord(attempt.Id, attempt.Trigger, attempt.Revision, result, output, cut, attempt.History)
                {
                    ExpectedStartAt = attempt.ExpectedStartAt,
                    PlannedAt = attempt.PlannedAt,
                    ManualRunRequest = attempt.Request,
                }
            )
        )
        {
            log.Error("The history has been unavailable for too long: attempt {0} will not be recorded.", id);
            if (ledger.RecordHistoryAck(id))
                MarkFullyAcknowledged(id);
        }

        hasPendingCommandResult |= attempt.Work is not HttpWork;
        Add(new Report.Finished(attempt.Id, result));
    }

    // Each batch causes durable writes in the journal and the history, which cost far more than the reports in them.
    public void SendOrDelayReports()
    {
        var now = clock.Now();
        if (IsBurstStarting(now) && !hasPendingCommandResult && (BatchDeadline is null || BatchDeadline <= now))
            (lastHeldAt, nextBatchAt, BatchDeadline) = (now, now + BusyBatchInterval, null);
        if (!hasPendingOrderReply && !now.HasReachedDeadline(nextBatchAt, BusyBatchInterval))
        {
            if (BatchDeadline is not null)
                return;

            // Wake the executor, which sets the timer for BatchDeadline when it next starts due attempts.
            BatchDeadline = nextBatchAt;
            executor.Tell(Wake.Instance);
            return;
        }

        PlanNextBatch(now);
        SendPendingReports();
    }

    private bool IsBurstStarting(DateTimeOffset now)
    {
        burstBeganAt = ledger.QueuedRequestCount < BusyReportCount ? null : burstBeganAt ?? now;
        return burstBeganAt is { } began && !now.HasReachedDeadline(began + MaxBurstDelay, MaxBurstDelay);
    }

    // A quiet executor reports at once, so that dependent jobs and waiting users are not delayed for nothing.
    private void PlanNextBatch(DateTimeOffset now)
    {
        var second = TimeSpan.FromSeconds(1);
        if (now.HasReachedDeadline(countedSince + second, second))
        {
            countedSince = now;
            recentReportCount = 0;
        }

        recentReportCount += pendingReports.Count;
        nextBatchAt = recentReportCount >= BusyReportCount ? now + BusyBatchInterval : now;
    }

    private void SendPendingReports()
    {
        BatchDeadline = null;
        var scheduler = connection.Scheduler;
        startLedger.Flush();
        var parts = ForwardingRef.IsRemote(scheduler)
            ? MessageBudget.SplitIntoBatches(pendingReports, MaxReportsPerMessage, MessageSize.Of)
            : pendingReports.InBatches(MaxReportsPerMessage);
        foreach (var part in parts)
            scheduler.Tell(new ReportBatch(ledger.Term, ownIncarnation, part));
        pendingReports.Clear();
        hasPendingOrderReply = false;
        hasPendingCommandResult = false;
        SendHistoryRecords();
    }

    /// <summary>Queues all unacknowledged results for a new scheduler session.</summary>
    public void RequeueAll(DateTimeOffset now)
    {
        pendingReports.Clear();
        resendBackoff.ResetBackoff(now);
        RequeueUnacknowledged(DateTimeOffset.MaxValue);
    }

    /// <summary>Requeues results whose acknowledgement is overdue.</summary>
    public void RequeueOverdue(DateTimeOffset now)
    {
        // Results that waited behind a burst were sent later than they ended.
        var held = (now - lastHeldAt).Duration() < MaxBurstDelay ? MaxBurstDelay : TimeSpan.Zero;
        if (resendBackoff.GetResendCutoff(now) is { } endedBefore)
            resendBackoff.ScheduleNext(RequeueUnacknowledged(endedBefore - held), now);
    }

    public void HandleSchedulerAcknowledgement(AttemptId id)
    {
        if (ledger.RecordSchedulerAck(id))
            MarkFullyAcknowledged(id);
    }

    /// <summary>Returns false if the batch was already acknowledged.</summary>
    public bool HandleHistoryAcknowledgement(long number)
    {
        if (historyOutbox.Acknowledge(number) is not { } batch)
            return false;
        foreach (var record in batch.Attempts)
            if (ledger.RecordHistoryAck(record.Id))
                MarkFullyAcknowledged(record.Id);
        SendHistoryRecords();
        return true;
    }

    public void SendHistoryRecords()
    {
        // A backlog does not wait for the next batch of reports, or pacing would limit the history's throughput.
        if (BatchDeadline is not null && (!historyOutbox.IsBacklogged || IsBurstStarting(clock.Now())))
            return;
        var targets = peers.GetHistoryActors();
        if (targets.Count == 0)
            return;
        foreach (var send in historyOutbox.TakeBatchesToSend(clock.Now()))
            targets[send.TargetNodeIndex % targets.Count]
                .Tell(new RecordAttempts(ownIncarnation, send.Batch.Number, send.Batch.Attempts), executor);
    }

    /// <summary>A shim drops a result only after the start ledger has recorded its acknowledgement. Otherwise the next
    /// process would report it without output.</summary>
    public void FlushAcknowledgedAttempts()
    {
        startLedger.Flush();
        shims?.ReleaseAcknowledgedResults();
    }

    private void MarkFullyAcknowledged(AttemptId id)
    {
        startLedger.RecordResultAcknowledged(id);
        shims?.MarkResultAcknowledged(id);
    }

    private bool RequeueUnacknowledged(DateTimeOffset endedBefore)
    {
        var unacknowledged = ledger.GetUnacknowledgedResults(endedBefore);
        pendingReports.AddRange(unacknowledged);
        if (unacknowledged.Count > 0)
            executor.Tell(Flush.Instance);
        return unacknowledged.Count > 0;
    }

    /// <summary>To the executor: call <see cref="SendOrDelayReports"/>.</summary>
    public sealed class Flush
    {
        public static readonly Flush Instance = new();
    }
}

using Akka.Actor;
using Akka.Event;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Protocol;
using Dcron.Actors.Telemetry;

namespace Dcron.Actors.History;

/// <summary>
/// Writes and reads the history, at /user/history on every scheduler node. Executors and partitions send it results,
/// and clients query it. It runs one write at a time. Queued batches are unacknowledged, so after a crash their senders
/// resend them, to this node or another. It never delays a launch.
/// </summary>
public sealed class HistoryActor : UntypedActor
{
    private const int MaxPage = 1_000;
    private const int JobsPerStep = 20;
    private const int RowsPerJob = 200;
    private const int RowsPerStep = 2_000;
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan EvictionReportedFor = TimeSpan.FromDays(1);
    private static readonly TimeSpan InitialBackoff = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(30);

    private readonly IExecutionStore store;
    private readonly TimeProvider clock;
    private readonly TimeSpan maxAge;
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly CancellationTokenSource shutdown = new();
    private readonly CancellationToken stopping;
    private readonly WriteQueue queue = new(maxBytes: 64L * 1024 * 1024);
    private readonly TrimPlan trims = new();
    private readonly Deletions deletions = new();
    private readonly Queue<(DeleteOutput Asked, IActorRef Asker)> outputDeletions = [];
    private readonly CleanupFailures cleanup = new();
    private readonly BatchCoalescer coalescer = new();
    private readonly ITimer minuteTimer;
    private readonly ITimer retryTimer;

    private Task opening = Task.CompletedTask;
    private bool isOpen;
    private bool isBusy;
    private bool isBackingOff;
    private bool isTrimming;
    private bool needsMaintenance = true;
    private bool mayHaveExpiredRows;
    private long rejectedBatches;
    private HistoryEviction? loggedEviction;
    private (long Count, string Latest) rejectedRecords = (0, "");
    private TimeSpan backoff = InitialBackoff;
    private (string Reason, DateTimeOffset Since, int Times)? failure;
    private List<WriteQueue.Batch> writing = [];

    /// <param name="maxAge">The maximum age of a finished record, or zero for no age limit.</param>
    public HistoryActor(IExecutionStore store, TimeProvider clock, TimeSpan maxAge)
    {
        this.store = store;
        this.clock = clock;
        this.maxAge = maxAge;
        stopping = shutdown.Token;
        var self = Self;
        minuteTimer = clock.CreateTimer(_ => self.Tell(MinutePassed.Instance), null, Minute, Minute);
        retryTimer = clock.CreateTimer(
            _ => self.Tell(RetryDue.Instance),
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );
    }

    protected override void PreStart() => StartNextOperation();

    protected override void PostStop()
    {
        minuteTimer.Dispose();
        retryTimer.Dispose();
        shutdown.Cancel();
        shutdown.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case RecordAttempts m:
                EnqueueBatch(m.Number, new AttemptsRecorded(m.From, m.Number), m.Records, []);
                break;
            case RecordFromScheduler m:
                EnqueueBatch(m.Number, new SchedulerRecorded(m.Number), m.Attempts, m.Skips);
                break;
            case ListExecutions m:
                Read(async () =>
                    HistoryReplies.ForPage(
                        await store.ListAsync(m.Job, m.Cursor, Math.Clamp(m.Limit, 1, MaxPage), stopping),
                        id => ExecutionCursor.After(id).ToString()
                    )
                );
                break;
            case SearchExecutions m:
                Read(async () =>
                    HistoryReplies.ForPage(
                        await store.SearchAsync(m.Query, m.Cursor, Math.Clamp(m.Limit, 1, MaxPage), stopping),
                        id => id.ToString()
                    )
                );
                break;
            case ReadChart m:
                Read(async () => new ChartRead(await store.ChartAsync(m, stopping)));
                break;
            case FindExecution m:
                Read(async () => HistoryReplies.ForExecution(await store.FindAsync(m.Id, stopping)));
                break;
            case ReadRange m:
                Read(async () =>
                    HistoryReplies.ForRange(m, await store.ReadRangeAsync(m.Job, m.After, m.Through, stopping))
                );
                break;
            case ReadSummary m when ForwardingRef.IsRemote(Sender) is var isRemote:
                Read(async () =>
                    HistoryReplies.ForSummaries(m, await store.SummarizeAsync(m.After, m.Through, stopping), isRemote)
                );
                break;
            case DeleteHistory m:
                deletions.Add(m.Job, Sender);
                StartNextOperation();
                break;
            case DeleteOutput m:
                outputDeletions.Enqueue((m, Sender));
                StartNextOperation();
                break;
            case TrimJobs m:
                trims.RequestTrim(m.Jobs);
                break;
            case AskHistoryHealth:
                Sender.Tell(GetHealth());
                break;
            case OperationDone m when ReferenceEquals(m.Owner, this):
                HandleOperationDone(m);
                break;
            case OperationDone:
                break; // From an instance before a restart. Its batches will be resent.
            case RetryDue:
                isBackingOff = false;
                StartNextOperation();
                break;
            case MinutePassed:
                OnMinutePassed();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private HistoryHealth GetHealth() =>
        new(failure?.Reason, failure?.Since, failure?.Times ?? 0, queue.Count)
        {
            Refused = rejectedRecords.Count,
            LatestRefusal = rejectedRecords.Latest,
            ReadsPacks = true,
            LowSpace = store.LowSpaceWarning,
            CleanupFailure = cleanup.Warning,
            Summarizes = true,
            Eviction =
                store.LastEviction is { } last && clock.GetUtcNow() - last.At < EvictionReportedFor ? last.Warning : "",
        };

    private void HandleOperationDone(OperationDone done)
    {
        if (done.WasTrimming)
            isTrimming = false;
        else
            isBusy = false;
        done.Then();
        StartNextOperation();
    }

    private void EnqueueBatch(
        long number,
        object ack,
        IReadOnlyList<AttemptRecord> attempts,
        IReadOnlyList<SkipRecord> skips
    )
    {
        if (!queue.TryEnqueue(Sender, number, ack, attempts, skips))
            rejectedBatches++;
        else
            StartNextOperation();
    }

    // Reads do not wait for writes. They wait for the store to open, and fail if opening fails.
    private void Read(Func<Task<object>> read)
    {
        var opened = opening;
        _ = Task.Run(
                async () =>
                {
                    await opened;
                    return await read();
                },
                stopping
            )
            .PipeTo(Sender, Self, failure: e => new HistoryFailed(GetInnermostMessage(e)));
    }

    /// <summary>
    /// Starts the next store operation, if idle: open, write or trim. Trimming starts between writes and never blocks
    /// them.
    /// </summary>
    private void StartNextOperation()
    {
        if (isBusy || isBackingOff)
            return;
        if (
            isOpen
            && !isTrimming
            && writing.Count == 0
            && (deletions.HasPending || needsMaintenance || mayHaveExpiredRows || trims.HasQueuedJobs)
        )
            Trim();
        if (!isOpen)
            Open();
        else if (writing.Count == 0 && outputDeletions.TryDequeue(out var next))
            DeleteOutput(next.Asked, next.Asker);
        else if (writing.Count > 0 || !queue.IsEmpty)
            Write();
    }

    private void DeleteOutput(DeleteOutput asked, IActorRef asker) =>
        TrackOperation(
            Task.Run(() => OutputDeletion.StepAsync(store, asked, stopping), stopping),
            done => asker.Tell(done),
            why => asker.Tell(new HistoryFailed(why))
        );

    private void Open()
    {
        var task = RunInBackground(store.InitializeAsync);
        opening = task;
        TrackOperation(task, _ => OnOpened(), OnFailed);
    }

    private void OnOpened()
    {
        isOpen = true;
        if (writing.Count == 0)
            ClearFailure();
    }

    private void Write()
    {
        if (writing.Count == 0)
            writing = queue.DequeueForWrite();
        var batches = writing;
        var began = clock.GetTimestamp();
        TrackOperation(
            Task.Run(
                async () =>
                {
                    var refusals = await BatchBisector.WriteAsync(
                        store,
                        coalescer.MergeAttempts(batches),
                        BatchCoalescer.MergeSkips(batches),
                        stopping
                    );
                    JournalMeters.RecordHistoryWrite(clock.GetElapsedTime(began));
                    return refusals;
                },
                stopping
            ),
            OnWritten,
            OnFailed
        );
    }

    private void OnWritten(IReadOnlyList<string> refusals)
    {
        foreach (var refusal in refusals)
            log.Error("{0}", refusal);
        if (refusals.Count > 0)
            rejectedRecords = (rejectedRecords.Count + refusals.Count, refusals[^1]);

        var now = clock.GetUtcNow();
        foreach (var batch in writing)
        {
            foreach (var attempt in batch.Attempts)
                trims.RecordAttempt(attempt, now);
            foreach (var skip in batch.Skips)
                trims.RecordSkip(skip, now);
            batch.Sender.Tell(batch.Ack);
        }

        queue.Release(writing);
        writing = [];
        ClearFailure();
    }

    private void ClearFailure()
    {
        backoff = InitialBackoff;
        if (failure is not { } past)
            return;
        failure = null;
        log.Info("History writes resumed after {0:0} s", (clock.GetUtcNow() - past.Since).TotalSeconds);
    }

    private void OnFailed(string reason)
    {
        isOpen = false;
        isBackingOff = true;
        retryTimer.Change(backoff, Timeout.InfiniteTimeSpan);
        backoff = backoff * 2 > MaxBackoff ? MaxBackoff : backoff * 2;
        if (failure is null)
            log.Warning(
                "Cannot write the history; retrying until it succeeds. Job starts are not delayed. {0}",
                reason
            );
        failure = (reason, failure?.Since ?? clock.GetUtcNow(), (failure?.Times ?? 0) + 1);
    }

    private void Trim()
    {
        var now = clock.GetUtcNow();
        if (deletions.HasPending)
        {
            var job = deletions.Next;
            StartTrimming(
                Task.Run(
                    () =>
                        store.TrimAsync(
                            new Dictionary<JobId, HistoryPolicy> { [job] = Deletions.KeepNothing },
                            now,
                            RowsPerStep,
                            stopping
                        ),
                    stopping
                ),
                left =>
                {
                    if (left.Count == 0)
                        deletions.Complete(job, new HistoryDeleted(job));
                },
                reason => deletions.Complete(job, new HistoryFailed(reason))
            );
        }
        else if (needsMaintenance)
        {
            needsMaintenance = false;
            StartCleanup(CleanupTask.Tidy, [], RunInBackground(store.RunMaintenanceAsync), _ => LogEviction());
        }
        else if (trims.HasQueuedJobs)
        {
            var jobs = trims.TakeStep(JobsPerStep);
            StartCleanup(
                CleanupTask.TrimJobs,
                jobs.Keys,
                Task.Run(() => store.TrimAsync(jobs, now, RowsPerJob, stopping), stopping),
                trims.Requeue
            );
        }
        else
        {
            var trimming = Task.Run(() => store.TrimOlderAsync(now - maxAge, RowsPerStep, stopping), stopping);
            StartCleanup(CleanupTask.TrimByAge, [], trimming, deleted => mayHaveExpiredRows = deleted >= RowsPerStep);
        }
    }

    private void StartCleanup<T>(CleanupTask kind, IReadOnlyCollection<JobId> jobs, Task<T> task, Action<T> then) =>
        StartTrimming(
            task,
            result =>
            {
                cleanup.RecordSuccess(kind, jobs);
                then(result);
            },
            reason => OnCleanupFailed(kind, jobs, reason)
        );

    // Writes continue. If the store is down, the next write reports it.
    private void OnCleanupFailed(CleanupTask kind, IReadOnlyCollection<JobId> jobs, string reason)
    {
        cleanup.RecordFailure(kind, reason, clock.GetUtcNow(), jobs);
        log.Warning("History cleanup failed; retrying in a minute. {0}", reason);
        if (kind == CleanupTask.Tidy)
            return;
        mayHaveExpiredRows = false;
        trims.Postpone(jobs);
    }

    private void LogEviction()
    {
        if (store.LastEviction is { } eviction && eviction != loggedEviction)
            log.Warning("{0}", (loggedEviction = eviction).Warning);
    }

    private void OnMinutePassed()
    {
        if (failure is { } f)
            log.Warning(
                "History writes have been failing for {0:0} s. {1}",
                (clock.GetUtcNow() - f.Since).TotalSeconds,
                f.Reason
            );
        if (rejectedBatches > 0)
            log.Warning(
                "The history write queue is full and rejected {0} batches in the last minute; their senders will retry",
                rejectedBatches
            );
        rejectedBatches = 0;
        LogEviction();
        mayHaveExpiredRows |= maxAge > TimeSpan.Zero;
        needsMaintenance = true;
        trims.Plan(clock.GetUtcNow(), store.ShouldPostponeTrimming, store.HasPacks);
        StartNextOperation();
    }

    private Task<bool> RunInBackground(Func<CancellationToken, Task> work) =>
        Task.Run(
            async () =>
            {
                await work(stopping);
                return true;
            },
            stopping
        );

    private void StartTrimming<T>(Task<T> task, Action<T> then, Action<string> failed) =>
        TrackOperation(task, then, failed, trimming: true);

    private void TrackOperation<T>(Task<T> task, Action<T> then, Action<string> failed, bool trimming = false)
    {
        if (trimming)
            isTrimming = true;
        else
            isBusy = true;
        _ = task.PipeTo(
            Self,
            Self,
            result => new OperationDone(this, trimming, () => then(result)),
            e => new OperationDone(this, trimming, () => failed(GetInnermostMessage(e)))
        );
    }

    private static string GetInnermostMessage(Exception e) =>
        e is AggregateException { InnerException: { } inner } ? GetInnermostMessage(inner) : e.Message;

    /// <summary>A store operation has finished. <paramref name="Then"/> runs in the actor.</summary>
    private sealed record OperationDone(HistoryActor Owner, bool WasTrimming, Action Then)
        : INoSerializationVerificationNeeded,
            IDeadLetterSuppression;

    private sealed record RetryDue : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static readonly RetryDue Instance = new();
    }

    private sealed record MinutePassed : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static readonly MinutePassed Instance = new();
    }
}

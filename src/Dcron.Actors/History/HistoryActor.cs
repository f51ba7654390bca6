using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Protocol;
using Dcron.Actors.Telemetry;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.History;

/// <summary>Writes and reads the history, at /user/history on every scheduler node. Executors and partitions send it
/// results, and clients query it. It runs one write at a time. Queued batches are unacknowledged, so after a crash
/// their senders resend them, to this node or another. It never delays a launch.</summary>
public sealed class HistoryActor : UntypedActor
{
    private const int MaxPageSize = 1_000;
    private const int MaxRowsTrimmedPerJob = 200;
    private const int RowsPerTrimStep = 2_000;
    private static readonly TimeSpan MaintenanceInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan EvictionWarningDuration = TimeSpan.FromDays(1);
    private static readonly TimeSpan InitialBackoff = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(30);

    private readonly IExecutionStore store;
    private readonly TimeProvider clock;
    private readonly TimeSpan? maxAge;
    private readonly FormatGate? formats;
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly CancellationTokenSource shutdownSource = new();
    private readonly CancellationToken shutdownToken;
    private readonly WriteQueue writeQueue = new(maxBytes: 64L * 1024 * 1024);
    private readonly TrimPlan trimPlan = new();
    private readonly HistoryDeletionQueue deletions = new();
    private readonly Queue<(DeleteOutput Asked, IActorRef Asker)> outputDeletions = [];
    private readonly CleanupFailures cleanupFailures = new();
    private readonly BatchCoalescer coalescer = new();
    private readonly ITimer minuteTimer;
    private readonly ITimer retryTimer;

    private Task openStoreTask = Task.CompletedTask;
    private bool isStoreOpen;
    private bool isBusy;
    private bool isBackingOff;
    private bool isTrimming;
    private bool needsMaintenance = true;
    private bool mayHaveExpiredRows;
    private TrimDeletedJobs? pendingDeletedJobsTrim;
    private bool mayNeedMigration = true;
    private DateTimeOffset? migratedThrough;
    private long rejectedBatchCount;
    private HistoryEviction? loggedEviction;
    private string? loggedCountingFailure;
    private (long Count, string Latest) rejectedRecords = (0, "");
    private TimeSpan backoff = InitialBackoff;
    private long failedAt;
    private (string Reason, DateTimeOffset Since, int Times)? currentWriteFailure;
    private List<WriteQueue.Batch> batchesBeingWritten = [];

    /// <param name="maxAge">The maximum age of a finished record, zero for no age limit, or null for
    /// <see cref="DefaultRetention"/>.</param>
    /// <param name="formats">If null, the store is never migrated.</param>
    public HistoryActor(IExecutionStore store, TimeProvider clock, TimeSpan? maxAge, FormatGate? formats)
    {
        this.store = store;
        this.clock = clock;
        this.maxAge = maxAge;
        this.formats = formats;
        shutdownToken = shutdownSource.Token;
        var self = Self;
        minuteTimer = CreateTimer(MinutePassed.Instance, MaintenanceInterval);
        retryTimer = CreateTimer(RetryDue.Instance, Timeout.InfiniteTimeSpan);

        ITimer CreateTimer(object message, TimeSpan period) =>
            clock.CreateTimer(_ => self.Tell(message), null, period, period);
    }

    protected override void PreStart() => StartNextOperation();

    protected override void PostStop()
    {
        minuteTimer.Dispose();
        retryTimer.Dispose();
        shutdownSource.Cancel();
        shutdownSource.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case RecordAttempts m:
                EnqueueBatch(m.BatchNumber, new AttemptsRecorded(m.Sender, m.BatchNumber), m.Records, []);
                break;
            case RecordFromScheduler m:
                EnqueueBatch(m.BatchNumber, new SchedulerRecorded(m.BatchNumber), m.Attempts, m.Skips);
                break;
            case ListExecutions m:
                RunQueryAndReply(async () =>
                    HistoryReplies.ForPage(
                        await store.ListAsync(m.Job, m.Cursor, Math.Clamp(m.Limit, 1, MaxPageSize), shutdownToken),
                        id => ExecutionCursor.AfterExecution(id).ToString()
                    )
                );
                break;
            case SearchExecutions m:
                RunQueryAndReply(async () =>
                    HistoryReplies.ForPage(
                        await SummarizedReads.SearchAsync(
                            store,
                            m with
                            {
                                Limit = Math.Clamp(m.Limit, 1, MaxPageSize),
                            },
                            shutdownToken
                        ),
                        id => id.ToString()
                    )
                );
                break;
            case ReadChart m:
                RunQueryAndReply(async () => new ChartRead(await store.ReadChartAsync(m, shutdownToken)));
                break;
            case FindExecution m:
                RunQueryAndReply(async () =>
                    HistoryReplies.ForExecution(await SummarizedReads.FindAsync(store, m, shutdownToken), m.Node)
                );
                break;
            case ReadRange m:
                RunQueryAndReply(async () =>
                    HistoryReplies.ForRange(m, await SummarizedReads.ReadRangeAsync(store, m, shutdownToken))
                );
                break;
            case ReadSummary m when ForwardingRef.IsRemote(Sender) is var isRemote:
                RunQueryAndReply(async () =>
                {
                    var summaries = await store.SummarizeAsync(m.After, m.Through, shutdownToken);
                    return HistoryReplies.ForSummaries(m, summaries, isRemote);
                });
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
                trimPlan.RequestTrim(m.Jobs);
                break;
            case TrimDeletedJobs m:
                pendingDeletedJobsTrim = maxAge is null ? m : null;
                break;
            case AskHistoryHealth:
                ReopenStoreEarly();
                Sender.Tell(GetHealth());
                break;
            case OperationDone m when ReferenceEquals(m.Owner, this):
                HandleOperationDone(m);
                break;
            case OperationDone:
                break; // From an instance before a restart. Its batches will be resent.
            case RetryDue:
                EndBackoff();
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
        new(currentWriteFailure?.Reason, currentWriteFailure?.Since, currentWriteFailure?.Times ?? 0, writeQueue.Count)
        {
            Refused = rejectedRecords.Count,
            LatestRefusal = rejectedRecords.Latest,
            ReadsPacks = true,
            LowSpace = store.LowSpaceWarning,
            CleanupFailure = cleanupFailures.Warning,
            Summarizes = true,
            Eviction =
                store.LastEviction is { } last && clock.GetUtcNow() - last.EvictedAt < EvictionWarningDuration
                    ? last.Warning
                    : "",
        };

    private void HandleOperationDone(OperationDone done)
    {
        if (done.WasTrimming)
            isTrimming = false;
        else
            isBusy = false;
        done.Continuation();
        StartNextOperation();
    }

    private void EnqueueBatch(
        long number,
        object ack,
        IReadOnlyList<AttemptRecord> attempts,
        IReadOnlyList<SkipRecord> skips
    )
    {
        if (!writeQueue.TryEnqueue(Sender, number, ack, attempts, skips))
            rejectedBatchCount++;
        else
            StartNextOperation();
    }

    // Reads do not wait for writes. They wait for the store to open, and fail if opening fails.
    private void RunQueryAndReply(Func<Task<object>> read)
    {
        ReopenStoreEarly();
        var opened = openStoreTask;
        var reading = RunOnThreadPool(async () =>
        {
            await opened;
            return await read();
        });
        _ = reading.PipeTo(Sender, Self, failure: e => new HistoryFailed(GetInnermostMessage(e)));
    }

    // The store may be back long before the backoff ends, and a caller must not keep getting a past failure.
    private void ReopenStoreEarly()
    {
        if (isBackingOff && openStoreTask.IsFaulted && clock.GetElapsedTime(failedAt) >= InitialBackoff)
            EndBackoff();
    }

    private void EndBackoff()
    {
        isBackingOff = false;
        StartNextOperation();
    }

    /// <summary>Starts the next store operation, if idle: open, write or trim. Trimming starts between writes and never
    /// blocks them.</summary>
    private void StartNextOperation()
    {
        if (isBusy || isBackingOff)
            return;
        if (isStoreOpen && !isTrimming && batchesBeingWritten.Count == 0)
            StartNextTrimStep();
        if (!isStoreOpen)
            OpenStore();
        else if (batchesBeingWritten.Count == 0 && outputDeletions.TryDequeue(out var next))
            DeleteOutput(next.Asked, next.Asker);
        else if (batchesBeingWritten.Count > 0 || !writeQueue.IsEmpty)
            WriteQueuedBatches();
    }

    private void DeleteOutput(DeleteOutput asked, IActorRef asker)
    {
        var deleting = RunOnThreadPool(() => OutputDeletion.DeleteNextPageAsync(store, asked, shutdownToken));
        TrackOperation(deleting, done => asker.Tell(done), why => asker.Tell(new HistoryFailed(why)));
    }

    private void OpenStore()
    {
        var task = RunInBackground(store.InitializeAsync);
        openStoreTask = task;
        TrackOperation(task, _ => OnStoreOpened(), OnOpenOrWriteFailed);
    }

    private void OnStoreOpened()
    {
        isStoreOpen = true;
        if (batchesBeingWritten.Count == 0)
            ClearFailure();
    }

    private void WriteQueuedBatches()
    {
        if (batchesBeingWritten.Count == 0)
            batchesBeingWritten = writeQueue.DequeueForWrite();
        var batches = batchesBeingWritten;
        var began = clock.GetTimestamp();
        var writing = RunOnThreadPool(async () =>
        {
            var attempts = coalescer.MergeAttempts(batches);
            var skips = BatchCoalescer.MergeSkips(batches);
            var refusals = await BatchBisector.WriteAsync(store, attempts, skips, shutdownToken);
            JournalMeters.RecordHistoryWrite(clock.GetElapsedTime(began));
            return refusals;
        });
        TrackOperation(writing, OnBatchesWritten, OnOpenOrWriteFailed);
    }

    private void OnBatchesWritten(IReadOnlyList<string> refusals)
    {
        foreach (var refusal in refusals)
            log.Error("{0}", refusal);
        if (refusals.Count > 0)
            rejectedRecords = (rejectedRecords.Count + refusals.Count, refusals[^1]);

        var now = clock.GetUtcNow();
        foreach (var batch in batchesBeingWritten)
        {
            foreach (var attempt in batch.Attempts)
                trimPlan.RecordAttempt(attempt, now);
            foreach (var skip in batch.Skips)
                trimPlan.RecordSkip(skip, now);
            batch.Sender.Tell(batch.Ack);
        }

        writeQueue.Release(batchesBeingWritten);
        batchesBeingWritten = [];
        ClearFailure();
    }

    private void ClearFailure()
    {
        backoff = InitialBackoff;
        if (currentWriteFailure is not { } past)
            return;
        currentWriteFailure = null;
        log.Info("History writes resumed after {0:0} s", (clock.GetUtcNow() - past.Since).TotalSeconds);
    }

    private void OnOpenOrWriteFailed(string reason)
    {
        isStoreOpen = false;
        isBackingOff = true;
        failedAt = clock.GetTimestamp();
        retryTimer.Change(backoff, Timeout.InfiniteTimeSpan);
        backoff = backoff * 2 > MaxBackoff ? MaxBackoff : backoff * 2;
        const string CannotWrite =
            "Cannot write the history; retrying until it succeeds. Job starts are not delayed. {0}";
        if (currentWriteFailure is null)
            log.Warning(CannotWrite, reason);
        var since = currentWriteFailure?.Since ?? clock.GetUtcNow();
        currentWriteFailure = (reason, since, (currentWriteFailure?.Times ?? 0) + 1);
    }

    private void StartNextTrimStep()
    {
        var now = clock.GetUtcNow();
        if (deletions.HasPending)
        {
            var job = deletions.NextJob;
            var policies = new Dictionary<JobId, HistoryPolicy> { [job] = HistoryDeletionQueue.KeepNothingPolicy };
            TrackTrimOperation(
                RunOnThreadPool(() => store.TrimAsync(policies, now, RowsPerTrimStep, shutdownToken)),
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
            var maintaining = RunInBackground(store.RunMaintenanceAsync);
            StartCleanup(CleanupTask.StoreMaintenance, [], maintaining, _ => LogStoreWarnings());
        }
        else if (trimPlan.HasQueuedJobs)
        {
            var jobs = trimPlan.DequeueJobBatch(store.JobsPerTrimStep);
            var trimming = RunOnThreadPool(() =>
                maxAge is null
                    ? DefaultRetention.TrimAsync(store, jobs, now, MaxRowsTrimmedPerJob, shutdownToken)
                    : store.TrimAsync(jobs, now, MaxRowsTrimmedPerJob, shutdownToken)
            );
            StartCleanup(CleanupTask.TrimJobs, jobs.Keys, trimming, trimPlan.Requeue);
        }
        else if (mayHaveExpiredRows)
        {
            var before = now - (maxAge ?? DefaultRetention.ClusterMaxAge);
            var except = pendingDeletedJobsTrim?.ExistingJobs ?? [];
            var trimming = RunOnThreadPool(() => store.TrimOlderAsync(before, except, RowsPerTrimStep, shutdownToken));
            StartCleanup(CleanupTask.TrimByAge, [], trimming, OnAgeTrimStepDone);
        }
        else if (mayNeedMigration && formats is not null)
        {
            mayNeedMigration = false;
            var migrating = RunOnThreadPool(() => store.ContinueMigrationAsync(formats, shutdownToken));
            StartCleanup(CleanupTask.Migration, [], migrating, OnMigrationStepDone);
        }
    }

    private void OnAgeTrimStepDone(int deletedRows)
    {
        mayHaveExpiredRows = deletedRows >= RowsPerTrimStep;
        if (!mayHaveExpiredRows)
            pendingDeletedJobsTrim = null;
    }

    private void OnMigrationStepDone(DateTimeOffset? position)
    {
        if (position is null && migratedThrough is not null)
            log.Info("Finished copying the history to the new storage format");
        var hasBegun = position is not null && migratedThrough is null;
        migratedThrough = position;
        mayNeedMigration |= position is not null;
        if (hasBegun)
            LogMigrationProgress();
    }

    private void LogMigrationProgress()
    {
        if (migratedThrough is { } due)
            log.Info(
                "Copying the history to the new storage format while jobs run; reached the runs due at {0:u}",
                due
            );
    }

    private void StartCleanup<T>(CleanupTask kind, IReadOnlyCollection<JobId> jobs, Task<T> task, Action<T> then) =>
        TrackTrimOperation(
            task,
            result =>
            {
                cleanupFailures.RecordSuccess(kind, jobs);
                then(result);
            },
            reason => OnCleanupFailed(kind, jobs, reason)
        );

    // A failed cleanup does not stop writes. If the store is down, the next write reports that.
    private void OnCleanupFailed(CleanupTask kind, IReadOnlyCollection<JobId> jobs, string reason)
    {
        cleanupFailures.RecordFailure(kind, reason, clock.GetUtcNow(), jobs);
        log.Warning("History cleanup failed; retrying in a minute. {0}", reason);
        if (kind is CleanupTask.StoreMaintenance or CleanupTask.Migration)
            return;
        mayHaveExpiredRows = false;
        trimPlan.Postpone(jobs);
    }

    private void LogStoreWarnings()
    {
        if (store.LastEviction is { } eviction && eviction != loggedEviction)
            log.Warning("{0}", (loggedEviction = eviction).Warning);
        var failure = store.CountingFailure;
        if (failure is not null && failure != loggedCountingFailure)
            log.Warning(
                "Cannot count runs as they are written, so the timeline and the run report are slower. "
                    + "Retrying; if this repeats, check the store. Cause: {0}",
                failure
            );
        loggedCountingFailure = failure;
    }

    private void OnMinutePassed()
    {
        if (currentWriteFailure is { } f)
        {
            var seconds = (clock.GetUtcNow() - f.Since).TotalSeconds;
            log.Warning("History writes have been failing for {0:0} s. {1}", seconds, f.Reason);
        }
        if (rejectedBatchCount > 0)
            log.Warning(
                "The history write queue is full and rejected {0} batches in the last minute; their senders will retry",
                rejectedBatchCount
            );
        rejectedBatchCount = 0;
        LogStoreWarnings();
        LogMigrationProgress();
        mayNeedMigration = true;
        mayHaveExpiredRows |= maxAge > TimeSpan.Zero || pendingDeletedJobsTrim is not null;
        needsMaintenance = true;
        trimPlan.QueueJobsDueForTrim(clock.GetUtcNow(), store.ShouldPostponeTrimming, store.HasPacks);
        StartNextOperation();
    }

    private Task<T> RunOnThreadPool<T>(Func<Task<T>> work) => Task.Run(work, shutdownToken);

    private Task<bool> RunInBackground(Func<CancellationToken, Task> work) =>
        RunOnThreadPool(async () =>
        {
            await work(shutdownToken);
            return true;
        });

    private void TrackTrimOperation<T>(Task<T> task, Action<T> then, Action<string> failed) =>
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

    /// <summary>A store operation has finished. <paramref name="Continuation"/> runs in the actor.</summary>
    private sealed record OperationDone(HistoryActor Owner, bool WasTrimming, Action Continuation)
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

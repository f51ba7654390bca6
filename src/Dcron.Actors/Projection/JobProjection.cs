using Dcron.Actors.Protocol;

namespace Dcron.Actors.Projection;

/// <summary>Holds this node's read model, which its <see cref="ProjectionActor"/> builds.</summary>
/// <param name="firstLoadTimeout">How long a reader waits for the first complete read model.</param>
public sealed class JobProjection(TimeSpan firstLoadTimeout, TimeProvider clock) : IJobProjection
{
    private static readonly TimeSpan LocalChangesTimeout = TimeSpan.FromSeconds(2);

    // Limits how fast readers can trigger refreshes of the jobs whose updates the scheduler sends only on request.
    private const double MaxJobRefreshesPerSecond = 4000;

    private volatile PublishedModel latestPublished = new(JobReadModel.Empty, 0);
    private long lastChangeNumber;
    private long nextRefreshTimestamp;
    private volatile int deferredJobCount;
    private int waitingReaderCount;

    public JobReadModel Current
    {
        get
        {
            RefreshDeferredJobs();
            return latestPublished.ReadModel;
        }
    }

    public JobReadModel CurrentWithoutRefresh => latestPublished.ReadModel;

    /// <summary>Called with the number of a change that a reader is waiting for.</summary>
    internal Action<long> OnChangeAwaited { get; set; } = _ => { };

    /// <summary>The number of the last change that was made through this node.</summary>
    internal long LastChangeNumber => Interlocked.Read(ref lastChangeNumber);

    public async Task<JobReadModel> WaitForNewerAsync(JobReadModel seen, CancellationToken cancel)
    {
        Interlocked.Increment(ref waitingReaderCount);
        try
        {
            for (var shown = latestPublished; shown.ReadModel.Version <= seen.Version; shown = latestPublished)
                await shown.ReplacedSignal.Task.WaitAsync(cancel);
            return latestPublished.ReadModel;
        }
        finally
        {
            Interlocked.Decrement(ref waitingReaderCount);
        }
    }

    public async Task<JobReadModel> GetWithLocalChangesAsync(CancellationToken cancel)
    {
        RefreshDeferredJobs();
        var change = LastChangeNumber;
        if (latestPublished.IncludesChange(change))
            return Current;
        OnChangeAwaited(change);
        try
        {
            var timeout = Current.IsFullyLoaded ? LocalChangesTimeout : firstLoadTimeout;
            using var late = new CancellationTokenSource(timeout, clock);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, late.Token);
            for (var shown = latestPublished; !shown.IncludesChange(change); shown = latestPublished)
                await shown.ReplacedSignal.Task.WaitAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            if (Current is { IsFullyLoaded: false, Count: > 0 })
                throw new SchedulerUnavailableException(
                    "The job list is incomplete: some partitions have not sent their jobs to this node. Run 'dcron doctor'."
                );
            if (!Current.IsFullyLoaded)
                throw new SchedulerUnavailableException(
                    $"No scheduler sent this node the job list within {firstLoadTimeout.TotalSeconds:0} s. "
                        + "A failover may be in progress, the journal may be unavailable, or no scheduler node is up."
                );
        }

        return Current;
    }

    public Task<JobReadModel> GetSyncedWithSchedulerAsync(CancellationToken cancel)
    {
        RecordLocalChange();
        return GetWithLocalChangesAsync(cancel);
    }

    /// <summary>Records a possible change made through this node, which later reads must reflect.</summary>
    public void RecordLocalChange() => Interlocked.Increment(ref lastChangeNumber);

    /// <summary>Not thread-safe: call it from one thread at a time.</summary>
    /// <param name="change">The last change made through this node that the read model includes.</param>
    internal void Publish(JobReadModel readModel, long change)
    {
        var before = latestPublished;
        latestPublished = new PublishedModel(readModel, change);
        before.ReplacedSignal.TrySetResult();
    }

    /// <summary>Sets the number of jobs whose runs are updated only when a reader asks.</summary>
    internal void SetDeferredJobCount(int jobs)
    {
        deferredJobCount = jobs;
        if (Volatile.Read(ref waitingReaderCount) > 0)
            RefreshDeferredJobs();
    }

    private void RefreshDeferredJobs()
    {
        if (deferredJobCount == 0)
            return;
        var now = clock.GetTimestamp();
        var at = Interlocked.Read(ref nextRefreshTimestamp);
        var next = now + (long)(Math.Max(1, deferredJobCount / MaxJobRefreshesPerSecond) * clock.TimestampFrequency);
        if (now >= at && Interlocked.CompareExchange(ref nextRefreshTimestamp, next, at) == at)
            OnChangeAwaited(Interlocked.Increment(ref lastChangeNumber));
    }

    private sealed record PublishedModel(JobReadModel ReadModel, long LastChangeNumber)
    {
        public TaskCompletionSource ReplacedSignal { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // Whether a reader can stop waiting for this change. Also true if the model is stale, because without a
        // scheduler the change cannot arrive.
        public bool IncludesChange(long change) =>
            ReadModel.IsFullyLoaded && (LastChangeNumber >= change || ReadModel.StaleSince is not null);
    }
}

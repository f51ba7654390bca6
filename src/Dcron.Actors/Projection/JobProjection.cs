using Dcron.Actors.Protocol;

namespace Dcron.Actors.Projection;

/// <summary>Holds this node's read model, which its <see cref="ProjectionActor"/> builds.</summary>
/// <param name="firstLoadTimeout">How long a reader waits for the first complete read model.</param>
public sealed class JobProjection(TimeSpan firstLoadTimeout, TimeProvider clock) : IJobProjection
{
    private static readonly TimeSpan OwnChangesTimeout = TimeSpan.FromSeconds(2);

    // Rate limit for jobs whose updates the scheduler defers until a reader asks for them.
    private const double ViewsPerSecond = 4000;

    private volatile PublishedModel latest = new(JobReadModel.Empty, 0);
    private long lastChange;
    private long catchUpAt;
    private volatile int withheld;
    private int watchers;

    public JobReadModel Current
    {
        get
        {
            CatchUp();
            return latest.ReadModel;
        }
    }

    public JobReadModel Cached => latest.ReadModel;

    /// <summary>Called with the number of a change that a reader is waiting for.</summary>
    internal Action<long> OnChangeAwaited { get; set; } = _ => { };

    /// <summary>The number of the last change that was made through this node.</summary>
    internal long LastChange => Interlocked.Read(ref lastChange);

    public async Task<JobReadModel> NextAsync(JobReadModel seen, CancellationToken cancel)
    {
        Interlocked.Increment(ref watchers);
        try
        {
            for (var shown = latest; shown.ReadModel.Version <= seen.Version; shown = latest)
                await shown.Replaced.Task.WaitAsync(cancel);
            return latest.ReadModel;
        }
        finally
        {
            Interlocked.Decrement(ref watchers);
        }
    }

    public async Task<JobReadModel> FreshAsync(CancellationToken cancel)
    {
        CatchUp();
        var change = LastChange;
        if (latest.Includes(change))
            return Current;
        OnChangeAwaited(change);
        try
        {
            using var late = new CancellationTokenSource(
                Current.Complete ? OwnChangesTimeout : firstLoadTimeout,
                clock
            );
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, late.Token);
            for (var shown = latest; !shown.Includes(change); shown = latest)
                await shown.Replaced.Task.WaitAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            if (!Current.Complete)
                throw new SchedulerUnavailableException(
                    $"No scheduler sent this node the job list within {firstLoadTimeout.TotalSeconds:0} s. "
                        + "A failover may be in progress, the journal may be unavailable, or no scheduler node is up."
                );
        }

        return Current;
    }

    public Task<JobReadModel> LatestAsync(CancellationToken cancel)
    {
        RecordChange();
        return FreshAsync(cancel);
    }

    /// <summary>Records a possible change made through this node, which later reads must reflect.</summary>
    public void RecordChange() => Interlocked.Increment(ref lastChange);

    /// <summary>Not thread-safe: call it from one thread at a time.</summary>
    /// <param name="change">The last change made through this node that the read model includes.</param>
    internal void Publish(JobReadModel readModel, long change)
    {
        var before = latest;
        latest = new PublishedModel(readModel, change);
        before.Replaced.TrySetResult();
    }

    /// <summary>Sets the number of jobs whose runs are updated only when a reader asks.</summary>
    internal void SetWithheldCount(int jobs)
    {
        withheld = jobs;
        if (Volatile.Read(ref watchers) > 0)
            CatchUp();
    }

    private void CatchUp()
    {
        if (withheld == 0)
            return;
        var now = clock.GetTimestamp();
        var at = Interlocked.Read(ref catchUpAt);
        var next = now + (long)(Math.Max(1, withheld / ViewsPerSecond) * clock.TimestampFrequency);
        if (now >= at && Interlocked.CompareExchange(ref catchUpAt, next, at) == at)
            OnChangeAwaited(Interlocked.Increment(ref lastChange));
    }

    private sealed record PublishedModel(JobReadModel ReadModel, long Change)
    {
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        // Also true if the model is stale: without a scheduler, the change cannot arrive.
        public bool Includes(long change) =>
            ReadModel.Complete && (Change >= change || ReadModel.StaleSince is not null);
    }
}

using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;
using Microsoft.Extensions.Logging;

namespace Dcron.Actors.Changes;

/// <summary>One API node's access to the change history. Updates are sent in order, and those that arrive during a
/// write are batched into the next. Failed writes are retried. If updates are discarded, the history records a
/// gap.</summary>
public sealed class ChangeLog(IChangeStore store, TimeProvider clock, ILogger<ChangeLog> log) : IDisposable
{
    public const int MaxQueuedBytes = 16 * 1024 * 1024;

    /// <summary>How long a request waits for its update to be written. After one such wait times out, requests stop
    /// waiting until a write succeeds.</summary>
    public static readonly TimeSpan MaxWriteWait = TimeSpan.FromSeconds(2);

    public static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromSeconds(4);
    public static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(10);

    private const int MaxUpdatesPerBatch = 1000;

    private readonly Lock gate = new();
    private readonly Queue<(ChangeUpdate Update, int Bytes, TaskCompletionSource Stored)> queue = new();
    private Task lastWrite = Task.CompletedTask;
    private long queuedBytes;
    private bool hasDiscardedUpdates;
    private bool isSending;
    private volatile bool isStoreFailing;
    private volatile bool isDisposed;

    /// <inheritdoc cref="IChangeStore.IsSupported"/>
    public bool IsSupported => store.IsSupported;

    /// <summary>Completes when the update is durable, or earlier if the store is slow or failing. It never
    /// throws.</summary>
    public async Task AddAsync(ChangeUpdate update)
    {
        var stored = Enqueue(update);
        if (isStoreFailing)
            return;
        await stored.WaitAsync(MaxWriteWait, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!stored.IsCompleted)
            isStoreFailing = true;
    }

    /// <summary>Reads the history once it has all of this node's updates.</summary>
    /// <exception cref="SchedulerUnavailableException">The updates are not stored yet, or the scheduler did not
    /// respond.</exception>
    public async Task<ChangeAnswer> AskAsync(ChangeQuestion question, CancellationToken cancel)
    {
        if (!store.IsSupported)
            throw new SchedulerUnavailableException(
                "Undo is unavailable because a scheduler node runs release 0.2.0 or earlier. Upgrade all scheduler nodes."
            );
        try
        {
            Task pending;
            lock (gate)
                pending = lastWrite;
            await pending.WaitAsync(FlushTimeout, clock, cancel);
        }
        catch (TimeoutException e)
        {
            var reason =
                "This node's latest changes are not in the change log yet, which is not responding. Try again.";
            throw new SchedulerUnavailableException(reason, e);
        }

        return await store.AskAsync(question, cancel);
    }

    public void Dispose() => isDisposed = true;

    private static ChangeUpdate Merge(IEnumerable<ChangeUpdate> updates) =>
        new(updates.Last().Header)
        {
            Steps = [.. updates.SelectMany(update => update.Steps)],
            Withdrawn = [.. updates.SelectMany(update => update.Withdrawn)],
            Reverted = [.. updates.SelectMany(update => update.Reverted)],
            Doing = updates.LastOrDefault(update => update.Doing is not null)?.Doing,
        };

    private Task Enqueue(ChangeUpdate update)
    {
        var bytes = update.EstimatedBytes;
        var isSupported = store.IsSupported;
        lock (gate)
        {
            var isKept = isSupported && queuedBytes + bytes <= MaxQueuedBytes;
            if (isKept)
                AppendToQueue(update, bytes);
            else if (!hasDiscardedUpdates)
                MarkUpdatesDiscarded(isSupported);
            if (!isSending)
                _ = Task.Run(SendAllAsync);
            isSending = true;
            return isKept ? lastWrite : Task.CompletedTask;
        }
    }

    private void AppendToQueue(ChangeUpdate update, int bytes)
    {
        var stored = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        queue.Enqueue((update, bytes, stored));
        queuedBytes += bytes;
        lastWrite = stored.Task;
    }

    private void MarkUpdatesDiscarded(bool isSupported)
    {
        hasDiscardedUpdates = true;
        var reason = isSupported
            ? "the change log is not responding"
            : "a scheduler node runs release 0.2.0 or earlier";
        log.LogWarning("Changes are not recorded and cannot be undone, because {Reason}.", reason);
    }

    private async Task SendAllAsync()
    {
        var backoff = new ResendBackoff(RetryDelay, MaxRetryDelay, Random.Shared);
        while (BuildNextBatch() is var (batch, count))
        {
            if (!await TrySendAsync(batch))
            {
                await backoff.WaitAsync(clock, CancellationToken.None);
                continue;
            }

            backoff.Clear();

            lock (gate)
            {
                for (var i = 0; i < count; i++)
                {
                    var (_, bytes, stored) = queue.Dequeue();
                    queuedBytes -= bytes;
                    stored.SetResult();
                }

                // The discarded updates are newer than all queued ones, so every batch reports the gap in the history
                // until the queue is empty.
                if (batch.HasGap && queue.Count == 0)
                    hasDiscardedUpdates = false;
                isStoreFailing = false;
            }
        }
    }

    private (RecordChanges Batch, int Count)? BuildNextBatch()
    {
        lock (gate)
        {
            isSending = !isDisposed && (queue.Count > 0 || hasDiscardedUpdates);
            if (!isSending)
                return null;
            var oldest = queue.Take(MaxUpdatesPerBatch);
            var taken = MessageBudget.TakeWhileFits(oldest, queued => queued.Bytes, MessageSize.TargetBatchBytes);
            // Undo updates are never merged, because the update that starts one undo could overwrite the result of
            // another.
            var groups = taken
                .Select(queued => queued.Update)
                .Index()
                .GroupBy(one => (one.Item.Header.Id, one.Item.Undoing is null ? -1 : one.Index), one => one.Item);
            var merged = groups.Select(group => group.Count() == 1 ? group.First() : Merge(group));
            return (new RecordChanges([.. merged], hasDiscardedUpdates), taken.Length);
        }
    }

    private async Task<bool> TrySendAsync(RecordChanges batch)
    {
        try
        {
            if (!store.IsSupported)
                return false;
            await store.AskAsync(batch, CancellationToken.None);
            return true;
        }
        catch (Exception e)
        {
            if (!isDisposed)
                log.LogWarning("Could not record changes for undo; retrying. {Reason}", e.Message);
            isStoreFailing = true;
            return false;
        }
    }
}

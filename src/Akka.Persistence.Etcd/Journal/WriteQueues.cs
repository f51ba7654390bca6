namespace Akka.Persistence.Etcd.Journal;

/// <summary>Pending writes, with one queue per persistence id. Queues are served round-robin, each with at most
/// one transaction in flight. Not thread-safe.</summary>
internal sealed class WriteQueues(JournalSettings settings)
{
    private readonly Dictionary<string, WriteQueue> queuesByPersistenceId = [];
    private readonly Queue<WriteQueue> readyQueues = new();

    /// <summary>The last failed writer of each persistence id. Its later writes must fail too, or they would leave a
    /// gap.</summary>
    private readonly Dictionary<string, string> failedWriterByPersistenceId = [];

    public int ReadyEventCount { get; private set; }

    /// <returns>False if an earlier write of this writer failed, in which case this one must fail too.</returns>
    public bool TryAdd(Write write)
    {
        if (failedWriterByPersistenceId.TryGetValue(write.PersistenceId, out var writer))
        {
            if (writer == write.WriterGuid)
                return false;
            failedWriterByPersistenceId.Remove(write.PersistenceId);
        }

        if (!queuesByPersistenceId.TryGetValue(write.PersistenceId, out var queue))
            queuesByPersistenceId.Add(write.PersistenceId, queue = new WriteQueue());
        queue.Writes.Enqueue(write);
        if (queue.Writes.Count == 1)
            MarkQueueReady(queue);
        return true;
    }

    /// <summary>Builds the next transaction, or returns null if nothing is ready to send.</summary>
    public Transaction? DequeueTransaction()
    {
        if (readyQueues.Count == 0)
            return null;

        var transaction = new Transaction(settings);
        while (readyQueues.Count > 0 && !transaction.IsFull && transaction.TryAdd(readyQueues.Peek().Writes.Peek()))
        {
            var queue = readyQueues.Dequeue();
            ReadyEventCount -= CountUncommittedEvents(queue);
        }
        return transaction;
    }

    /// <summary>Records the result of a part and releases its queue.</summary>
    /// <returns>The finished writes, which the caller must complete or fail.</returns>
    public IEnumerable<Write> CompletePart(Part part, Exception? reason)
    {
        var write = part.Write;
        var queue = queuesByPersistenceId[write.PersistenceId];
        if (reason is null)
        {
            write.CommittedRecordCount = part.EndIndex;
            if (!write.IsComplete)
            {
                MarkQueueReady(queue);
                return [];
            }
        }

        List<Write> ended = [queue.Writes.Dequeue()];
        if (reason is not null)
        {
            failedWriterByPersistenceId[write.PersistenceId] = write.WriterGuid;
            while (queue.Writes.TryPeek(out var next) && next.WriterGuid == write.WriterGuid)
                ended.Add(queue.Writes.Dequeue());
        }

        if (queue.Writes.Count > 0)
            MarkQueueReady(queue);
        else
        {
            queuesByPersistenceId.Remove(write.PersistenceId);
            queue.IdleSignal?.SetResult();
        }
        return ended;
    }

    /// <summary>Completes when the persistence id has no pending or in-flight write.</summary>
    public Task WaitUntilIdleAsync(string persistenceId) =>
        queuesByPersistenceId.TryGetValue(persistenceId, out var queue)
            ? (queue.IdleSignal ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task
            : Task.CompletedTask;

    private static int CountUncommittedEvents(WriteQueue queue) =>
        queue.Writes.Peek() is { } write ? write.Records.Count - write.CommittedRecordCount : 0;

    private void MarkQueueReady(WriteQueue queue)
    {
        readyQueues.Enqueue(queue);
        ReadyEventCount += CountUncommittedEvents(queue);
    }

    private sealed class WriteQueue
    {
        public Queue<Write> Writes { get; } = new();
        public TaskCompletionSource? IdleSignal { get; set; }
    }
}

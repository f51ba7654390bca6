namespace Akka.Persistence.Etcd.Journal;

/// <summary>Pending writes, with one queue (lane) per persistence id. Lanes are served round-robin, each with at most
/// one transaction in flight. Not thread-safe.</summary>
internal sealed class Lanes(JournalSettings settings)
{
    private readonly Dictionary<string, Lane> lanesByPersistenceId = [];
    private readonly Queue<Lane> readyLanes = new();

    /// <summary>The last failed writer of each persistence id. Its later writes must fail too, or they would leave a
    /// gap.</summary>
    private readonly Dictionary<string, string> failedWriters = [];

    public int ReadyEventCount { get; private set; }

    /// <returns>False if an earlier write of this writer failed, in which case this one must fail too.</returns>
    public bool TryAdd(Write write)
    {
        if (failedWriters.TryGetValue(write.PersistenceId, out var writer))
        {
            if (writer == write.Writer)
                return false;
            failedWriters.Remove(write.PersistenceId);
        }

        if (!lanesByPersistenceId.TryGetValue(write.PersistenceId, out var lane))
            lanesByPersistenceId.Add(write.PersistenceId, lane = new Lane());
        lane.Writes.Enqueue(write);
        if (lane.Writes.Count == 1)
            EnqueueReadyLane(lane);
        return true;
    }

    /// <summary>Builds the next transaction, or returns null if nothing is ready to send.</summary>
    public Transaction? DequeueTransaction()
    {
        if (readyLanes.Count == 0)
            return null;

        var transaction = new Transaction(settings);
        while (readyLanes.Count > 0 && !transaction.IsFull && transaction.TryAdd(readyLanes.Peek().Writes.Peek()))
        {
            var lane = readyLanes.Dequeue();
            ReadyEventCount -= CountUncommittedEvents(lane);
        }
        return transaction;
    }

    /// <summary>Records the result of a part and releases its lane.</summary>
    /// <returns>The finished writes, which the caller must complete or fail.</returns>
    public IEnumerable<Write> CompletePart(Part part, Exception? reason)
    {
        var write = part.Write;
        var lane = lanesByPersistenceId[write.PersistenceId];
        if (reason is null)
        {
            write.CommittedRecordCount = part.EndIndex;
            if (!write.IsComplete)
            {
                EnqueueReadyLane(lane);
                return [];
            }
        }

        List<Write> ended = [lane.Writes.Dequeue()];
        if (reason is not null)
        {
            failedWriters[write.PersistenceId] = write.Writer;
            while (lane.Writes.TryPeek(out var next) && next.Writer == write.Writer)
                ended.Add(lane.Writes.Dequeue());
        }

        if (lane.Writes.Count > 0)
            EnqueueReadyLane(lane);
        else
        {
            lanesByPersistenceId.Remove(write.PersistenceId);
            lane.IdleSignal?.SetResult();
        }
        return ended;
    }

    /// <summary>Completes when the persistence id has no pending or in-flight write.</summary>
    public Task WaitUntilIdleAsync(string persistenceId) =>
        lanesByPersistenceId.TryGetValue(persistenceId, out var lane)
            ? (lane.IdleSignal ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task
            : Task.CompletedTask;

    private static int CountUncommittedEvents(Lane lane) =>
        lane.Writes.Peek() is { } write ? write.Records.Count - write.CommittedRecordCount : 0;

    private void EnqueueReadyLane(Lane lane)
    {
        readyLanes.Enqueue(lane);
        ReadyEventCount += CountUncommittedEvents(lane);
    }

    private sealed class Lane
    {
        public Queue<Write> Writes { get; } = new();
        public TaskCompletionSource? IdleSignal { get; set; }
    }
}

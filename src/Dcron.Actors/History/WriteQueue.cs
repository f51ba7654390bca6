using Dcron.Actors.History.Packs;
using Dcron.Actors.Wire;

namespace Dcron.Actors.History;

/// <summary>A bounded queue of batches for the store. Batches that arrive during a write share the next one (group
/// commit). When it is full, it rejects batches, and their senders retry later or on another node.</summary>
internal sealed class WriteQueue(long maxBytes)
{
    private const int MaxRowsPerWrite = 4_000;

    /// <summary>This limit includes packed results. A longer list would be allocated on the large object
    /// heap.</summary>
    private const int MaxRecordsPerWrite = 10_000;
    private const long MaxWriteBytes = 8L * 1024 * 1024;

    private readonly Queue<Batch> waitingBatches = new();
    private readonly HashSet<(IActorRef Sender, long Number)> unreleasedBatchKeys = [];
    private long usedBytes;

    public int Count => unreleasedBatchKeys.Count;

    public bool IsEmpty => waitingBatches.Count == 0;

    /// <summary>Returns false if the queue is full. A duplicate batch is ignored.</summary>
    public bool TryEnqueue(
        IActorRef sender,
        long number,
        object ack,
        IReadOnlyList<AttemptRecord> attempts,
        IReadOnlyList<SkipRecord> skips
    )
    {
        if (unreleasedBatchKeys.Contains((sender, number)))
            return true;
        var size =
            attempts.Sum(a => (long)MessageSize.Of(a))
            + skips.Sum(MessageSize.Of)
            + ((attempts.Count + skips.Count) * HistoryOutbox.RecordOverheadBytes);
        if (usedBytes > 0 && usedBytes + size > maxBytes)
            return false;
        unreleasedBatchKeys.Add((sender, number));
        waitingBatches.Enqueue(new Batch(sender, number, ack, attempts, skips, size));
        usedBytes += size;
        return true;
    }

    /// <summary>Dequeues the batches of the next write, at least one. They count towards the limit until
    /// <see cref="Release"/>.</summary>
    public List<Batch> DequeueForWrite()
    {
        var taken = new List<Batch>();
        var rows = 0;
        var records = 0;
        var size = 0L;
        bool Fits(Batch next) =>
            rows + next.RowCount <= MaxRowsPerWrite
            && records + next.Attempts.Count <= MaxRecordsPerWrite
            && size + next.Bytes <= MaxWriteBytes;
        while (waitingBatches.TryPeek(out var next) && (taken.Count == 0 || Fits(next)))
        {
            taken.Add(waitingBatches.Dequeue());
            rows += next.RowCount;
            records += next.Attempts.Count;
            size += next.Bytes;
        }

        return taken;
    }

    public void Release(IEnumerable<Batch> batches)
    {
        foreach (var batch in batches)
        {
            unreleasedBatchKeys.Remove((batch.Sender, batch.Number));
            usedBytes -= batch.Bytes;
        }
    }

    /// <param name="Ack">The reply to send once the batch is durable.</param>
    internal sealed record Batch(
        IActorRef Sender,
        long Number,
        object Ack,
        IReadOnlyList<AttemptRecord> Attempts,
        IReadOnlyList<SkipRecord> Skips,
        long Bytes
    )
    {
        public int RowCount { get; } = Attempts.Count(PackEntry.NeedsRow) + Skips.Count;
    }
}

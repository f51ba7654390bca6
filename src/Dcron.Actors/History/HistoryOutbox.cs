using Dcron.Actors.History.Packs;
using Dcron.Actors.Primitives;
using Dcron.Actors.Wire;

namespace Dcron.Actors.History;

/// <summary>
/// A sender's unacknowledged history records: an executor's finished attempts, or a partition's attempts and skips. It
/// batches them in order, resends them until they are acknowledged, and fails over to the next history node on a
/// timeout. Over its size limit, it drops the oldest output first and notes that in the record. Records are dropped
/// last. Not thread-safe.
/// </summary>
/// <remarks>
/// A batch has at most 1,000 records that need a row, and at most 1 MiB (about 5,000 packable results). A record that
/// exceeds <see cref="MessageSize.MaxBytes"/> is sent without its output.
/// </remarks>
/// <param name="dropOutputAboveBytes">The total size in bytes above which output is dropped.</param>
/// <param name="dropRecordsAboveBytes">The total size in bytes above which the oldest records are dropped, once no output is
/// left.</param>
public sealed class HistoryOutbox(
    long dropOutputAboveBytes = 64L * 1024 * 1024,
    long dropRecordsAboveBytes = 256L * 1024 * 1024
)
{
    public const int MaxBatchRecords = 1_000;
    public const int MaxBatchBytes = 1024 * 1024;
    public const int MaxInFlightBatches = 4;
    public static readonly TimeSpan AcknowledgementTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The memory that the objects of a queued record take beyond its encoded size.</summary>
    internal const int RecordOverheadBytes = 140;

    private const string HistoryUnavailableNote = "output dropped: the history was away";
    private const string TooLargeNote = "output dropped: it was too large to send";

    private static readonly TimeSpan MaxResendBackoff = TimeSpan.FromSeconds(30);

    private readonly Queue<Entry> unsentEntries = new();
    private readonly Queue<Entry> unsentEntriesWithOutput = new();
    private readonly List<InFlightBatch> inFlightBatches = [];
    private long lastBatchNumber;
    private int targetNodeIndex;

    /// <summary>The number of records, including those in flight.</summary>
    public int Count => unsentEntries.Count + inFlightBatches.Sum(f => f.Entries.Count);

    public long TotalBytes { get; private set; }

    /// <summary>All unacknowledged records, oldest first. The sender's snapshot must include them.</summary>
    public OutboxBatch UnacknowledgedRecords =>
        CreateBatch(0, [.. inFlightBatches.OrderBy(f => f.Batch.Number).SelectMany(f => f.Entries), .. unsentEntries]);

    /// <summary>Whether the last <see cref="TakeBatchesToSend"/> left records unsent, because too many batches were in
    /// flight.</summary>
    public bool IsBacklogged { get; private set; }

    public long DroppedOutputCount { get; private set; }

    /// <summary>Queues a record.</summary>
    /// <returns>Attempts that were dropped to stay within the limit and will never be recorded. Empty except after a
    /// very long history outage.</returns>
    public IReadOnlyList<AttemptId> Add(AttemptRecord record)
    {
        var entry = new Entry(record);
        if (entry.Bytes > MessageSize.MaxBytes)
            DropEntryOutput(entry, TooLargeNote);
        if (record.Output.Length > 0)
            unsentEntriesWithOutput.Enqueue(entry);
        return Add(entry);
    }

    /// <inheritdoc cref="Add(AttemptRecord)"/>
    public IReadOnlyList<AttemptId> Add(SkipRecord skip) => Add(new Entry(skip));

    /// <summary>Removes a batch that the history has stored durably.</summary>
    /// <returns>The batch, or null if it was already acknowledged.</returns>
    public OutboxBatch? Acknowledge(long number)
    {
        var index = inFlightBatches.FindIndex(f => f.Batch.Number == number);
        if (index < 0)
            return null;
        var flight = inFlightBatches[index];
        inFlightBatches.RemoveAt(index);
        TotalBytes -= flight.Entries.Sum(e => (long)e.Bytes);
        return flight.Batch;
    }

    /// <summary>Returns the new batches, and those whose wait for an acknowledgement is over. A batch's wait starts at
    /// <see cref="AcknowledgementTimeout"/> and doubles. Call it at least that often.</summary>
    public IReadOnlyList<OutboxSend> TakeBatchesToSend(DateTimeOffset now)
    {
        var unanswered = inFlightBatches.FindAll(f => f.Backoff.IsDue(now));

        // A batch that went to an earlier node says nothing about the current one.
        if (unanswered.Exists(f => f.TargetNodeIndex == targetNodeIndex))
            targetNodeIndex++;
        while (inFlightBatches.Count < MaxInFlightBatches && unsentEntries.Count > 0)
        {
            var flight = DequeueNextBatch();
            inFlightBatches.Add(flight);
            unanswered.Add(flight);
        }

        IsBacklogged = unsentEntries.Count > 0;
        foreach (var flight in unanswered)
        {
            flight.TargetNodeIndex = targetNodeIndex;
            flight.Backoff.RecordSend(now);
        }

        return unanswered.ConvertAll(f => new OutboxSend(targetNodeIndex, f.Batch));
    }

    private IReadOnlyList<AttemptId> Add(Entry entry)
    {
        unsentEntries.Enqueue(entry);
        TotalBytes += entry.Bytes;
        while (TotalBytes > dropOutputAboveBytes && unsentEntriesWithOutput.TryDequeue(out var oldest))
        {
            if (oldest.IsDequeued)
                continue;
            TotalBytes -= oldest.Bytes;
            DropEntryOutput(oldest, HistoryUnavailableNote);
            TotalBytes += oldest.Bytes;
        }

        if (TotalBytes <= dropRecordsAboveBytes)
            return [];
        var givenUp = new List<AttemptId>();
        while (TotalBytes > dropRecordsAboveBytes && unsentEntries.TryDequeue(out var oldest))
        {
            oldest.IsDequeued = true;
            TotalBytes -= oldest.Bytes;
            if (oldest.Attempt is { } attempt)
                givenUp.Add(attempt.Id);
        }

        return givenUp;
    }

    private void DropEntryOutput(Entry entry, string why)
    {
        if (entry.Attempt is not { Output.Length: > 0 })
            return;
        entry.DropOutput(why);
        DroppedOutputCount++;
    }

    private InFlightBatch DequeueNextBatch()
    {
        var entries = new List<Entry>(Math.Min(unsentEntries.Count, MaxBatchRecords));
        var budget = new MessageBudget(MaxBatchBytes);
        var rows = 0;
        while (rows < MaxBatchRecords && unsentEntries.TryPeek(out var next) && budget.TryAdd(next.Bytes))
        {
            unsentEntries.Dequeue().IsDequeued = true;
            entries.Add(next);
            if (next.Attempt is null || PackEntry.NeedsRow(next.Attempt))
                rows++;
        }

        // This queue has the same order as unsentEntries, so the entries that were just batched are at its front.
        while (unsentEntriesWithOutput.TryPeek(out var front) && front.IsDequeued)
            unsentEntriesWithOutput.Dequeue();

        return new InFlightBatch(entries, CreateBatch(++lastBatchNumber, entries));
    }

    private static OutboxBatch CreateBatch(long number, List<Entry> entries) =>
        new(
            number,
            entries.Where(e => e.Attempt is not null).Select(e => e.Attempt!).ToImmutableArray(),
            entries.Where(e => e.Skip is not null).Select(e => e.Skip!).ToImmutableArray()
        );

    private sealed class Entry
    {
        public Entry(AttemptRecord attempt)
        {
            Attempt = attempt;
            Bytes = RecordOverheadBytes + MessageSize.Of(attempt);
        }

        public Entry(SkipRecord skip)
        {
            Skip = skip;
            Bytes = RecordOverheadBytes + MessageSize.Of(skip);
        }

        public AttemptRecord? Attempt { get; private set; }
        public SkipRecord? Skip { get; }
        public int Bytes { get; private set; }

        /// <summary>Whether the entry was batched or dropped. It must not be changed afterwards.</summary>
        public bool IsDequeued { get; set; }

        public void DropOutput(string why)
        {
            Attempt = Attempt!.WithoutOutput(why);
            Bytes = RecordOverheadBytes + MessageSize.Of(Attempt);
        }
    }

    private sealed class InFlightBatch(List<Entry> entries, OutboxBatch batch)
    {
        public List<Entry> Entries { get; } = entries;
        public OutboxBatch Batch { get; } = batch;
        public ResendBackoff Backoff { get; } = new(AcknowledgementTimeout, MaxResendBackoff, Random.Shared);

        public int TargetNodeIndex { get; set; }
    }
}

/// <summary>Records that are sent, stored and acknowledged together.</summary>
public sealed record OutboxBatch(long Number, ImmutableArray<AttemptRecord> Attempts, ImmutableArray<SkipRecord> Skips);

/// <summary>A batch to send now.</summary>
/// <param name="TargetNodeIndex">The index of the history node, to be taken modulo the number of nodes.</param>
public sealed record OutboxSend(int TargetNodeIndex, OutboxBatch Batch);

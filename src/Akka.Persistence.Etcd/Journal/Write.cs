namespace Akka.Persistence.Etcd.Journal;

/// <summary>The ordered events of one journal call, for one persistence id and writer. If it exceeds one transaction,
/// it is committed in parts, split only between atomic writes.</summary>
internal sealed class Write(
    string persistenceId,
    string writerGuid,
    List<EventRecord> records,
    long firstFreeSequenceNr
)
{
    // Continuations only send messages, so run them inline to save a thread switch per event.
    private readonly TaskCompletionSource completionSource = new();

    public string PersistenceId { get; } = persistenceId;
    public string WriterGuid { get; } = writerGuid;
    public IReadOnlyList<EventRecord> Records { get; } = records;

    /// <summary>The sequence number from which the journal must be empty. Lower than the first record's if preceding
    /// events were rejected.</summary>
    public long FirstFreeSequenceNr { get; } = firstFreeSequenceNr;

    /// <summary>Whether the first transaction also puts the index key of the persistence id.</summary>
    public bool RegistersPersistenceId => FirstFreeSequenceNr == 1;

    public bool ForbidsGaps { get; init; }

    public int CommittedRecordCount { get; set; }

    /// <summary>Completes when all records are committed, and fails when one cannot be.</summary>
    public Task Completion => completionSource.Task;

    public bool IsComplete => CommittedRecordCount == Records.Count;

    public void MarkSucceeded() => completionSource.SetResult();

    public void MarkFailed(Exception reason) => completionSource.SetException(reason);
}

/// <summary>The records of a write that go into one transaction. Atomic writes are never split.</summary>
internal readonly record struct Part(Write Write, int StartIndex, int EndIndex)
{
    public EventRecord FirstRecord => Write.Records[StartIndex];
    public EventRecord LastRecord => Write.Records[EndIndex - 1];
    public int RecordCount => EndIndex - StartIndex;

    /// <summary>The sequence number from which the journal must be empty for this part to commit.</summary>
    public long FirstFreeSequenceNr =>
        StartIndex == 0 ? Write.FirstFreeSequenceNr : Write.Records[StartIndex - 1].SequenceNr + 1;
}

namespace Akka.Persistence.Etcd.Journal;

/// <summary>
/// The ordered events of one journal call, for one persistence id and writer. If it exceeds one transaction, it is
/// committed in parts, split only between atomic writes.
/// </summary>
internal sealed class Write(string persistenceId, string writer, List<EventRecord> records, long firstFree)
{
    // Continuations only send messages, so run them inline to save a thread switch per event.
    private readonly TaskCompletionSource done = new();

    public string PersistenceId { get; } = persistenceId;
    public string Writer { get; } = writer;
    public IReadOnlyList<EventRecord> Records { get; } = records;

    /// <summary>
    /// The sequence number from which the journal must be empty. Lower than the first record's if preceding events were
    /// rejected.
    /// </summary>
    public long FirstFree { get; } = firstFree;

    /// <summary>Whether the first transaction also puts the index key of the persistence id.</summary>
    public bool RegistersPersistenceId => FirstFree == 1;

    public int Committed { get; set; }

    /// <summary>Completes when all records are committed, and fails when one cannot be.</summary>
    public Task Done => done.Task;

    public bool IsComplete => Committed == Records.Count;

    public void Succeed() => done.SetResult();

    public void Fail(Exception reason) => done.SetException(reason);
}

/// <summary>The records of a write that go into one transaction. Atomic writes are never split.</summary>
internal readonly record struct Part(Write Write, int From, int To)
{
    public EventRecord First => Write.Records[From];
    public EventRecord Last => Write.Records[To - 1];
    public int Count => To - From;

    /// <summary>The sequence number from which the journal must be empty for this part to commit.</summary>
    public long FirstFree => From == 0 ? Write.FirstFree : Write.Records[From - 1].SequenceNr + 1;
}

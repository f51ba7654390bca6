using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Snapshot;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>In-memory store of a test's actor system. Records writes, and can hold, fail or reject them.</summary>
internal sealed class Store
{
    private static readonly ConditionalWeakTable<ActorSystem, Store> Stores = [];

    private readonly Lock guard = new();
    private readonly List<(string Id, object Payload)> entries = [];
    private readonly HashSet<(string Id, long Number)> usedSequenceNumbers = [];
    private readonly List<SnapshotMetadata> snapshots = [];
    private TaskCompletionSource? hold;
    private TaskCompletionSource writeHeld = new();
    private readonly Dictionary<string, int> replayed = [];
    private string heldIdPrefix = "";
    private bool failNext;
    private bool rejectNext;

    public static Config Settings { get; } =
        ConfigurationFactory.ParseString(
            LongTimeouts.Settings
                + """
                akka.persistence {
                  journal.plugin = akka.persistence.journal.held
                  journal.held.class = "Dcron.Actors.Tests.Scheduler.HeldJournal, Dcron.Actors.Tests"
                  snapshot-store.plugin = akka.persistence.snapshot-store.counted
                  snapshot-store.counted.class = "Dcron.Actors.Tests.Scheduler.CountedSnapshots, Dcron.Actors.Tests"
                  journal-plugin-fallback.replay-filter.mode = fail
                }
                akka.loglevel = WARNING
                akka.loggers = []
                akka.log-dead-letters = off
                """
        );

    /// <summary>Whether writes wait for <see cref="ReleaseWrites"/>.</summary>
    public bool IsHeld
    {
        get
        {
            lock (guard)
                return hold is not null;
        }
    }

    public static Store For(ActorSystem system) => Stores.GetValue(system, _ => new Store());

    /// <summary>All entries ever written under a persistence ID, oldest first.</summary>
    public ImmutableArray<object> Entries(string id)
    {
        lock (guard)
            return [.. entries.Where(e => e.Id == id).Select(e => e.Payload)];
    }

    /// <summary>Sequence numbers of the existing snapshots.</summary>
    public ImmutableArray<long> Snapshots(string id)
    {
        lock (guard)
            return [.. snapshots.Where(s => s.PersistenceId == id).Select(s => s.SequenceNr).Order()];
    }

    /// <summary>The number of entries that the last recovery replayed.</summary>
    public int GetReplayCount(string id)
    {
        lock (guard)
            return replayed.GetValueOrDefault(id);
    }

    /// <summary>Blocks further writes to persistence IDs that start with the given prefix.</summary>
    public void Hold(string idPrefix = "")
    {
        lock (guard)
        {
            heldIdPrefix = idPrefix;
            hold = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            writeHeld = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    /// <summary>Completes when a write is blocked.</summary>
    public Task WaitForHeldWriteAsync() => writeHeld.Task.WaitAsync(TimeSpan.FromSeconds(60), TimeProvider.System);

    public void ReleaseWrites()
    {
        lock (guard)
        {
            hold?.SetResult();
            hold = null;
        }
    }

    /// <summary>Fails the blocked writes.</summary>
    public void FailHeld()
    {
        lock (guard)
        {
            hold?.SetException(new IOException("the disk is away"));
            hold = null;
        }
    }

    public void FailNext()
    {
        lock (guard)
            failNext = true;
    }

    public void RejectNext()
    {
        lock (guard)
            rejectNext = true;
    }

    /// <summary>Returns null on success, or the exception that rejects the write.</summary>
    public async Task<Exception?> WriteAsync(IReadOnlyList<IPersistentRepresentation> events)
    {
        Task held;
        lock (guard)
        {
            var waits = events.Any(e => e.PersistenceId.StartsWith(heldIdPrefix, StringComparison.Ordinal));
            held = waits && hold is { } h ? h.Task : Task.CompletedTask;
            if (waits)
                writeHeld.TrySetResult();
        }

        await held;
        lock (guard)
        {
            if (failNext)
            {
                failNext = false;
                throw new IOException("the disk is away");
            }

            if (rejectNext)
            {
                rejectNext = false;
                return new InvalidOperationException("no serializer");
            }

            // Like every supported journal, never overwrite an entry.
            foreach (var e in events)
                if (!usedSequenceNumbers.Add((e.PersistenceId, e.SequenceNr)))
                    throw new IOException($"{e.PersistenceId} has an entry {e.SequenceNr}");
            entries.AddRange(events.Select(e => (e.PersistenceId, e.Payload)));
            return null;
        }
    }

    public void ResetReplayCount(string id)
    {
        lock (guard)
            replayed[id] = 0;
    }

    public void CountReplayedEntry(string id)
    {
        lock (guard)
            replayed[id]++;
    }

    public void RecordSnapshot(SnapshotMetadata snapshot)
    {
        lock (guard)
            snapshots.Add(snapshot);
    }

    public void RemoveSnapshots(string id, SnapshotSelectionCriteria which)
    {
        lock (guard)
            snapshots.RemoveAll(s => s.PersistenceId == id && s.SequenceNr <= which.MaxSequenceNr);
    }
}

internal sealed class HeldJournal : MemoryJournal
{
    private readonly Store store = Store.For(Context.System);

    protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages,
        CancellationToken cancellationToken
    )
    {
        var writes = messages.ToList();
        if (writes.Count == 0)
            throw new InvalidOperationException("The batch is empty, which the SQL journal does not accept either.");
        var refused = await store.WriteAsync([
            .. writes.SelectMany(w => (IEnumerable<IPersistentRepresentation>)w.Payload),
        ]);
        if (refused is not null)
            return [.. writes.Select(_ => refused)];
        return await base.WriteMessagesAsync(writes, cancellationToken);
    }

    public override Task ReplayMessagesAsync(
        IActorContext context,
        string persistenceId,
        long fromSequenceNr,
        long toSequenceNr,
        long max,
        Action<IPersistentRepresentation> recoveryCallback
    )
    {
        store.ResetReplayCount(persistenceId);
        return base.ReplayMessagesAsync(context, persistenceId, fromSequenceNr, toSequenceNr, max, e =>
        {
            store.CountReplayedEntry(persistenceId);
            recoveryCallback(e);
        });
    }
}

internal sealed class CountedSnapshots : MemorySnapshotStore
{
    private readonly Store store = Store.For(Context.System);

    protected override async Task SaveAsync(
        SnapshotMetadata metadata,
        object snapshot,
        CancellationToken cancellationToken
    )
    {
        await base.SaveAsync(metadata, snapshot, cancellationToken);
        store.RecordSnapshot(metadata);
    }

    protected override async Task DeleteAsync(
        string persistenceId,
        SnapshotSelectionCriteria criteria,
        CancellationToken cancellationToken
    )
    {
        await base.DeleteAsync(persistenceId, criteria, cancellationToken);
        store.RemoveSnapshots(persistenceId, criteria);
    }
}

using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence.Etcd.Chunks;
using Akka.Persistence.Journal;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>The journal plugin <c>akka.persistence.journal.etcd</c>. A write fails if it is not confirmed as stored. It
/// is rejected only if an event cannot be serialized.</summary>
public sealed class EtcdJournal : AsyncWriteJournal
{
    private readonly EtcdAccess etcd;
    private readonly JournalSettings settings;
    private readonly EventSerializer serializer;
    private readonly Committer committer;
    private readonly EventReader reader;
    private readonly HighestSequenceNrReader highestSequenceNrReader;
    private readonly EventDeleter eventDeleter;

    // Each writer's first rejected sequence number since its last write. The writer's next write requires the journal
    // to be empty from that number on, because a competing writer may have used the number meanwhile, and only one of
    // the two writers may continue.
    private readonly Dictionary<(string PersistenceId, string? Writer), long> firstRejectedSequenceNrs = [];

    /// <param name="config">The plugin's section.</param>
    /// <exception cref="ConfigurationException">A setting is unknown or out of range; the message names it.</exception>
    public EtcdJournal(Config config)
    {
        etcd = EtcdPersistence.Get(Context.System).GetAccess(Self.Path.Name, config);
        settings = JournalSettings.From(config, Self.Path.Name);
        var connection = etcd.Connection;
        var keys = etcd.Keys;
        var system = (ExtendedActorSystem)Context.System;
        serializer = new EventSerializer(system, keys, settings.DefaultSerializerName, TimeProvider.System);

        var marks = new TagMarkerCache();
        var chunks = new ChunkStore(connection, settings.MaxTransactionsInFlight);
        var large = new LargeWriteCommitter(connection, keys, chunks, marks, settings.ChunkSize);
        committer = new Committer(settings, new TransactionRunner(connection, keys, large, marks, TimeProvider.System));
        reader = new EventReader(connection, keys, chunks, settings.MaxReplayPageEvents, settings.ReplayPageBytes);
        highestSequenceNrReader = new HighestSequenceNrReader(connection, keys);
        eventDeleter = new EventDeleter(connection, keys, highestSequenceNrReader, settings.MaxTransactionOperations);
    }

    /// <inheritdoc/>
    protected override async Task<IImmutableList<Exception?>?> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages,
        CancellationToken cancellationToken
    )
    {
        List<Exception?>? rejections = null;
        var count = 0;
        List<Task> writes = [];
        List<EventRecord> records = [];
        string? id = null;
        string? writer = null;
        var firstFree = 0L;
        foreach (var message in messages)
        {
            var first = ((IImmutableList<IPersistentRepresentation>)message.Payload)[0];
            if (records.Count > 0 && (message.PersistenceId != id || first.WriterGuid != writer))
                Submit();
            id = message.PersistenceId;
            writer = first.WriterGuid;

            var isFirst = records.Count == 0;
            var rejection = TryAddRecords(message, records);
            if (rejection is not null)
            {
                (rejections ??= [.. new Exception?[count]]).Add(rejection);
                firstRejectedSequenceNrs.TryAdd((id, writer), message.LowestSequenceNr);
            }
            else
            {
                rejections?.Add(null);
                if (!firstRejectedSequenceNrs.Remove((id, writer), out var free))
                    free = message.LowestSequenceNr;
                if (isFirst)
                    firstFree = free;
            }
            count++;
        }
        if (records.Count > 0)
            Submit();

        await (writes.Count == 1 ? writes[0] : Task.WhenAll(writes));
        return rejections?.ToImmutableList();

        void Submit()
        {
            writes.Add(
                committer.WriteAsync(
                    new Write(id!, writer ?? string.Empty, records, firstFree) { ForbidsGaps = settings.ForbidsGaps }
                )
            );
            records = [];
        }
    }

    /// <inheritdoc/>
    public override async Task<long> ReadHighestSequenceNrAsync(
        string persistenceId,
        long fromSequenceNr,
        CancellationToken cancellationToken
    )
    {
        // A restarting actor reads this while its last write may still be in flight.
        await committer.WaitUntilIdleAsync(persistenceId).WaitAsync(cancellationToken);
        return await highestSequenceNrReader.ReadAsync(persistenceId, fromSequenceNr, cancellationToken);
    }

    /// <inheritdoc/>
    public override async Task ReplayMessagesAsync(
        IActorContext context,
        string persistenceId,
        long fromSequenceNr,
        long toSequenceNr,
        long max,
        Action<IPersistentRepresentation> recoveryCallback
    )
    {
        var left = max;
        if (left <= 0)
            return;

        await foreach (var page in reader.ReadPagesAsync(persistenceId, fromSequenceNr, toSequenceNr))
        {
            EtcdMetrics.ReplayedEvents.Add(page.Count);
            foreach (var stored in page)
            {
                recoveryCallback(serializer.ToRepresentation(stored));
                if (--left == 0)
                    return;
            }
        }
    }

    /// <inheritdoc/>
    protected override Task DeleteMessagesToAsync(
        string persistenceId,
        long toSequenceNr,
        CancellationToken cancellationToken
    ) => eventDeleter.DeleteAsync(persistenceId, toSequenceNr, cancellationToken);

    /// <summary>Healthy while a quorum read from etcd succeeds.</summary>
    public override Task<PersistenceHealthCheckResult> CheckHealthAsync(
        CancellationToken cancellationToken = default
    ) => etcd.CheckPluginHealthAsync("journal", cancellationToken);

    // Adds all events of the atomic write, or none.
    private Exception? TryAddRecords(AtomicWrite write, List<EventRecord> records)
    {
        var before = records.Count;
        try
        {
            serializer.AddRecords(write, records);
            CheckAtomicWriteLimits(write, records, before);
            return null;
        }
        catch (Exception e)
        {
            records.RemoveRange(before, records.Count - before);
            return e;
        }
    }

    private void CheckAtomicWriteLimits(AtomicWrite write, List<EventRecord> records, int from)
    {
        if (records.Count - from == 1 && records[from].Tags.Count == 0)
            return;

        if (records.Count - from > LargeWriteCommitter.MaxEvents)
            throw new NotSupportedException(
                $"The atomic write of '{write.PersistenceId}' has {records.Count - from} events; "
                    + $"the etcd journal supports at most {LargeWriteCommitter.MaxEvents}."
            );

        var most = LargeWriteCommitter.GetMaxTagCount(settings.MaxTransactionOperations);
        var tags = records.Skip(from).SelectMany(r => r.Tags).Distinct().Count();
        if (tags > most)
            throw new NotSupportedException(
                $"The atomic write of '{write.PersistenceId}' has {tags} distinct tags; "
                    + $"with max-operations = {settings.MaxTransactionOperations}, at most {most} fit in one transaction."
            );
    }
}

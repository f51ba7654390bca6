using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Journal;
using Akka.Persistence.Etcd.Keys;
using Mvccpb;

namespace Akka.Persistence.Etcd.Query;

/// <summary>Reads the events of all persistence ids in commit order. Events of one transaction are ordered by
/// persistence id.</summary>
internal sealed class AllEvents(
    EtcdConnection connection,
    EtcdKeys keys,
    EventReader reader,
    EventEnvelopeFactory envelopeFactory,
    ReadSettings settings,
    ILoggingAdapter log,
    TimeProvider clock
)
{
    private const string OperationName = "Reading all events";

    private readonly JournalIndex index = new(connection, keys, settings.MaxBufferedIndexEntries);
    private readonly JournalEntryReader entryReader = new(connection, keys, settings);

    /// <summary>Reads the events that exist when the query starts.</summary>
    public async IAsyncEnumerable<EventEnvelope> ReadCurrentAsync(
        Offset offset,
        [EnumeratorCancellation] CancellationToken stop = default
    )
    {
        await foreach (var (envelope, _) in ReadExistingAsync(await ResolveOffsetAsync(offset, stop), stop))
            if (envelope is not null)
                yield return envelope;
    }

    /// <summary>Reads the existing events, then each new one.</summary>
    public async IAsyncEnumerable<EventEnvelope> ReadLiveAsync(
        Offset offset,
        [EnumeratorCancellation] CancellationToken stop = default
    )
    {
        for (var after = await ResolveOffsetAsync(offset, stop); ; )
        {
            var through = 0L;
            await foreach (var (envelope, revision) in ReadExistingAsync(after, stop))
            {
                if (envelope is not null)
                    yield return envelope;
                through = revision;
            }

            after = Math.Max(after, TagEntry.GetLastOffsetInRevision(through));
            var start = keys.EventsPrefix;
            var end = EtcdKeys.GetPrefixRangeEnd(start);
            using var watch = new KeyWatch(connection, "Watching all events", start, end, through + 1, log, clock);
            while (await watch.ReadNextNotificationAsync(stop) is { Type: not WatchNotification.Kind.Compacted } news)
                foreach (var (entry, value) in JournalEntry.FromWatchedPuts(news.WrittenKeys))
                {
                    if (entry.Offset <= after)
                        continue;
                    await foreach (var envelope in CreateEnvelopesAsync(entry, [value], after, stop))
                        yield return envelope;
                    after = entry.Offset;
                }
        }
    }

    private ValueTask<long> ResolveOffsetAsync(Offset offset, CancellationToken stop) =>
        Offsets.ResolveAsync(offset, n => index.FindOffsetFromEndAsync(n, stop), settings.MaxBufferedIndexEntries);

    /// <summary>Yields the existing events with the revision they were read at. The last item has only the
    /// revision.</summary>
    private async IAsyncEnumerable<(EventEnvelope? Envelope, long Through)> ReadExistingAsync(
        long after,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var through = 0L;
        var isAll = false;
        while (!isAll)
        {
            (var entries, through, isAll) = await index.ReadNextAsync(after, through, stop);
            var positions = entries.Select(e => (e.PersistenceId, e.SequenceNr)).ToList();
            await foreach (var (i, found) in entryReader.ReadAsync(OperationName, positions, stop))
            await foreach (var envelope in CreateEnvelopesAsync(entries[i], found, after, stop))
                yield return (envelope, through);
            if (entries.Count > 0)
                after = entries[^1].Offset;
        }

        yield return (null, through);
    }

    // A large write is alone in its transaction. Its last event has the entry's offset, and the offsets of its earlier
    // events count backwards from there.
    private async IAsyncEnumerable<EventEnvelope> CreateEnvelopesAsync(
        JournalEntry entry,
        IReadOnlyList<KeyValue> found,
        long after,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        await foreach (var events in reader.DecodeEntriesAsync(entry.PersistenceId, 0, long.MaxValue, found, stop))
        foreach (var stored in events)
        {
            var offset = entry.Offset - (entry.SequenceNr - stored.SequenceNr);
            if (offset <= after)
                continue;
            foreach (var envelope in envelopeFactory.Create(stored, offset))
                yield return envelope;
        }
    }
}

using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Journal;
using Akka.Persistence.Etcd.Keys;
using Mvccpb;

namespace Akka.Persistence.Etcd.Query;

/// <summary>Reads the events with a tag, across all persistence ids, in commit order. The offset combines the revision
/// and the index in the transaction, so it is unique and no event can later appear below a returned offset.</summary>
internal sealed class EventsByTag(
    EtcdConnection connection,
    EtcdKeys keys,
    EventReader reader,
    EventEnvelopeFactory envelopeFactory,
    ReadSettings settings,
    ILoggingAdapter log,
    TimeProvider clock
)
{
    private readonly JournalEntryReader entryReader = new(connection, keys, settings);

    /// <summary>Reads the events that exist when the query starts.</summary>
    public async IAsyncEnumerable<EventEnvelope> ReadCurrentAsync(
        string tag,
        Offset offset,
        [EnumeratorCancellation] CancellationToken stop = default
    )
    {
        var index = new TagIndex(connection, keys, tag, settings.MaxBufferedIndexEntries);
        var after = await ResolveOffsetAsync(index, offset, stop);
        await foreach (var (envelope, _) in ReadExistingAsync(index, tag, after, stop))
            if (envelope is not null)
                yield return envelope;
    }

    /// <summary>Reads the existing events, then each new one.</summary>
    public async IAsyncEnumerable<EventEnvelope> ReadLiveAsync(
        string tag,
        Offset offset,
        [EnumeratorCancellation] CancellationToken stop = default
    )
    {
        var index = new TagIndex(connection, keys, tag, settings.MaxBufferedIndexEntries);
        for (var after = await ResolveOffsetAsync(index, offset, stop); ; )
        {
            var through = 0L;
            await foreach (var (envelope, revision) in ReadExistingAsync(index, tag, after, stop))
            {
                if (envelope is not null)
                    yield return envelope;
                through = revision;
            }

            after = Math.Max(after, TagEntry.GetLastOffsetInRevision(through));
            var what = $"Watching events with tag '{tag}'";
            var start = keys.TagIndexPrefix(tag);
            var end = EtcdKeys.GetPrefixRangeEnd(start);
            using var watch = new KeyWatch(connection, what, start, end, through + 1, log, clock);
            while (await watch.ReadNextNotificationAsync(stop) is { Type: not WatchNotification.Kind.Compacted } news)
            {
                var written = news.WrittenKeys.Select(TagEntry.Parse);
                var entries = written.Where(e => e.LastOffset > after).OrderBy(e => e.Offset).ToList();
                await foreach (var envelope in ReadEventsAsync(entries, tag, after, stop))
                    yield return envelope;
                if (entries.Count > 0)
                    after = entries[^1].LastOffset;
            }
        }
    }

    private ValueTask<long> ResolveOffsetAsync(TagIndex index, Offset offset, CancellationToken stop) =>
        Offsets.ResolveAsync(offset, n => index.FindOffsetFromEndAsync(n, stop), settings.MaxBufferedIndexEntries);

    /// <summary>Yields the existing events with the revision they were read at. The last item has only the
    /// revision.</summary>
    private async IAsyncEnumerable<(EventEnvelope? Envelope, long Through)> ReadExistingAsync(
        TagIndex index,
        string tag,
        long after,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var through = 0L;
        List<TagEntry> entries;
        do
        {
            (entries, through) = await index.ReadNextAsync(after, through, stop);
            await foreach (var envelope in ReadEventsAsync(entries, tag, after, stop))
                yield return (envelope, through);
            if (entries.Count > 0)
                after = entries[^1].LastOffset;
        } while (entries.Count == settings.MaxBufferedIndexEntries);

        yield return (null, through);
    }

    private async IAsyncEnumerable<EventEnvelope> ReadEventsAsync(
        List<TagEntry> entries,
        string tag,
        long after,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var positions = entries.Select(e => (e.PersistenceId, e.SequenceNr)).ToList();
        await foreach (var (i, found) in entryReader.ReadAsync($"Reading events with tag '{tag}'", positions, stop))
        await foreach (var envelope in CreateEnvelopesAsync(entries[i], found, tag, after, stop))
            yield return envelope;
    }

    // Yields nothing if the event was deleted after its index entry was read.
    private async IAsyncEnumerable<EventEnvelope> CreateEnvelopesAsync(
        TagEntry entry,
        IReadOnlyList<KeyValue> found,
        string tag,
        long after,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var first = 0L;
        await foreach (var events in reader.DecodeEntriesAsync(entry.PersistenceId, 0, long.MaxValue, found, stop))
        {
            foreach (var stored in events)
            {
                if (first == 0)
                    first = entry.IsLargeWrite ? GetFirstSequenceNr(found) : stored.SequenceNr;
                var indexInTransaction = entry.IndexInTransaction + stored.SequenceNr - first;
                var offset = TagEntry.ComputeOffset(entry.Revision, indexInTransaction);
                if (offset <= after || !stored.Event.Tags.Contains(tag))
                    continue;
                foreach (var envelope in envelopeFactory.Create(stored, offset))
                    yield return envelope;
            }
        }
    }

    // Offsets count from the large write's first event, even if that event has been deleted.
    private static long GetFirstSequenceNr(IReadOnlyList<KeyValue> found) =>
        Journal.Proto.Entry.Parser.ParseFrom(found[0].Value).Large.First;
}

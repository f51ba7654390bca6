using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Journal;
using Akka.Persistence.Etcd.Keys;

namespace Akka.Persistence.Etcd.Query;

/// <summary>Reads the events of one persistence id. Their offset is their sequence number.</summary>
internal sealed class EventsById(
    EtcdConnection connection,
    EtcdKeys keys,
    EventReader reader,
    HighestSequenceNrReader highestSequenceNrReader,
    EventEnvelopeFactory envelopeFactory,
    ILoggingAdapter log,
    TimeProvider clock
)
{
    /// <summary>Reads the events that exist when the query starts.</summary>
    public async IAsyncEnumerable<EventEnvelope> ReadCurrentAsync(
        string persistenceId,
        long from,
        long to,
        [EnumeratorCancellation] CancellationToken stop = default
    )
    {
        if (to < from || to < 1)
            yield break;
        var last = Math.Min(to, await highestSequenceNrReader.ReadAsync(persistenceId, from, stop));
        await foreach (var page in reader.ReadPagesAsync(persistenceId, from, last, stop))
        foreach (var stored in page)
        foreach (var envelope in envelopeFactory.Create(stored, stored.SequenceNr))
            yield return envelope;
    }

    /// <summary>Reads the existing events, then each new one, up to the bound. The watch is only a signal. Events are
    /// always read by sequence number, so a lost connection or a compaction causes no gaps or duplicates.</summary>
    public async IAsyncEnumerable<EventEnvelope> ReadLiveAsync(
        string persistenceId,
        long from,
        long to,
        [EnumeratorCancellation] CancellationToken stop = default
    )
    {
        if (to < from || to < 1)
            yield break;
        var start = keys.EventKey(persistenceId, 0);
        var end = keys.EventsRangeEnd(persistenceId);
        var what = $"Watching the events of '{persistenceId}'";
        using var watch = new KeyWatch(connection, what, start, end, startRevision: 0, log, clock);
        for (var next = Math.Max(1, from); next <= to; )
        {
            // A deletion rewrites a key, so the last put may not have the highest sequence number.
            var news = await watch.ReadNextNotificationAsync(stop);
            var written =
                news.Type == WatchNotification.Kind.Changed
                    ? news.WrittenKeys.Max(kv => EtcdKeys.ParseSequenceNr(kv.Key))
                    : await highestSequenceNrReader.ReadAsync(persistenceId, next, stop);

            // Read only up to the sequence number known to be written, because later writes cause their own
            // notification. Then continue after that number, even if events are missing: they were deleted and will
            // never arrive.
            var last = Math.Min(to, written);
            if (last < next)
                continue;
            await foreach (var page in reader.ReadPagesAsync(persistenceId, next, last, stop))
            foreach (var stored in page)
            foreach (var envelope in envelopeFactory.Create(stored, stored.SequenceNr))
                yield return envelope;
            next = last + 1;
        }
    }
}

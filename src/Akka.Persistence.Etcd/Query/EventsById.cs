using System.Runtime.CompilerServices;
using Akka.Event;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Journal;
using Akka.Persistence.Etcd.Keys;
using Akka.Persistence.Query;

namespace Akka.Persistence.Etcd.Query;

/// <summary>Reads the events of one persistence id. Their offset is their sequence number.</summary>
internal sealed class EventsById(
    EtcdConnection connection, EtcdKeys keys, EventReader reader, HighestSequenceNr highest, Envelopes envelopes, ILoggingAdapter log, TimeProvider clock)
{
    /// <summary>Those that exist when it begins.</summary>
    public async IAsyncEnumerable<EventEnvelope> CurrentAsync(string persistenceId, long from, long to, [EnumeratorCancellation] CancellationToken stop = default)
    {
        if (to < from || to < 1) yield break;
        var last = Math.Min(to, await highest.ReadAsync(persistenceId, from, stop));
        await foreach (var page in reader.PagesAsync(persistenceId, from, last, stop))
            foreach (var stored in page)
                foreach (var envelope in envelopes.Of(stored, stored.SequenceNr)) yield return envelope;
    }

    /// <summary>
    /// Those that exist, then each new one, up to the bound. The watch only says that there is something: what is there is always read by
    /// sequence number, so neither a break nor a compaction loses or repeats an event.
    /// </summary>
    public async IAsyncEnumerable<EventEnvelope> LiveAsync(string persistenceId, long from, long to, [EnumeratorCancellation] CancellationToken stop = default)
    {
        if (to < from || to < 1) yield break;
        var (start, end) = (keys.Event(persistenceId, 0), keys.EndOfEvents(persistenceId));
        using var watch = new KeyWatch(connection, $"Watching the events of '{persistenceId}'", start, end, from: 0, log, clock);
        for (var next = Math.Max(1, from); next <= to;)
        {
            // A delete puts a key again, so the last put need not be the highest.
            var news = await watch.NextAsync(stop);
            var written = news.What == WatchNews.Kind.Changed ? news.Puts.Max(kv => EtcdKeys.SequenceNr(kv.Key)) : await highest.ReadAsync(persistenceId, next, stop);

            // What is written from now on has news of its own. Events up to the bound may have been deleted; they do not come any more.
            var last = Math.Min(to, written);
            if (last < next) continue;
            await foreach (var page in reader.PagesAsync(persistenceId, next, last, stop))
                foreach (var stored in page)
                    foreach (var envelope in envelopes.Of(stored, stored.SequenceNr)) yield return envelope;
            next = last + 1;
        }
    }
}

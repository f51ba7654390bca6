using Akka.Persistence.Etcd.Journal;
using Akka.Persistence.Journal;

namespace Akka.Persistence.Etcd.Query;

/// <summary>Deserializes stored events and applies the journal's event adapters.</summary>
internal sealed class EventEnvelopeFactory(EventSerializer serializer, EventAdapters adapters)
{
    /// <returns>Usually one envelope. An adapter may produce none or several, which share the offset.</returns>
    public IEnumerable<EventEnvelope> Create(StoredEvent stored, long offset)
    {
        var representation = serializer.ToRepresentation(stored);
        var tags = stored.Event.Tags.ToArray();
        var timestamp = stored.Event.Timestamp;
        var adapter = adapters.Get(representation.Payload.GetType());
        foreach (var adapted in adapter.FromJournal(representation.Payload, representation.Manifest).Events)
            yield return new(new Sequence(offset), stored.PersistenceId, stored.SequenceNr, adapted, timestamp, tags);
    }
}

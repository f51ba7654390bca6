using Akka.Actor;
using Akka.Persistence.Etcd.Keys;
using Akka.Persistence.Journal;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>Converts between events and records, using Akka serialization for payloads.</summary>
internal sealed class EventSerializer(
    ExtendedActorSystem system,
    EtcdKeys keys,
    string defaultSerializer,
    TimeProvider time
)
{
    private static readonly IReadOnlyList<string> NoTags = [];

    /// <summary>Appends the records of one atomic write. A serializer exception propagates and rejects the
    /// write.</summary>
    public void AddRecords(AtomicWrite write, List<EventRecord> records)
    {
        var events = (IReadOnlyList<IPersistentRepresentation>)write.Payload;
        for (var i = 0; i < events.Count; i++)
            records.Add(ToRecord(events[i], i == events.Count - 1));
    }

    public IPersistentRepresentation ToRepresentation(in StoredEvent stored)
    {
        var e = stored.Event;
        var payload = system.Serialization.Deserialize(GetBytes(e.Payload), e.Serializer, e.Manifest);
        return new Persistent(
            payload,
            stored.SequenceNr,
            stored.PersistenceId,
            e.AdapterManifest,
            isDeleted: false,
            ActorRefs.NoSender,
            e.Writer,
            e.Timestamp
        );
    }

    /// <summary>Returns the bytes, without copying if they span their entire backing array.</summary>
    public static byte[] GetBytes(ByteString bytes) =>
        System.Runtime.InteropServices.MemoryMarshal.TryGetArray(bytes.Memory, out var array)
        && array.Offset == 0
        && array.Count == array.Array!.Length
            ? array.Array
            : bytes.ToByteArray();

    private EventRecord ToRecord(IPersistentRepresentation representation, bool endsAtomicWrite)
    {
        var payload = representation.Payload;
        var tags = NoTags;
        if (payload is Tagged tagged)
        {
            payload = tagged.Payload;
            tags = [.. tagged.Tags];
        }

        var serializer = system.Serialization.FindSerializerFor(payload, defaultSerializer);
        var bytes = AkkaSerialization.WithTransport(system, (serializer, payload), static s =>
            s.serializer.ToBinary(s.payload)
        );
        var entry = new Proto.Event
        {
            Serializer = serializer.Identifier,
            Manifest = AkkaSerialization.ManifestFor(serializer, payload),
            Payload = UnsafeByteOperations.UnsafeWrap(bytes),
            Writer = representation.WriterGuid ?? string.Empty,
            Timestamp = representation.Timestamp != 0 ? representation.Timestamp : time.GetUtcNow().UtcTicks,
            AdapterManifest = representation.Manifest ?? string.Empty,
        };
        entry.Tags.AddRange(tags);
        var value = new Proto.Entry { Event = entry }.ToByteString();
        var key = keys.EventKey(representation.PersistenceId, representation.SequenceNr);
        return new EventRecord(representation.SequenceNr, key, value, tags, endsAtomicWrite);
    }
}

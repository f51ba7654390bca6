using System.Globalization;
using System.Text;

namespace Akka.Persistence.Etcd.Keys;

/// <summary>Builds all etcd keys. Persistence ids, tags and lease names are escaped, so that one name's keys are never
/// a prefix of another's. Sequence numbers have 19 digits, so that keys sort numerically.</summary>
internal sealed class EtcdKeys(string prefix)
{
    /// <summary>The low bits of an offset, which hold an event's index in its transaction. This allows 2^20 events per
    /// transaction and 2^43 revisions.</summary>
    public const int OffsetIndexBits = 20;

    private const int SequenceNrDigits = 19;
    private readonly byte[] eventsPrefixBytes = Encoding.UTF8.GetBytes($"{prefix}j/");

    /// <summary>j/{pid}/{sequence number}: one entry per event. A large write has one entry, at its last sequence
    /// number.</summary>
    public ByteString EventKey(string persistenceId, long sequenceNr)
    {
        // Runs for every written event, so avoid intermediate strings.
        var id = Escape(persistenceId);
        var bytes = new byte[eventsPrefixBytes.Length + Encoding.UTF8.GetByteCount(id) + 1 + SequenceNrDigits];
        eventsPrefixBytes.CopyTo(bytes, 0);
        var at = eventsPrefixBytes.Length + Encoding.UTF8.GetBytes(id, bytes.AsSpan(eventsPrefixBytes.Length));
        bytes[at] = (byte)'/';
        sequenceNr.TryFormat(bytes.AsSpan(at + 1), out _, "D19", CultureInfo.InvariantCulture);
        return UnsafeByteOperations.UnsafeWrap(bytes);
    }

    public ByteString EventsPrefix => ByteString.CopyFrom(eventsPrefixBytes);

    /// <summary>The exclusive end of a persistence id's event range.</summary>
    public ByteString EventsRangeEnd(string persistenceId) => EncodeKey($"{prefix}j/{Escape(persistenceId)}0");

    /// <summary>p/{pid}: registers a persistence id. Written with its first event and never deleted.</summary>
    public ByteString PersistenceIdKey(string persistenceId) => EncodeKey($"{prefix}p/{Escape(persistenceId)}");

    public ByteString PersistenceIdsPrefix => EncodeKey($"{prefix}p/");

    /// <summary>s/{pid}/{first sequence number}/{write}/{number}: a chunk of a large write.</summary>
    public ByteString EventChunkKey(string persistenceId, long firstSequenceNr, string write, int number) =>
        EncodeKey($"{prefix}s/{Escape(persistenceId)}/{FormatSequenceNr(firstSequenceNr)}/{write}/{number:D6}");

    public ByteString EventChunksPrefixForWrite(string persistenceId, long firstSequenceNr, string write) =>
        EncodeKey($"{prefix}s/{Escape(persistenceId)}/{FormatSequenceNr(firstSequenceNr)}/{write}/");

    public ByteString EventChunksPrefix(string persistenceId, long firstSequenceNr) =>
        EncodeKey($"{prefix}s/{Escape(persistenceId)}/{FormatSequenceNr(firstSequenceNr)}/");

    /// <summary>t/{tag}/{pid}/{sequence number}: the tag index. A large write has one key per tag, at its last sequence
    /// number.</summary>
    public ByteString TagIndexKey(string tag, string persistenceId, long sequenceNr) =>
        EncodeKey($"{prefix}t/{Escape(tag)}/{Escape(persistenceId)}/{FormatSequenceNr(sequenceNr)}");

    public ByteString TagIndexPrefix(string tag) => EncodeKey($"{prefix}t/{Escape(tag)}/");

    /// <summary>m/{pid}/{tag}: records that the persistence id has used this tag.</summary>
    public ByteString TagMarkerKey(string persistenceId, string tag) =>
        EncodeKey($"{prefix}m/{Escape(persistenceId)}/{Escape(tag)}");

    public ByteString TagMarkersPrefix(string persistenceId) => EncodeKey($"{prefix}m/{Escape(persistenceId)}/");

    /// <summary>n/{pid}/{sequence number}: the index entry of a snapshot.</summary>
    public ByteString SnapshotKey(string persistenceId, long sequenceNr) =>
        EncodeKey($"{prefix}n/{Escape(persistenceId)}/{FormatSequenceNr(sequenceNr)}");

    public ByteString SnapshotsRangeEnd(string persistenceId) => EncodeKey($"{prefix}n/{Escape(persistenceId)}0");

    /// <summary>c/{pid}/{sequence number}/{write}/{number}: a chunk of a snapshot.</summary>
    public ByteString SnapshotChunkKey(string persistenceId, long sequenceNr, string write, int number) =>
        EncodeKey($"{prefix}c/{Escape(persistenceId)}/{FormatSequenceNr(sequenceNr)}/{write}/{number:D6}");

    public ByteString SnapshotChunksPrefix(string persistenceId, long sequenceNr) =>
        EncodeKey($"{prefix}c/{Escape(persistenceId)}/{FormatSequenceNr(sequenceNr)}/");

    public ByteString SnapshotChunksPrefixForWrite(string persistenceId, long sequenceNr, string write) =>
        EncodeKey($"{prefix}c/{Escape(persistenceId)}/{FormatSequenceNr(sequenceNr)}/{write}/");

    public ByteString SnapshotChunksRangeEnd(string persistenceId) => EncodeKey($"{prefix}c/{Escape(persistenceId)}0");

    /// <summary>l/{lease name}: holds the owner's name while the lease is alive.</summary>
    public ByteString LeaseKey(string name) => EncodeKey($"{prefix}l/{Escape(name)}");

    /// <summary>The range end of all keys that begin with <paramref name="start"/>, which ends with '/'.</summary>
    public static ByteString GetPrefixRangeEnd(ByteString start)
    {
        var end = start.ToByteArray();
        end[^1]++;
        return ByteString.CopyFrom(end);
    }

    /// <summary>The smallest key greater than the given one.</summary>
    public static ByteString GetNextKey(ByteString key) => ByteString.CopyFrom([.. key.Span, 0]);

    /// <summary>The sequence number in a key of <see cref="EventKey"/>, <see cref="TagIndexKey(string,string,long)"/>
    /// or <see cref="SnapshotKey"/>.</summary>
    public static long ParseSequenceNr(ByteString key) =>
        long.Parse(key.Span[^SequenceNrDigits..], NumberStyles.None, CultureInfo.InvariantCulture);

    /// <summary>The persistence id in a key of <see cref="PersistenceIdKey"/>.</summary>
    public string ParsePersistenceId(ByteString key) => Unescape(key.ToStringUtf8()[(prefix.Length + 2)..]);

    /// <summary>The tag in a key of <see cref="TagMarkerKey"/>.</summary>
    public static string ParseTag(ByteString key)
    {
        var text = key.ToStringUtf8();
        return Unescape(text[(text.LastIndexOf('/') + 1)..]);
    }

    /// <summary>The persistence id in a key of <see cref="EventKey"/> or
    /// <see cref="TagIndexKey(string,string,long)"/>.</summary>
    public static string ParseEventPersistenceId(ByteString key)
    {
        var parts = key.ToStringUtf8().Split('/');
        return Unescape(parts[^2]);
    }

    internal static string Escape(string name)
    {
        if (name.AsSpan().IndexOfAnyInRange('\0', '\u001f') < 0 && name.AsSpan().IndexOfAny('%', '/', '\u007f') < 0)
            return name;

        var escaped = new StringBuilder(name.Length + 8);
        foreach (var c in name)
            if (c is '%' or '/' or '\u007f' || c < ' ')
                escaped.Append('%').Append(((int)c).ToString("X2", CultureInfo.InvariantCulture));
            else
                escaped.Append(c);
        return escaped.ToString();
    }

    internal static string Unescape(string name) => name.Contains('%') ? Uri.UnescapeDataString(name) : name;

    private static string FormatSequenceNr(long sequenceNr) => sequenceNr.ToString("D19", CultureInfo.InvariantCulture);

    private static ByteString EncodeKey(string text) => ByteString.CopyFromUtf8(text);
}

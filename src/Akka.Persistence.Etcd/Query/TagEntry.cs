using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Journal.Proto;
using Akka.Persistence.Etcd.Keys;
using Mvccpb;

namespace Akka.Persistence.Etcd.Query;

/// <summary>An entry of the tag index: the position of a tagged event or large write.</summary>
/// <param name="SequenceNr">The event's sequence number, or the last one of a large write.</param>
internal readonly record struct TagEntry(
    long Revision,
    int IndexInTransaction,
    bool IsLargeWrite,
    string PersistenceId,
    long SequenceNr
)
{
    private const long IndexMask = (1L << EtcdKeys.OffsetIndexBits) - 1;

    /// <summary>The lowest offset that this entry can cover.</summary>
    public long Offset => ComputeOffset(Revision, IndexInTransaction);

    /// <summary>The highest offset that this entry can cover. A large write is alone in its transaction.</summary>
    public long LastOffset => IsLargeWrite ? Offset | IndexMask : Offset;

    public static long ComputeOffset(long revision, long index) => (revision << EtcdKeys.OffsetIndexBits) | index;

    /// <summary>The last offset that an event of this revision can have.</summary>
    public static long GetLastOffsetInRevision(long revision) => ComputeOffset(revision, IndexMask);

    public static TagEntry Parse(KeyValue kv)
    {
        try
        {
            var value = Tagged.Parser.ParseFrom(kv.Value);
            var id = EtcdKeys.ParseEventPersistenceId(kv.Key);
            return new TagEntry(kv.ModRevision, value.Index, value.Large, id, EtcdKeys.ParseSequenceNr(kv.Key));
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or FormatException)
        {
            var problem = $"{kv.Key.ToStringUtf8()} is not a valid tag index entry: {e.Message}";
            var message = $"{problem} Check whether another application writes under this key-prefix.";
            throw new EtcdException(EtcdFault.Damaged, message, e);
        }
    }
}

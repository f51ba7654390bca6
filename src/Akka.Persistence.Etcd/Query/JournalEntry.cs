using Akka.Persistence.Etcd.Keys;
using Mvccpb;

namespace Akka.Persistence.Etcd.Query;

/// <summary>The position of an event or a large write among all events.</summary>
/// <param name="SequenceNr">The event's sequence number, or the last one of a large write.</param>
internal readonly record struct JournalEntry(long Offset, string PersistenceId, long SequenceNr)
{
    public long Revision => Offset >> EtcdKeys.OffsetIndexBits;

    /// <summary>The entries of one transaction, in key order. An event's index in its transaction is not stored, so
    /// indexes count backwards from the last key. Deleting events can then only raise the remaining offsets, so none
    /// falls below an offset already returned.</summary>
    /// <param name="keys">All keys that the transaction created, in order.</param>
    public static IEnumerable<JournalEntry> FromTransaction(long revision, IReadOnlyList<ByteString> keys) =>
        keys.Select(
            (key, i) =>
                new JournalEntry(
                    TagEntry.GetLastOffsetInRevision(revision) - (keys.Count - 1 - i),
                    EtcdKeys.ParseEventPersistenceId(key),
                    EtcdKeys.ParseSequenceNr(key)
                )
        );

    /// <summary>The entries in a watch notification. Skips rewritten keys, which are tombstones or partly deleted large
    /// writes.</summary>
    public static IEnumerable<(JournalEntry Entry, KeyValue Value)> FromWatchedPuts(IEnumerable<KeyValue> puts)
    {
        foreach (var transaction in puts.Where(kv => kv.Version == 1).GroupBy(kv => kv.ModRevision))
        {
            var sorted = transaction.OrderBy(kv => kv.Key, OrdinalKeyComparer).ToList();
            foreach (var pair in FromTransaction(transaction.Key, [.. sorted.Select(kv => kv.Key)]).Zip(sorted))
                yield return pair;
        }
    }

    private static readonly Comparer<ByteString> OrdinalKeyComparer = Comparer<ByteString>.Create(
        (a, b) => a.Span.SequenceCompareTo(b.Span)
    );
}

using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;
using Mvccpb;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>Deletes the events of a persistence id up to a sequence number, with their chunks and tag index keys. If no
/// event remains, a tombstone keeps the highest sequence number, which fencing depends on.</summary>
internal sealed class EventDeleter(
    EtcdConnection connection,
    EtcdKeys keys,
    HighestSequenceNrReader highestSequenceNrReader,
    int maxOperations
)
{
    // Deleting millions of keys in one transaction would block all other etcd writers.
    private const int BatchSize = 10_000;

    private const int NonTagOperationCount = 5;

    /// <exception cref="EtcdException">The deletion failed. The oldest events may already be deleted.</exception>
    public async Task DeleteAsync(string persistenceId, long to, CancellationToken stop)
    {
        var what = $"Deleting the events of '{persistenceId}' up to {to}";
        var (first, beyond, tags) = await ReadBoundsAndTagsAsync(what, persistenceId, to, stop);
        if (first is null)
            return;

        var last = beyond is null
            ? await highestSequenceNrReader.ReadAsync(persistenceId, EtcdKeys.ParseSequenceNr(first.Key), stop)
            : long.MaxValue;
        var bound = Math.Min(to, last);
        for (var at = EtcdKeys.ParseSequenceNr(first.Key); at < bound; )
        {
            at = bound - at <= BatchSize ? bound : at + BatchSize;
            if (at < bound)
                await connection.TxnAsync(what, BuildDeleteRequest(persistenceId, tags, at, tombstone: false), stop);
        }
        await DeleteLastBatchAsync(what, persistenceId, tags, bound, bound == last, beyond, stop);
    }

    private async Task DeleteLastBatchAsync(
        string what,
        string persistenceId,
        IReadOnlyList<string> tags,
        long bound,
        bool all,
        KeyValue? beyond,
        CancellationToken stop
    )
    {
        var request = BuildDeleteRequest(persistenceId, tags, bound, all);
        if (FindPartlyDeletedLargeWrite(beyond, bound) is not { } large)
        {
            AddDelete(request, ChunksOf(0), ChunksOf(bound + 1));
            await connection.TxnAsync(what, request, stop);
            return;
        }

        AddDelete(request, ChunksOf(0), ChunksOf(large.First));
        AddDelete(request, ChunksOf(large.First + 1), ChunksOf(bound + 1));
        large.DeletedTo = Math.Max(large.DeletedTo, bound);
        Transaction.AddPut(request, beyond!.Key, new Proto.Entry { Large = large }.ToByteString());
        var unchanged = new Compare
        {
            Key = beyond.Key,
            Target = Compare.Types.CompareTarget.Mod,
            Result = Compare.Types.CompareResult.Equal,
            ModRevision = beyond.ModRevision,
        };
        request.Compare.Add(unchanged);
        var answer = await connection.TxnAsync(what, request, stop);
        // A concurrent deletion changed the entry, so start again.
        if (!answer.Succeeded)
            await DeleteAsync(persistenceId, bound, stop);

        ByteString ChunksOf(long sequenceNr) => keys.EventChunksPrefix(persistenceId, sequenceNr);
    }

    private async Task<(KeyValue? First, KeyValue? Beyond, IReadOnlyList<string> Tags)> ReadBoundsAndTagsAsync(
        string what,
        string persistenceId,
        long to,
        CancellationToken stop
    )
    {
        var end = keys.EventsRangeEnd(persistenceId);
        var marks = keys.TagMarkersPrefix(persistenceId);
        var request = new TxnRequest();
        AddRead(request, keys.EventKey(persistenceId, 0), end, limit: 1, keysOnly: true);
        AddRead(request, marks, EtcdKeys.GetPrefixRangeEnd(marks), limit: 0, keysOnly: true);
        if (to < long.MaxValue)
            AddRead(request, keys.EventKey(persistenceId, to + 1), end, limit: 1, keysOnly: false);

        var answer = await connection.TxnAsync(what, request, stop);
        var first = answer.Responses[0].ResponseRange.Kvs.FirstOrDefault();
        var beyond = to < long.MaxValue ? answer.Responses[2].ResponseRange.Kvs.FirstOrDefault() : null;
        return (first, beyond, [.. answer.Responses[1].ResponseRange.Kvs.Select(kv => EtcdKeys.ParseTag(kv.Key))]);
    }

    private TxnRequest BuildDeleteRequest(string persistenceId, IReadOnlyList<string> tags, long to, bool tombstone)
    {
        if (tags.Count > maxOperations - NonTagOperationCount)
            throw new EtcdException(
                EtcdFault.TooLarge,
                $"'{persistenceId}' has used {tags.Count} distinct tags; deletion supports at most {maxOperations - NonTagOperationCount}. "
                    + "Raise etcd's --max-txn-ops and the journal's max-operations."
            );

        var request = new TxnRequest();
        AddDelete(request, keys.EventKey(persistenceId, 0), keys.EventKey(persistenceId, tombstone ? to : to + 1));
        if (tombstone)
        {
            var entry = new Proto.Entry { Tombstone = new Proto.Tombstone() };
            Transaction.AddPut(request, keys.EventKey(persistenceId, to), entry.ToByteString());
        }
        foreach (var tag in tags)
            AddDelete(request, keys.TagIndexKey(tag, persistenceId, 0), keys.TagIndexKey(tag, persistenceId, to + 1));
        return request;
    }

    private static Proto.Large? FindPartlyDeletedLargeWrite(KeyValue? beyond, long bound) =>
        beyond is not null && Proto.Entry.Parser.ParseFrom(beyond.Value).Large is { } large && large.First <= bound
            ? large
            : null;

    private static void AddRead(TxnRequest request, ByteString from, ByteString end, int limit, bool keysOnly)
    {
        var range = new RangeRequest
        {
            Key = from,
            RangeEnd = end,
            Limit = limit,
            KeysOnly = keysOnly,
        };
        request.Success.Add(new RequestOp { RequestRange = range });
    }

    private static void AddDelete(TxnRequest request, ByteString from, ByteString end)
    {
        var range = new DeleteRangeRequest { Key = from, RangeEnd = end };
        request.Success.Add(new RequestOp { RequestDeleteRange = range });
    }
}

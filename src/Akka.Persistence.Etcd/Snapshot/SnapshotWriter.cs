using Akka.Persistence.Etcd.Chunks;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Journal;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Snapshot;

/// <summary>Saves and deletes snapshots. The index entry is written after all chunks, and deleted atomically with
/// them.</summary>
internal sealed class SnapshotWriter(EtcdConnection connection, EtcdKeys keys, ChunkStore chunks, int chunkSize)
{
    // Each snapshot needs two operations, and etcd allows 128 per transaction.
    private const int DeleteBatchSize = 60;

    /// <param name="index">The index entry. This method sets its chunk count and write id.</param>
    public async Task SaveAsync(SnapshotMetadata metadata, Proto.Index index, byte[] bytes, CancellationToken stop)
    {
        var what = $"Saving the snapshot of '{metadata.PersistenceId}' at {metadata.SequenceNr}";
        index.Write = Guid.NewGuid().ToString("N");
        var id = metadata.PersistenceId;
        var sequenceNr = metadata.SequenceNr;
        var small = bytes.Length <= chunkSize;
        ByteString ChunkKey(int number) => keys.SnapshotChunkKey(id, sequenceNr, index.Write, number);
        index.Chunks = small
            ? 1
            : await chunks.PutAsync(what, ChunkKey, ChunkCutter.SliceIntoChunks(bytes, chunkSize), stop);
        await PutIndexAsync(what, id, sequenceNr, index, small ? UnsafeByteOperations.UnsafeWrap(bytes) : null, stop);
    }

    /// <summary>Deletes snapshots of one persistence id, including leftover chunks of failed saves.</summary>
    public async Task DeleteAsync(IEnumerable<IndexedSnapshot> snapshots, CancellationToken stop)
    {
        foreach (var some in snapshots.Chunk(DeleteBatchSize))
        {
            var request = new TxnRequest();
            foreach (var snapshot in some)
            {
                var start = keys.SnapshotChunksPrefix(snapshot.PersistenceId, snapshot.SequenceNr);
                AddDelete(request, keys.SnapshotKey(snapshot.PersistenceId, snapshot.SequenceNr), ByteString.Empty);
                AddDelete(request, start, EtcdKeys.GetPrefixRangeEnd(start));
            }
            await connection.TxnAsync($"Deleting {some.Length} snapshots of '{some[0].PersistenceId}'", request, stop);
        }
    }

    /// <summary>Deletes all snapshots between two sequence numbers, both included, in one transaction.</summary>
    public Task DeleteRangeAsync(string persistenceId, long from, long to, CancellationToken stop)
    {
        var request = new TxnRequest();
        var (index, chunk) =
            to == long.MaxValue
                ? (keys.SnapshotsRangeEnd(persistenceId), keys.SnapshotChunksRangeEnd(persistenceId))
                : (keys.SnapshotKey(persistenceId, to + 1), keys.SnapshotChunksPrefix(persistenceId, to + 1));
        AddDelete(request, keys.SnapshotKey(persistenceId, from), index);
        AddDelete(request, keys.SnapshotChunksPrefix(persistenceId, from), chunk);
        return connection.TxnAsync($"Deleting the snapshots of '{persistenceId}' up to {to}", request, stop);
    }

    private async Task PutIndexAsync(
        string what,
        string id,
        long sequenceNr,
        Proto.Index index,
        ByteString? onlyChunk,
        CancellationToken stop
    )
    {
        Proto.Index? replaced = null;
        var revision = 0L;
        while (true)
        {
            var request = BuildPutIndexRequest(id, sequenceNr, index, onlyChunk, replaced, revision);
            var answer = await connection.TxnAsync(what, request, stop);
            if (answer.Succeeded)
                return;

            var now = answer.Responses[0].ResponseRange.Kvs.FirstOrDefault();
            replaced = now is null ? null : Proto.Index.Parser.ParseFrom(now.Value);
            // An earlier attempt succeeded, but its response was lost.
            if (replaced?.Write == index.Write)
                return;
            if (onlyChunk is null && answer.Responses[1].ResponseRange.Kvs.Count == 0)
                throw new EtcdException(
                    EtcdFault.Conflict,
                    $"{what} failed: its chunks were deleted while they were being stored. Save a newer snapshot."
                );

            revision = now?.ModRevision ?? 0;
        }
    }

    private TxnRequest BuildPutIndexRequest(
        string id,
        long sequenceNr,
        Proto.Index index,
        ByteString? onlyChunk,
        Proto.Index? replaced,
        long revision
    )
    {
        var key = keys.SnapshotKey(id, sequenceNr);
        var firstChunk = keys.SnapshotChunkKey(id, sequenceNr, index.Write, 0);
        var unchanged = new Compare
        {
            Key = key,
            Target = Compare.Types.CompareTarget.Mod,
            Result = Compare.Types.CompareResult.Equal,
            ModRevision = revision,
        };
        var request = new TxnRequest { Compare = { unchanged } };
        Transaction.AddPut(request, key, index.ToByteString());
        if (onlyChunk is not null)
            Transaction.AddPut(request, firstChunk, onlyChunk);
        else
            request.Compare.Add(
                new Compare
                {
                    Key = firstChunk,
                    Target = Compare.Types.CompareTarget.Version,
                    Result = Compare.Types.CompareResult.Greater,
                    Version = 0,
                }
            );
        if (replaced is not null)
        {
            var old = keys.SnapshotChunksPrefixForWrite(id, sequenceNr, replaced.Write);
            AddDelete(request, old, EtcdKeys.GetPrefixRangeEnd(old));
        }
        request.Failure.Add(new RequestOp { RequestRange = new RangeRequest { Key = key } });
        var readFirstChunk = new RangeRequest { Key = firstChunk, KeysOnly = true };
        request.Failure.Add(new RequestOp { RequestRange = readFirstChunk });
        return request;
    }

    private static void AddDelete(TxnRequest request, ByteString from, ByteString end)
    {
        var range = new DeleteRangeRequest { Key = from, RangeEnd = end };
        request.Success.Add(new RequestOp { RequestDeleteRange = range });
    }
}

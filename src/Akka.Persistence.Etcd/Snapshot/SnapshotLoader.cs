using Akka.Persistence.Etcd.Chunks;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;

namespace Akka.Persistence.Etcd.Snapshot;

/// <summary>Loads a snapshot at one etcd revision, so that a concurrent replacement cannot affect it.</summary>
internal sealed class SnapshotLoader(EtcdKeys keys, SnapshotIndex index, ChunkStore chunks)
{
    private const int MaxAttempts = 3;

    /// <returns>Null if no snapshot matches.</returns>
    public async Task<(IndexedSnapshot Snapshot, byte[] Bytes)?> LoadAsync(
        string persistenceId,
        SnapshotSelectionCriteria criteria,
        CancellationToken stop
    )
    {
        for (var attempt = 1; ; attempt++)
        {
            var snapshot = await index.FindLatestAsync(persistenceId, criteria, stop);
            if (snapshot is null)
                return null;

            try
            {
                return (snapshot, await ReadSnapshotBytesAsync(snapshot, stop));
            }
            catch (EtcdException e) when (e.Fault == EtcdFault.Compacted && attempt < MaxAttempts)
            {
                // The revision was compacted after the lookup. Retry at the latest one.
            }
        }
    }

    private async Task<byte[]> ReadSnapshotBytesAsync(IndexedSnapshot snapshot, CancellationToken stop)
    {
        var id = snapshot.PersistenceId;
        var sequenceNr = snapshot.SequenceNr;
        var entry = snapshot.IndexEntry;
        var what = $"Loading the snapshot of '{id}' at {sequenceNr}";
        var bytes = new byte[entry.Size];
        var at = 0;
        var chunkKey = (int number) => keys.SnapshotChunkKey(id, sequenceNr, entry.Write, number);
        await foreach (var chunk in chunks.ReadAsync(what, chunkKey, entry.Chunks, snapshot.Revision, stop))
        {
            if (chunk is null || chunk.Length > bytes.Length - at)
                throw ChunkMismatchError();
            chunk.CopyTo(bytes, at);
            at += chunk.Length;
        }
        return at == bytes.Length ? bytes : throw ChunkMismatchError();

        EtcdException ChunkMismatchError() =>
            new(
                EtcdFault.Damaged,
                $"{what} failed: the chunks under {keys.SnapshotChunksPrefix(id, sequenceNr).ToStringUtf8()} do not match its index entry "
                    + $"({entry.Chunks} chunks, {entry.Size} bytes). "
                    + "Delete this snapshot, so that an older one or the journal is used, or restore etcd from a backup."
            );
    }
}

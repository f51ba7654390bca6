using Akka.Persistence.Etcd.Chunks;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>Commits atomic writes that exceed one transaction. Their events are staged as chunks, which stay invisible
/// to readers until one transaction creates the journal key that refers to them.</summary>
internal sealed class LargeWriteCommitter(
    EtcdConnection connection,
    EtcdKeys keys,
    ChunkStore chunks,
    TagMarkerCache tagMarkerCache,
    int chunkSize
)
{
    /// <summary>The maximum number of events in a large write, which keeps their offsets unique.</summary>
    public const int MaxEvents = 1 << EtcdKeys.OffsetIndexBits;

    /// <exception cref="EtcdException">The write failed, or its outcome is unknown.</exception>
    public async Task CommitAsync(Part part)
    {
        var write = Guid.NewGuid().ToString("N");
        var what =
            $"Persisting '{part.Write.PersistenceId}' (sequence numbers {part.FirstRecord.SequenceNr} to {part.LastRecord.SequenceNr} in one atomic write)";
        var content = ChunkCutter.CopyIntoChunks(EncodeRecords(part), chunkSize);
        var count = await chunks.PutAsync(what, CreateChunkKeyFactory(part, write), content, CancellationToken.None);

        var large = new Proto.Large
        {
            First = part.FirstRecord.SequenceNr,
            Last = part.LastRecord.SequenceNr,
            Chunks = count,
            Write = write,
            Writer = part.Write.WriterGuid,
        };
        var answer = await connection.TxnAsync(what, BuildRequest(part, large));
        if (!answer.Succeeded && !await IsStoredAsync(what, part, write))
        {
            EtcdMetrics.WriteConflicts.Add(1);
            await DeleteChunksAsync(what, part, write);
            throw WriteConflict.CreateException(part);
        }
        tagMarkerCache.Add(part.Write.PersistenceId, Transaction.GetTags(part));
    }

    /// <summary>The maximum number of distinct tags in one large write.</summary>
    public static int GetMaxTagCount(int maxOperations) => (maxOperations - 2) / 2;

    private TxnRequest BuildRequest(Part part, Proto.Large large)
    {
        var id = part.Write.PersistenceId;
        var request = new TxnRequest();
        Transaction.AddConditions(request, part, keys);
        Transaction.AddPut(request, part.LastRecord.Key, new Proto.Entry { Large = large }.ToByteString());
        if (part.StartIndex == 0 && part.Write.RegistersPersistenceId)
            Transaction.AddPut(request, keys.PersistenceIdKey(id), ByteString.Empty);
        foreach (var tag in Transaction.GetTags(part))
        {
            var tagged = new Proto.Tagged { Large = true };
            Transaction.AddPut(request, keys.TagIndexKey(tag, id, large.Last), tagged.ToByteString());
            if (!tagMarkerCache.Contains(id, tag))
                Transaction.AddPut(request, keys.TagMarkerKey(id, tag), ByteString.Empty);
        }
        return request;
    }

    private async Task<bool> IsStoredAsync(string what, Part part, string write)
    {
        var stored = await connection.RangeAsync(what, new RangeRequest { Key = part.LastRecord.Key });
        return stored.Kvs.Count == 1 && Proto.Entry.Parser.ParseFrom(stored.Kvs[0].Value).Large?.Write == write;
    }

    private async Task DeleteChunksAsync(string what, Part part, string write)
    {
        var start = keys.EventChunksPrefixForWrite(part.Write.PersistenceId, part.FirstRecord.SequenceNr, write);
        var request = new DeleteRangeRequest { Key = start, RangeEnd = EtcdKeys.GetPrefixRangeEnd(start) };
        await connection.CallAsync(what, (e, o) => e.Kv.DeleteRangeAsync(request, o));
    }

    private Func<int, ByteString> CreateChunkKeyFactory(Part part, string write) =>
        number => keys.EventChunkKey(part.Write.PersistenceId, part.FirstRecord.SequenceNr, write, number);

    private static IEnumerable<ReadOnlyMemory<byte>> EncodeRecords(Part part)
    {
        for (var i = part.StartIndex; i < part.EndIndex; i++)
        {
            var record = part.Write.Records[i];
            yield return EncodeHeader(record.SequenceNr, record.Value.Length);
            yield return record.Value.Memory;
        }
    }

    private static byte[] EncodeHeader(long sequenceNr, int length)
    {
        var size = CodedOutputStream.ComputeInt64Size(sequenceNr) + CodedOutputStream.ComputeInt32Size(length);
        var bytes = new byte[size];
        using var output = new CodedOutputStream(bytes);
        output.WriteInt64(sequenceNr);
        output.WriteInt32(length);
        output.Flush();
        return bytes;
    }
}

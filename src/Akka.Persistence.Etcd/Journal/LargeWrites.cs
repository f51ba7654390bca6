using Akka.Persistence.Etcd.Chunks;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;
using Google.Protobuf;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>
/// Commits atomic writes that exceed one transaction. Their events are staged as chunks, which stay invisible to
/// readers until one transaction creates the journal key that refers to them.
/// </summary>
internal sealed class LargeWrites(
    EtcdConnection connection,
    EtcdKeys keys,
    ChunkStore chunks,
    TagMarks marks,
    int chunkSize
)
{
    /// <summary>The maximum number of events in a large write, which keeps their offsets unique.</summary>
    public const int MaxEvents = 1 << EtcdKeys.OffsetBits;

    /// <exception cref="EtcdException">The write failed, or its outcome is unknown.</exception>
    public async Task CommitAsync(Part part)
    {
        var write = Guid.NewGuid().ToString("N");
        var what =
            $"Persisting '{part.Write.PersistenceId}' (sequence numbers {part.First.SequenceNr} to {part.Last.SequenceNr} in one atomic write)";
        var count = await chunks.PutAsync(
            what,
            CreateChunkKeyFactory(part, write),
            ChunkCutter.Cut(EncodeRecords(part), chunkSize),
            CancellationToken.None
        );

        var large = new Proto.Large
        {
            First = part.First.SequenceNr,
            Last = part.Last.SequenceNr,
            Chunks = count,
            Write = write,
            Writer = part.Write.Writer,
        };
        var answer = await connection.TxnAsync(what, BuildRequest(part, large));
        if (!answer.Succeeded && !await IsStoredAsync(what, part, write))
        {
            EtcdMetrics.Conflicts.Add(1);
            await DeleteChunksAsync(what, part, write);
            throw Conflict.CreateException(part);
        }
        marks.Add(part.Write.PersistenceId, Transaction.GetTags(part));
    }

    /// <summary>The maximum number of distinct tags in one large write.</summary>
    public static int MaxTags(int maxOperations) => (maxOperations - 2) / 2;

    private TxnRequest BuildRequest(Part part, Proto.Large large)
    {
        var id = part.Write.PersistenceId;
        var request = new TxnRequest { Compare = { Transaction.CreateFence(part, keys) } };
        Transaction.AddPut(request, part.Last.Key, new Proto.Entry { Large = large }.ToByteString());
        if (part.From == 0 && part.Write.RegistersPersistenceId)
            Transaction.AddPut(request, keys.PersistenceId(id), ByteString.Empty);
        foreach (var tag in Transaction.GetTags(part))
        {
            Transaction.AddPut(
                request,
                keys.Tag(tag, id, large.Last),
                new Proto.Tagged { Large = true }.ToByteString()
            );
            if (!marks.Has(id, tag))
                Transaction.AddPut(request, keys.TagMark(id, tag), ByteString.Empty);
        }
        return request;
    }

    private async Task<bool> IsStoredAsync(string what, Part part, string write)
    {
        var stored = await connection.RangeAsync(what, new RangeRequest { Key = part.Last.Key });
        return stored.Kvs.Count == 1 && Proto.Entry.Parser.ParseFrom(stored.Kvs[0].Value).Large?.Write == write;
    }

    private async Task DeleteChunksAsync(string what, Part part, string write)
    {
        var start = keys.ChunksOfWrite(part.Write.PersistenceId, part.First.SequenceNr, write);
        await connection.CallAsync(what, (e, o) =>
            e.Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = start, RangeEnd = EtcdKeys.EndOf(start) }, o)
        );
    }

    private Func<int, ByteString> CreateChunkKeyFactory(Part part, string write) =>
        number => keys.Chunk(part.Write.PersistenceId, part.First.SequenceNr, write, number);

    private static IEnumerable<ReadOnlyMemory<byte>> EncodeRecords(Part part)
    {
        for (var i = part.From; i < part.To; i++)
        {
            var record = part.Write.Records[i];
            yield return EncodeHeader(record.SequenceNr, record.Value.Length);
            yield return record.Value.Memory;
        }
    }

    private static byte[] EncodeHeader(long sequenceNr, int length)
    {
        var bytes = new byte[
            CodedOutputStream.ComputeInt64Size(sequenceNr) + CodedOutputStream.ComputeInt32Size(length)
        ];
        using var output = new CodedOutputStream(bytes);
        output.WriteInt64(sequenceNr);
        output.WriteInt32(length);
        output.Flush();
        return bytes;
    }
}

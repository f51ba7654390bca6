using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;
using Mvccpb;

namespace Akka.Persistence.Etcd.Query;

/// <summary>Reads the journal entries that an index refers to, in batches sized to about one page, because event sizes
/// vary.</summary>
internal sealed class JournalEntryReader(EtcdConnection connection, EtcdKeys keys, ReadSettings settings)
{
    private const int InitialBatchSize = 16;

    /// <returns>Each entry's position in the list and its key-value pair, which is absent if it was deleted after the
    /// index was read.</returns>
    public async IAsyncEnumerable<(int Index, IReadOnlyList<KeyValue> Found)> ReadAsync(
        string what,
        IReadOnlyList<(string PersistenceId, long SequenceNr)> entries,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var step = Math.Min(InitialBatchSize, settings.MaxTransactionOperations);
        for (var at = 0; at < entries.Count; )
        {
            var request = new TxnRequest();
            foreach (var (id, sequenceNr) in entries.Skip(at).Take(step))
                request.Success.Add(
                    new RequestOp { RequestRange = new RangeRequest { Key = keys.EventKey(id, sequenceNr) } }
                );
            var answer = await connection.TxnAsync(what, request, stop);
            for (var i = 0; i < answer.Responses.Count; i++)
                yield return (at + i, answer.Responses[i].ResponseRange.Kvs);

            at += answer.Responses.Count;
            var entryBytes = Math.Max(1, answer.CalculateSize() / answer.Responses.Count);
            step = Math.Clamp(settings.PageBytes / entryBytes, 1, settings.MaxTransactionOperations);
        }
    }
}

using Dcron.Storage.Sql;
using Etcdserverpb;

namespace Dcron.Storage.Etcd;

/// <summary>Upserts attempts and skips in parallel batched transactions, with optimistic concurrency. On a conflict it
/// reads the stored record and keeps the more reliable of the two.</summary>
internal sealed class EtcdHistoryWriter(EtcdConnection connection, EtcdHistoryKeys keys)
{
    // etcd allows 128 operations per transaction.
    private const int MaxOperationsPerTransaction = 126;

    // Replacing a record takes up to five operations.
    private const int ReplacementsPerTransaction = MaxOperationsPerTransaction / 5;
    private const int SkipsPerTransaction = MaxOperationsPerTransaction / 2;
    private const int BytesPerTransaction = 1_000_000;
    private const int MaxParallelRequests = 4;

    // Estimated bytes for a skip's names, times and schedule.
    private const long EstimatedSkipBytes = 250;
    private const int MaxRetries = 10;

    /// <returns>The approximate number of bytes written.</returns>
    public async Task<long> WriteAsync(
        IEnumerable<AttemptRow> attempts,
        IReadOnlyList<SkipRow> skips,
        CancellationToken cancel
    )
    {
        var pending = attempts.Select(PendingWrite.FromRow).ToList();
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxParallelRequests, CancellationToken = cancel };
        await Parallel.ForEachAsync(pending.Where(p => p.OutputChunks.Count > 1), options, async (p, c) =>
            await WriteExtraOutputChunksAsync(p, c)
        );
        await Parallel.ForEachAsync(SplitIntoBatches(pending), options, async (pack, c) => await UpsertAsync(pack, c));
        await Parallel.ForEachAsync(skips.Chunk(SkipsPerTransaction), options, async (pack, c) =>
            await UpsertAsync(pack, c)
        );
        return pending.Sum(p => (long)p.SizeBytes) + skips.Sum(s => EstimatedSkipBytes + s.Reason.Length);
    }

    // Writes all output chunks except the first. Readers do not see them until the record is written, which happens
    // together with the first chunk.
    private async Task WriteExtraOutputChunksAsync(PendingWrite pending, CancellationToken cancel)
    {
        for (var n = 1; n < pending.OutputChunks.Count; n++)
        {
            var put = new PutRequest
            {
                Key = keys.GetOutputChunkKey(pending.KeyPath, n),
                Value = pending.OutputChunks[n],
            };
            await connection.CallAsync("Writing the history", (e, o) => e.Kv.PutAsync(put, o), cancel);
        }
    }

    private async Task UpsertAsync(IReadOnlyList<PendingWrite> pack, CancellationToken cancel)
    {
        var left = await TryUpsertAsync(pack, cancel);
        for (var turn = 0; turn < MaxRetries && left.Count > 0; turn++)
        {
            var still = new List<PendingWrite>();
            foreach (var some in left.Chunk(ReplacementsPerTransaction))
                still.AddRange(await TryUpsertAsync(some, cancel));
            left = still;
        }

        if (left.Count > 0)
            throw new StoreUnavailableException(
                "Recording attempts in the etcd history conflicted with other writers ten times in a row. The write will be retried."
            );
    }

    /// <returns>The attempts to retry after a conflict. Usually empty.</returns>
    private async Task<List<PendingWrite>> TryUpsertAsync(IReadOnlyList<PendingWrite> pack, CancellationToken cancel)
    {
        var request = new TxnRequest();
        foreach (var pending in pack)
            AddUpsertOperations(request, pending);
        var answer = await connection.TxnAsync("Writing the history", request, cancel);
        if (answer.Succeeded)
            return [];
        var reread = pack.Select((p, i) => p.WithStoredRow(answer.Responses[i].ResponseRange));
        return [.. reread.Where(p => p.StoredRow is null || p.Row.Evidence >= p.StoredRow.Evidence)];
    }

    private void AddUpsertOperations(TxnRequest request, PendingWrite pending)
    {
        var row = pending.Row;
        var path = pending.KeyPath;
        request.RequireRevision(keys.GetAttemptKey(path), pending.StoredRevision);
        request.AddReadOnFailure(keys.GetAttemptKey(path));
        request.AddPut(keys.GetAttemptKey(path), pending.SerializedRow);
        request.AddPut(
            keys.GetIndexKey(isSkip: false, path),
            EtcdHistoryValues.FormatIndexEntry(row, pending.SizeBytes)
        );
        if (pending.OutputChunks.Count > 0)
            request.AddPut(keys.GetOutputChunkKey(path, 0), pending.OutputChunks[0]);
        if (pending.StoredRow is null)
            return;
        request.AddDelete(keys.GetSummaryKey(EtcdHistoryKeys.GetExecutionPathPrefix(row.Job, row.Due, row.Suffix)));
        request.AddDelete(
            keys.GetOutputChunkKey(path, pending.OutputChunks.Count),
            EtcdHistoryKeys.GetPrefixRangeEnd(keys.GetOutputPrefix(path + "/"))
        );
    }

    // For skips, the last write wins.
    private Task UpsertAsync(SkipRow[] skips, CancellationToken cancel)
    {
        var request = new TxnRequest();
        foreach (var skip in skips)
        {
            var path = EtcdHistoryKeys.GetRecordPath(skip);
            var value = EtcdHistoryValues.Serialize(skip);
            request.AddPut(keys.GetSkipKey(path), value);
            request.AddPut(
                keys.GetIndexKey(isSkip: true, path),
                EtcdHistoryValues.FormatIndexEntry(skip, value.Length)
            );
        }

        return connection.TxnAsync("Writing the history", request, cancel);
    }

    private static IEnumerable<List<PendingWrite>> SplitIntoBatches(IEnumerable<PendingWrite> all)
    {
        List<PendingWrite> pack = [];
        var bytes = 0;
        var operations = 0;
        foreach (var pending in all)
        {
            var puts = pending.OutputChunks.Count > 0 ? 3 : 2;
            var firstChunkBytes = pending.OutputChunks.Count > 0 ? pending.OutputChunks[0].Length : 0;
            var size = pending.SerializedRow.Length + firstChunkBytes + (4 * pending.KeyPath.Length);
            var isTooLarge = pack.Count > 0 && bytes + size > BytesPerTransaction;
            if (isTooLarge || operations + puts > MaxOperationsPerTransaction)
            {
                yield return pack;
                pack = [];
                bytes = 0;
                operations = 0;
            }

            pack.Add(pending);
            bytes += size;
            operations += puts;
        }

        if (pack.Count > 0)
            yield return pack;
    }

    /// <param name="StoredRow">Null if there is no stored row or it has not been read.</param>
    /// <param name="StoredRevision">0 if there is no stored row.</param>
    private sealed record PendingWrite(
        AttemptRow Row,
        string KeyPath,
        ByteString SerializedRow,
        IReadOnlyList<ByteString> OutputChunks,
        int SizeBytes,
        AttemptRow? StoredRow,
        long StoredRevision
    )
    {
        public static PendingWrite FromRow(AttemptRow row)
        {
            var (value, chunks) = EtcdHistoryValues.Serialize(row);
            var size = value.Length + chunks.Sum(c => c.Length);
            var path = EtcdHistoryKeys.GetRecordPath(row);
            return new(row, path, value, chunks, size, StoredRow: null, StoredRevision: 0);
        }

        public PendingWrite WithStoredRow(RangeResponse found)
        {
            if (found.Kvs is not [var kv])
                return this with { StoredRow = null, StoredRevision = 0 };
            return this with { StoredRow = EtcdHistoryValues.ParseAttempt(kv.Value), StoredRevision = kv.ModRevision };
        }
    }
}

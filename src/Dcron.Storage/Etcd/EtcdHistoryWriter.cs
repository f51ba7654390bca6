using Akka.Persistence.Etcd.Client;
using Dcron.Actors.Protocol;
using Dcron.Storage.Sql;
using Etcdserverpb;
using Google.Protobuf;

namespace Dcron.Storage.Etcd;

/// <summary>Upserts attempts and skips in parallel batched transactions, with optimistic concurrency. On a conflict it
/// reads the stored record and keeps the more reliable of the two.</summary>
internal sealed class EtcdHistoryWriter(EtcdConnection connection, EtcdHistoryKeys keys)
{
    // etcd allows 128 operations per transaction.
    private const int MaxOperations = 126;

    // Replacing a record takes up to four operations.
    private const int ReplacedPerTransaction = MaxOperations / 4;
    private const int SkipsPerTransaction = MaxOperations / 2;
    private const int BytesPerTransaction = 1_000_000;
    private const int MaxParallelRequests = 4;

    // Estimated bytes for a skip's names, times and schedule.
    private const long SkipSize = 250;
    private const int MaxRetries = 10;

    /// <returns>The approximate number of bytes written.</returns>
    public async Task<long> WriteAsync(
        IEnumerable<AttemptRow> attempts,
        IReadOnlyList<SkipRow> skips,
        CancellationToken cancel
    )
    {
        var pending = attempts.Select(Pending.FromRow).ToList();
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxParallelRequests, CancellationToken = cancel };
        await Parallel.ForEachAsync(pending.Where(p => p.Chunks.Count > 1), options, async (p, c) =>
            await WriteExtraChunksAsync(p, c)
        );
        await Parallel.ForEachAsync(SplitIntoBatches(pending), options, async (pack, c) => await UpsertAsync(pack, c));
        await Parallel.ForEachAsync(skips.Chunk(SkipsPerTransaction), options, async (pack, c) =>
            await UpsertAsync(pack, c)
        );
        return pending.Sum(p => (long)p.Size) + skips.Sum(s => SkipSize + s.Reason.Length);
    }

    // These chunks are invisible to readers until the record is written, which happens together with the first chunk.
    private async Task WriteExtraChunksAsync(Pending pending, CancellationToken cancel)
    {
        for (var n = 1; n < pending.Chunks.Count; n++)
        {
            var put = new PutRequest { Key = keys.Output(pending.Path, n), Value = pending.Chunks[n] };
            await connection.CallAsync("Writing the history", (e, o) => e.Kv.PutAsync(put, o), cancel);
        }
    }

    private async Task UpsertAsync(IReadOnlyList<Pending> pack, CancellationToken cancel)
    {
        var left = await TryUpsertAsync(pack, cancel);
        for (var turn = 0; turn < MaxRetries && left.Count > 0; turn++)
        {
            var still = new List<Pending>();
            foreach (var some in left.Chunk(ReplacedPerTransaction))
                still.AddRange(await TryUpsertAsync(some, cancel));
            left = still;
        }

        if (left.Count > 0)
            throw new StoreUnavailableException(
                "Recording attempts in the etcd history conflicted with other writers ten times in a row. The write will be retried."
            );
    }

    /// <returns>The attempts to retry after a conflict. Usually empty.</returns>
    private async Task<List<Pending>> TryUpsertAsync(IReadOnlyList<Pending> pack, CancellationToken cancel)
    {
        var request = new TxnRequest();
        foreach (var pending in pack)
            Add(request, pending);
        var answer = await connection.TxnAsync("Writing the history", request, cancel);
        if (answer.Succeeded)
            return [];
        return
        [
            .. pack.Select((p, i) => p.WithStoredRow(answer.Responses[i].ResponseRange))
                .Where(p => p.Before is null || p.Row.Evidence >= p.Before.Evidence),
        ];
    }

    private void Add(TxnRequest request, Pending pending)
    {
        var row = pending.Row;
        var path = pending.Path;
        request.RequireRevision(keys.Attempt(path), pending.Revision);
        request.ReadOnFailure(keys.Attempt(path));
        request.Put(keys.Attempt(path), pending.Value);
        request.Put(keys.IndexKey(isSkip: false, path), EtcdHistoryValues.FormatIndexEntry(row, pending.Size));
        if (pending.Chunks.Count > 0)
            request.Put(keys.Output(path, 0), pending.Chunks[0]);
        if (pending.Before is not null)
            request.Delete(
                keys.Output(path, pending.Chunks.Count),
                EtcdHistoryKeys.PrefixEnd(keys.Outputs(path + "/"))
            );
    }

    // For skips, the last write wins.
    private Task UpsertAsync(SkipRow[] skips, CancellationToken cancel)
    {
        var request = new TxnRequest();
        foreach (var skip in skips)
        {
            var path = EtcdHistoryKeys.Path(skip);
            var value = EtcdHistoryValues.Serialize(skip);
            request.Put(keys.Skip(path), value);
            request.Put(keys.IndexKey(isSkip: true, path), EtcdHistoryValues.FormatIndexEntry(skip, value.Length));
        }

        return connection.TxnAsync("Writing the history", request, cancel);
    }

    private static IEnumerable<List<Pending>> SplitIntoBatches(IEnumerable<Pending> all)
    {
        List<Pending> pack = [];
        var bytes = 0;
        var operations = 0;
        foreach (var pending in all)
        {
            var puts = pending.Chunks.Count > 0 ? 3 : 2;
            var size =
                pending.Value.Length
                + (pending.Chunks.Count > 0 ? pending.Chunks[0].Length : 0)
                + (4 * pending.Path.Length);
            if (operations + puts > MaxOperations || (pack.Count > 0 && bytes + size > BytesPerTransaction))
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

    /// <param name="Before">Null if there is no stored row or it has not been read.</param>
    /// <param name="Revision">0 if there is no stored row.</param>
    private sealed record Pending(
        AttemptRow Row,
        string Path,
        ByteString Value,
        IReadOnlyList<ByteString> Chunks,
        int Size,
        AttemptRow? Before,
        long Revision
    )
    {
        public static Pending FromRow(AttemptRow row)
        {
            var (value, chunks) = EtcdHistoryValues.Serialize(row);
            return new Pending(
                row,
                EtcdHistoryKeys.Path(row),
                value,
                chunks,
                value.Length + chunks.Sum(c => c.Length),
                null,
                0
            );
        }

        public Pending WithStoredRow(RangeResponse found) =>
            found.Kvs is [var kv]
                ? this with
                {
                    Before = EtcdHistoryValues.ParseAttempt(kv.Value),
                    Revision = kv.ModRevision,
                }
                : this with
                {
                    Before = null,
                    Revision = 0,
                };
    }
}

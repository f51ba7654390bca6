using Etcdserverpb;
using Mvccpb;
using static Dcron.Storage.Etcd.EtcdExecutionStore;

namespace Dcron.Storage.Etcd;

/// <summary>Stores packs (compressed batches of results) in etcd. Each has a small separate header, so that it can be
/// found and sized without reading its data.</summary>
internal sealed class EtcdPackStore(
    EtcdConnection connection,
    EtcdHistoryKeys keys,
    EtcdHistoryReader reader,
    EtcdSchema schema,
    HistoryLimit limit
) : IPackStore
{
    private const string WriteOperationName = "Writing the history",
        ReadOperationName = "Reading the history";
    private const int InitialPageSize = 4;
    private const int PacksPerTransaction = 60;
    private const int BytesPerTransaction = 1_000_000;

    public HistoryLimit? SizeLimit => limit;

    /// <summary>The last measured size of all packs, capped at their limit.</summary>
    public long LastMeasuredBytes { get; private set; }

    public async Task<long?> ReadDueTimeUpperBoundAsync(CancellationToken cancel) =>
        (await ReadUpperBoundAndRevisionAsync(cancel)).Due;

    public async Task RaiseDueTimeUpperBoundAsync(long horizon, CancellationToken cancel)
    {
        while (await ReadUpperBoundAndRevisionAsync(cancel) is var (due, revision) && (due is null || due < horizon))
        {
            var request = new TxnRequest();
            request.RequireRevision(keys.PackedDueTimeUpperBoundKey, revision);
            request.AddPut(keys.PackedDueTimeUpperBoundKey, ByteString.CopyFromUtf8($"{horizon}"));
            if (due is null)
                await WrapErrorsAsync(() => schema.RaiseFormatAsync(StoreFormat.V2, cancel));
            if ((await WrapErrorsAsync(() => connection.TxnAsync(WriteOperationName, request, cancel))).Succeeded)
                return;
        }
    }

    public async IAsyncEnumerable<Pack> ReadAsync(
        int bucketNumber,
        long from,
        long through,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var start = keys.GetPackHeaderRangeStart(bucketNumber, Pack.SliceEnd(through));
        var end = keys.GetPackHeaderRangeStart(bucketNumber, from - 1);
        await using var heads = reader.ScanAsync(start, end, descending: false, cancel).GetAsyncEnumerator(cancel);
        var firstPageSize = bucketNumber == PackBuckets.LogBucket ? PacksPerTransaction : InitialPageSize;
        for (var most = firstPageSize; ; most = Math.Min(4 * most, PacksPerTransaction))
        {
            var page = new List<Pack>();
            var request = new TxnRequest();
            while (page.Count < most && await WrapErrorsAsync(() => heads.MoveNextAsync().AsTask()))
                if (ParseHeader(heads.Current).Pack is var head && head.FirstDueTime <= through)
                    page.Add(head);
            if (page.Count == 0)
                yield break;
            foreach (var pack in page)
                request.AddRead(new RangeRequest { Key = keys.GetPackDataKey(pack) });
            var answer = await WrapErrorsAsync(() => connection.TxnAsync(ReadOperationName, request, cancel));

            // A missing pack was merged into another or trimmed concurrently.
            foreach (var (pack, found) in page.Zip(answer.Responses))
                if (found.ResponseRange.Kvs is [var kv])
                    yield return pack with
                    {
                        Data = kv.Value.Memory,
                        Version = kv.ModRevision,
                    };
        }
    }

    // Each transaction commits only if the old packs that are not yet replaced are unchanged.
    public Task<bool> ReplaceAsync(IReadOnlyList<Pack> old, IReadOnlyList<Pack> fresh, CancellationToken cancel) =>
        WrapErrorsAsync(async () =>
        {
            var untouched = old.ToDictionary(pack => pack.Id);
            var removed = old.ExceptBy(fresh.Select(p => p.Id), p => p.Id).Select(p => p with { Data = default });
            var steps = new Queue<Pack>([.. fresh, .. removed]);
            while (steps.Count > 0)
            {
                var request = new TxnRequest();
                foreach (var pack in untouched.Values)
                    request.RequireRevision(keys.GetPackHeaderKey(pack), pack.Version);
                for (var (count, bytes) = (0, 0); count < PacksPerTransaction && steps.TryPeek(out var pack); count++)
                {
                    if ((bytes += pack.Data.Length) > BytesPerTransaction && count > 0)
                        break;
                    AddPutOrDelete(request, steps.Dequeue());
                    untouched.Remove(pack.Id);
                }

                if (!(await connection.TxnAsync(WriteOperationName, request, cancel)).Succeeded)
                    return false;
            }

            return true;
        });

    public Task<long?> FindEvictionCutoffAsync(CancellationToken cancel) =>
        WrapErrorsAsync<long?>(async () =>
        {
            var sizes = new Dictionary<long, long>();
            var start = keys.GetPackHeaderRangeStart(0, Pack.MaxDueTime);
            var end = keys.GetPackHeaderRangeStart(PackBuckets.LogBucket, Pack.MaxDueTime);
            var headers = reader.ScanAsync(start, end, descending: false, cancel, EtcdHistoryReader.LargePageSize);
            await foreach (var kv in headers)
            {
                var (pack, size) = ParseHeader(kv);
                sizes[pack.LastDueTime] = sizes.GetValueOrDefault(pack.LastDueTime) + size + (2 * kv.Key.Length);
            }

            LastMeasuredBytes = Math.Min(limit.MaxPackBytes, sizes.Values.Sum());
            return limit.FindPackEvictionCutoff(sizes);
        });

    private void AddPutOrDelete(TxnRequest request, Pack pack)
    {
        if (pack.Data.IsEmpty)
        {
            request.AddDelete(keys.GetPackHeaderKey(pack));
            request.AddDelete(keys.GetPackDataKey(pack));
            return;
        }

        var header = $"{pack.Bucket} {pack.FirstDueTime} {pack.LastDueTime} {pack.Id} {pack.Data.Length}";
        request.AddPut(keys.GetPackHeaderKey(pack), ByteString.CopyFromUtf8(header));
        request.AddPut(keys.GetPackDataKey(pack), UnsafeByteOperations.UnsafeWrap(pack.Data));
    }

    private static (Pack Pack, long Size) ParseHeader(KeyValue head)
    {
        var numbers = Array.ConvertAll(head.Value.ToStringUtf8().Split(' '), long.Parse);
        return (new Pack((int)numbers[0], numbers[1], numbers[2], numbers[3], default), numbers[4]);
    }

    private async Task<(long? Due, long Revision)> ReadUpperBoundAndRevisionAsync(CancellationToken cancel)
    {
        var request = new RangeRequest { Key = keys.PackedDueTimeUpperBoundKey };
        var found = await WrapErrorsAsync(() => connection.RangeAsync(ReadOperationName, request, cancel));
        return found.Kvs is [var kv] ? (long.Parse(kv.Value.Span), kv.ModRevision) : (null, 0);
    }
}

namespace Dcron.Actors.History.Packs;

/// <summary>Appends each write to the log as one pack, regardless of its jobs. Every read must scan the log, so it is
/// periodically folded, meaning sorted into one pack per bucket.</summary>
internal sealed class PackLog(IPackStore store, TimeProvider clock)
{
    /// <summary>About 100,000 results, or 400 per bucket.</summary>
    private const int FlushThresholdBytes = 3 * 1024 * 1024;

    /// <summary>The write order advances by this much per write. The values in between are reserved for the bucket
    /// packs that the write is later sorted into.</summary>
    private const long WriteOrderStep = 1_024;

    private readonly Lock gate = new();
    private long writeOrder;
    private (int Packs, long Length) sizeSinceLastFlush;

    /// <summary>Whether the log should be sorted into buckets now. Only this node's writes count, because other nodes
    /// trigger the sorting for their own writes.</summary>
    public bool IsFull =>
        sizeSinceLastFlush.Packs >= IPackStore.MaxPacksPerReplace || sizeSinceLastFlush.Length >= FlushThresholdBytes;

    /// <param name="records">Records for which <see cref="PackEntry.MaySupersedePackedResult"/> is true, in arrival order.</param>
    public Task AppendAsync(List<AttemptRecord> records, CancellationToken cancel)
    {
        List<Pack> packs;
        lock (gate)
        {
            writeOrder = Math.Max(writeOrder + WriteOrderStep, clock.GetUtcNow().UtcTicks);
            packs = BuildLogPacks(records, writeOrder);
            writeOrder += packs.Count;
            var length = packs.Sum(PackData.GetUncompressedLength);
            sizeSinceLastFlush = (sizeSinceLastFlush.Packs + packs.Count, sizeSinceLastFlush.Length + length);
        }

        return store.ReplaceAsync([], packs, cancel);
    }

    public async Task FlushToBucketsAsync(CancellationToken cancel)
    {
        var log = await store
            .ReadAsync(PackBuckets.LogBucket, Pack.MinDueTime, Pack.MaxDueTime, cancel)
            .ToListAsync(cancel);
        var slices = log.OrderBy(PackData.GetWriteOrder).GroupBy(p => Pack.SliceStart(p.LastDueTime));
        foreach (var some in slices.SelectMany(slice => slice.Chunk(IPackStore.MaxPacksPerReplace)))
            if (!await store.ReplaceAsync(some, BuildBucketPacks(some), cancel))
                break; // Another node is folding.
        lock (gate)
            sizeSinceLastFlush = default;
    }

    private static List<Pack> BuildLogPacks(List<AttemptRecord> records, long order)
    {
        static long SliceOf(AttemptRecord record) => Pack.SliceStart(record.Id.Execution.Due.ToUnixTimeSeconds());
        var slice = SliceOf(records[0]);
        using var builder = new PackBuilder(order);
        Span<byte> bytes = stackalloc byte[PackEntry.MaxLength];
        foreach (var record in records.TrueForAll(r => SliceOf(r) == slice) ? records : [.. records.OrderBy(SliceOf)])
            builder.Add(PackBuckets.LogBucket, new PackEntry(bytes[..PackEntry.Write(record, bytes)], SliceOf(record)));
        return builder.Build();
    }

    private static List<Pack> BuildBucketPacks(Pack[] log)
    {
        var bytes = ArrayPool<byte>.Shared.Rent(log.Sum(PackData.GetUncompressedLength));
        var length = 0;
        var slice = Pack.SliceStart(log[0].LastDueTime);
        foreach (var pack in log)
            length += PackData.Decompress(pack, bytes.AsSpan(length));

        var places = new List<int>?[PackBuckets.JobBucketCount];
        for (var at = 0; at < length; )
        {
            var entry = new PackEntry(bytes.AsSpan(at), slice);
            (places[entry.Bucket] ??= []).Add(at);
            at += entry.Bytes.Length;
        }

        using var builder = new PackBuilder(PackData.GetWriteOrder(log[^1]));
        foreach (var (bucket, ofBucket) in places.Index())
        foreach (var at in ofBucket ?? [])
            builder.Add(bucket, new PackEntry(bytes.AsSpan(at), slice));
        ArrayPool<byte>.Shared.Return(bytes);
        return builder.Build();
    }
}

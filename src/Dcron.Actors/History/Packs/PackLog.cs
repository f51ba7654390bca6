using System.Buffers;

namespace Dcron.Actors.History.Packs;

/// <summary>
/// Appends each write to the log as one pack, regardless of its jobs. Every read must scan the log, so it is
/// periodically folded, meaning sorted into one pack per bucket.
/// </summary>
internal sealed class PackLog(IPackStore store, TimeProvider clock)
{
    /// <summary>About 100,000 results, or 400 per bucket.</summary>
    private const int FoldAtLength = 3 * 1024 * 1024;

    /// <summary>Reserves order values after each write for the packs that it is folded into.</summary>
    private const long OrderStep = 1_024;

    private readonly Lock gate = new();
    private long order;
    private (int Packs, long Length) unfolded;

    /// <summary>Counts only this node's writes. Other nodes trigger their own folds.</summary>
    public bool IsFull => unfolded.Packs >= IPackStore.MaxReplaced || unfolded.Length >= FoldAtLength;

    /// <param name="records">Records for which <see cref="PackEntry.AffectsPacks"/> is true, in arrival order.</param>
    public Task AppendAsync(List<AttemptRecord> records, CancellationToken cancel)
    {
        List<Pack> packs;
        lock (gate)
        {
            order = Math.Max(order + OrderStep, clock.GetUtcNow().UtcTicks);
            packs = BuildLogPacks(records, order);
            order += packs.Count;
            unfolded = (unfolded.Packs + packs.Count, unfolded.Length + packs.Sum(PackData.LengthOf));
        }

        return store.ReplaceAsync([], packs, cancel);
    }

    public async Task FoldAsync(CancellationToken cancel)
    {
        var log = await store.ReadAsync(Shelves.Log, Pack.Earliest, Pack.Latest, cancel).ToListAsync(cancel);
        foreach (
            var some in log.OrderBy(PackData.OrderOf)
                .GroupBy(p => Pack.SliceStart(p.Last))
                .SelectMany(slice => slice.Chunk(IPackStore.MaxReplaced))
        )
            if (!await store.ReplaceAsync(some, BuildBucketPacks(some), cancel))
                break; // Another node is folding.
        lock (gate)
            unfolded = default;
    }

    private static List<Pack> BuildLogPacks(List<AttemptRecord> records, long order)
    {
        static long SliceOf(AttemptRecord record) => Pack.SliceStart(record.Id.Execution.Due.ToUnixTimeSeconds());
        var slice = SliceOf(records[0]);
        using var builder = new PackBuilder(order);
        Span<byte> bytes = stackalloc byte[PackEntry.MaxLength];
        foreach (var record in records.TrueForAll(r => SliceOf(r) == slice) ? records : [.. records.OrderBy(SliceOf)])
            builder.Add(Shelves.Log, new PackEntry(bytes[..PackEntry.Write(record, bytes)], SliceOf(record)));
        return builder.Build();
    }

    private static List<Pack> BuildBucketPacks(Pack[] log)
    {
        var bytes = ArrayPool<byte>.Shared.Rent(log.Sum(PackData.LengthOf));
        var length = 0;
        var slice = Pack.SliceStart(log[0].Last);
        foreach (var pack in log)
            length += PackData.Decompress(pack, bytes.AsSpan(length));

        var places = new List<int>?[Shelves.Buckets];
        for (var at = 0; at < length; )
        {
            var entry = new PackEntry(bytes.AsSpan(at), slice);
            (places[entry.Bucket] ??= []).Add(at);
            at += entry.Bytes.Length;
        }

        using var builder = new PackBuilder(PackData.OrderOf(log[^1]));
        foreach (var (bucket, ofBucket) in places.Index())
        foreach (var at in ofBucket ?? [])
            builder.Add(bucket, new PackEntry(bytes.AsSpan(at), slice));
        ArrayPool<byte>.Shared.Return(bytes);
        return builder.Build();
    }
}

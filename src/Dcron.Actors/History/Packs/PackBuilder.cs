namespace Dcron.Actors.History.Packs;

/// <summary>Builds packs from entries. A new pack starts when the current one is full, or when an entry belongs to
/// another <see cref="Pack.Bucket"/> or time slice.</summary>
/// <param name="firstWriteOrder">The write order of the first pack. It is incremented for each further pack.</param>
internal sealed class PackBuilder(long firstWriteOrder) : IDisposable
{
    private readonly byte[] buffer = ArrayPool<byte>.Shared.Rent(PackData.MaxUncompressedLength);
    private readonly List<Pack> packs = [];
    private int currentBucket,
        bufferedLength;
    private long firstDueTime,
        lastDueTime;

    public void Add(int targetBucket, scoped PackEntry entry)
    {
        var due = entry.DueUnixSeconds;
        var isFull = bufferedLength + entry.Bytes.Length > PackData.MaxUncompressedLength;
        if (targetBucket != currentBucket || Pack.SliceStart(due) != Pack.SliceStart(lastDueTime) || isFull)
            FinishPack();
        currentBucket = targetBucket;
        firstDueTime = bufferedLength == 0 ? due : Math.Min(firstDueTime, due);
        lastDueTime = bufferedLength == 0 ? due : Math.Max(lastDueTime, due);
        entry.Bytes.CopyTo(buffer.AsSpan(bufferedLength));
        bufferedLength += entry.Bytes.Length;
    }

    public List<Pack> Build()
    {
        FinishPack();
        return packs;
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(buffer);

    private void FinishPack()
    {
        if (bufferedLength == 0)
            return;
        var data = PackData.Compress(buffer.AsSpan(0, bufferedLength), firstWriteOrder + packs.Count);
        packs.Add(new Pack(currentBucket, firstDueTime, lastDueTime, Random.Shared.NextInt64(), data));
        bufferedLength = 0;
    }
}

using System.Buffers;

namespace Dcron.Actors.History.Packs;

/// <summary>
/// Builds packs from entries. It starts a new pack when the shelf or slice changes, or the current one is full.
/// </summary>
/// <param name="order">The write order of the first pack. It is incremented for each further pack.</param>
internal sealed class PackBuilder(long order) : IDisposable
{
    private readonly byte[] buffer = ArrayPool<byte>.Shared.Rent(PackData.MaxLength);
    private readonly List<Pack> packs = [];
    private int shelf,
        length;
    private long first,
        last;

    public void Add(int targetShelf, scoped PackEntry entry)
    {
        var due = entry.Due;
        if (
            targetShelf != shelf
            || Pack.SliceStart(due) != Pack.SliceStart(last)
            || length + entry.Bytes.Length > PackData.MaxLength
        )
            FinishPack();
        shelf = targetShelf;
        first = length == 0 ? due : Math.Min(first, due);
        last = length == 0 ? due : Math.Max(last, due);
        entry.Bytes.CopyTo(buffer.AsSpan(length));
        length += entry.Bytes.Length;
    }

    public List<Pack> Build()
    {
        FinishPack();
        return packs;
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(buffer);

    private void FinishPack()
    {
        if (length > 0)
            packs.Add(
                new Pack(
                    shelf,
                    first,
                    last,
                    Random.Shared.NextInt64(),
                    PackData.Compress(buffer.AsSpan(0, length), order + packs.Count)
                )
            );
        length = 0;
    }
}

using System.Buffers;

namespace Dcron.Actors.History.Packs;

/// <summary>Builds packs from entries. It starts a new pack when the shelf or slice changes, or the current one is full.</summary>
/// <param name="order">The write order of the first pack. It is incremented for each further pack.</param>
internal sealed class PackBuilder(long order) : IDisposable
{
    private readonly byte[] buffer = ArrayPool<byte>.Shared.Rent(PackData.MaxLength);
    private readonly List<Pack> packs = [];
    private int shelf, length;
    private long first, last;

    public void Add(int to, scoped PackEntry entry)
    {
        var due = entry.Due;
        if (to != shelf || Pack.SliceStart(due) != Pack.SliceStart(last) || length + entry.Bytes.Length > PackData.MaxLength) Close();
        (shelf, first, last) = length == 0 ? (to, due, due) : (to, Math.Min(first, due), Math.Max(last, due));
        entry.Bytes.CopyTo(buffer.AsSpan(length));
        length += entry.Bytes.Length;
    }

    public List<Pack> Build()
    {
        Close();
        return packs;
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(buffer);

    private void Close()
    {
        if (length > 0) packs.Add(new Pack(shelf, first, last, Random.Shared.NextInt64(), PackData.Compress(buffer.AsSpan(0, length), order + packs.Count)));
        length = 0;
    }
}

using System.IO.Compression;

namespace Dcron.Actors.History.Packs;

/// <summary>The storage format of a pack: a format byte, the write order, the uncompressed length, and the
/// Brotli-compressed entries.</summary>
internal static class PackData
{
    /// <summary>A pack of this size fits in an etcd request even if it is incompressible, and mostly stays off the
    /// large object heap.</summary>
    public const int MaxUncompressedLength = 256 * 1024;

    private const byte FormatVersion = 1;
    private const int HeaderLength = 13;

    /// <summary>Returns the pack's write order. If an attempt has two entries, the one in the pack with the higher
    /// write order wins. Within one pack, the later entry wins.</summary>
    public static long GetWriteOrder(Pack pack) => BinaryPrimitives.ReadInt64LittleEndian(GetValidatedData(pack)[1..]);

    public static int GetUncompressedLength(Pack pack) =>
        BinaryPrimitives.ReadInt32LittleEndian(GetValidatedData(pack)[9..]);

    public static Entries EnumerateEntries(Pack pack) => new(pack);

    public static byte[] Compress(ReadOnlySpan<byte> entries, long order)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(HeaderLength + BrotliEncoder.GetMaxCompressedLength(entries.Length));
        buffer[0] = FormatVersion;
        BinaryPrimitives.WriteInt64LittleEndian(buffer.AsSpan(1), order);
        BinaryPrimitives.WriteInt32LittleEndian(buffer.AsSpan(9), entries.Length);
        if (!BrotliEncoder.TryCompress(entries, buffer.AsSpan(HeaderLength), out var length, quality: 1, window: 18))
            throw new InvalidOperationException($"{entries.Length} bytes of the history could not be compressed.");
        var data = buffer[..(HeaderLength + length)];
        ArrayPool<byte>.Shared.Return(buffer);
        return data;
    }

    /// <returns>The decompressed length.</returns>
    public static int Decompress(Pack pack, Span<byte> to)
    {
        var compressed = GetValidatedData(pack)[HeaderLength..];
        if (!BrotliDecoder.TryDecompress(compressed, to, out var length) || length != GetUncompressedLength(pack))
            throw CreateCorruptionException(pack);
        // Validate every entry, because Brotli has no checksum. Readers trust an entry's lengths, and a zero length
        // would make them loop forever.
        for (var rest = to[..length]; !rest.IsEmpty; rest = rest[new PackEntry(rest, 0).Bytes.Length..])
            if (!PackEntry.IsWellFormed(rest))
                throw CreateCorruptionException(pack);
        return length;
    }

    private static ReadOnlySpan<byte> GetValidatedData(Pack pack) =>
        pack.Data.Span is [FormatVersion, ..] and { Length: > HeaderLength } data
        && BinaryPrimitives.ReadUInt32LittleEndian(data[9..]) <= MaxUncompressedLength
            ? data
            : throw CreateCorruptionException(pack);

    private static InvalidDataException CreateCorruptionException(Pack pack) =>
        new(
            $"Pack {pack.Id} of the history (shelf {pack.Bucket}, due through {DateTimeOffset.FromUnixTimeSeconds(pack.LastDueTime):u}) is damaged. "
                + "Restore the history from a backup, or delete that pack from the store."
        );

    /// <summary>A single-use enumerator over a pack's entries.</summary>
    internal ref struct Entries
    {
        private readonly byte[] buffer;
        private readonly long sliceStart;
        private ReadOnlySpan<byte> remainingBytes;

        public Entries(Pack pack)
        {
            buffer = ArrayPool<byte>.Shared.Rent(GetUncompressedLength(pack));
            sliceStart = Pack.SliceStart(pack.LastDueTime);
            remainingBytes = buffer.AsSpan(0, Decompress(pack, buffer));
        }

        public PackEntry Current { get; private set; }

        public readonly Entries GetEnumerator() => this;

        public bool MoveNext()
        {
            if (remainingBytes.IsEmpty)
                return false;
            Current = new PackEntry(remainingBytes, sliceStart);
            remainingBytes = remainingBytes[Current.Bytes.Length..];
            return true;
        }

        public readonly void Dispose() => ArrayPool<byte>.Shared.Return(buffer);
    }
}

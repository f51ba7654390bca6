namespace Dcron.Core.Primitives;

/// <summary>A 64-bit hash that is identical across processes, nodes and releases: FNV-1a over UTF-8, then a finalizer
/// that mixes the low bits. Partitioning, load spreading and placement depend on it, so its values must never
/// change.</summary>
public static class StableHash
{
    public static ulong Compute(string text) => Compute(text.AsSpan());

    public static ulong Compute(ReadOnlySpan<char> text)
    {
        const ulong offset = 14695981039346656037;
        const ulong prime = 1099511628211;

        var hash = offset;
        Span<byte> buffer = stackalloc byte[512];
        var bytes =
            text.Length <= 128
                ? buffer[..Encoding.UTF8.GetBytes(text, buffer)]
                : Encoding.UTF8.GetBytes(text.ToArray());
        foreach (var b in bytes)
        {
            hash ^= b;
            hash *= prime;
        }

        return MixBits(hash);
    }

    // FNV gives similar hashes to similar keys ("job-1", "job-2"). This MurmurHash3 finalizer separates them.
    internal static ulong MixBits(ulong hash)
    {
        hash ^= hash >> 33;
        hash *= 0xff51afd7ed558ccd;
        hash ^= hash >> 33;
        hash *= 0xc4ceb9fe1a85ec53;
        hash ^= hash >> 33;
        return hash;
    }
}

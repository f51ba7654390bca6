namespace Dcron.Actors.History.Packs;

/// <summary>Many ends in one row or key of a store, which does not look inside. Due times are in Unix seconds.</summary>
/// <param name="Shelf">One of <see cref="Shelves"/>. With <paramref name="Last"/> and <paramref name="Id"/> it is the key.</param>
/// <param name="First">Nothing in it was due earlier; in the same slice as <paramref name="Last"/>.</param>
/// <param name="Last">Nothing in it was due later.</param>
public sealed record Pack(int Shelf, long First, long Last, long Id, ReadOnlyMemory<byte> Data)
{
    /// <summary>The first due time that there can be.</summary>
    public const long Earliest = -62_135_596_800;

    /// <summary>The last due time that there can be.</summary>
    public const long Latest = 253_402_300_799;

    /// <summary>Given by the store: another one each time that the pack is written.</summary>
    public long Version { get; init; }

    /// <summary>Time is cut into slices of 256 s, and no pack lies in two: so one range of keys has all packs that hold a due time.</summary>
    public static long SliceStart(long due) => due & ~0xFFL;

    public static long SliceEnd(long due) => due | 0xFF;
}

/// <summary>Where packs lie: on the shelf of their jobs' bucket, or on one of those named here. The numbers are a storage contract.</summary>
public static class Shelves
{
    /// <summary>Whoever asks for one job reads this part of all ends at most; whoever asks for all jobs makes so many queries.</summary>
    public const int Buckets = 256;

    /// <summary>Ends of all jobs as they came, until there are enough to sort them into buckets.</summary>
    public const int Log = Buckets;

    public const int Count = (2 * Buckets) + 1;

    public static int BucketOf(JobId job) => job.PartitionOf(Buckets);

    /// <summary>Says how far the jobs of a bucket were trimmed.</summary>
    public static int MarksOf(int bucket) => Log + 1 + bucket;
}

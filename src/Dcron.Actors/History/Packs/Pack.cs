namespace Dcron.Actors.History.Packs;

/// <summary>Many compressed results in one row or key, opaque to the store. Due times are in Unix seconds.</summary>
/// <param name="Shelf">The pack's group, as defined by <see cref="Shelves"/>. With <paramref name="LastDueTime"/> and
/// <paramref name="Id"/>, it forms the key.</param>
/// <param name="FirstDueTime">A lower bound on the pack's due times, in the same slice as <paramref name="LastDueTime"/>.</param>
/// <param name="LastDueTime">An upper bound on the pack's due times.</param>
public sealed record Pack(int Shelf, long FirstDueTime, long LastDueTime, long Id, ReadOnlyMemory<byte> Data)
{
    public const long MinDueTime = -62_135_596_800;

    public const long MaxDueTime = 253_402_300_799;

    /// <summary>Assigned by the store, and changed by every write.</summary>
    public long Version { get; init; }

    /// <summary>Time is divided into 256 s slices, and no pack spans two. One key range therefore has all packs for a
    /// due time.</summary>
    public static long SliceStart(long due) => due & ~0xFFL;

    public static long SliceEnd(long due) => due | 0xFF;
}

/// <summary>A shelf is a numbered group of packs: one per job hash bucket, one for the log, and one per bucket for trim
/// marks. The numbers are part of the storage format.</summary>
public static class Shelves
{
    /// <summary>This number is a trade-off: a query for one job reads only one bucket, but a query for all jobs needs
    /// one request per bucket.</summary>
    public const int BucketCount = 256;

    /// <summary>The number of the pack group that serves as the log. It holds the results of all jobs in arrival order,
    /// until there are enough to sort into buckets.</summary>
    public const int LogShelf = BucketCount;

    public const int Count = (2 * BucketCount) + 1;

    public static int BucketOf(JobId job) => job.GetPartition(BucketCount);

    /// <summary>Returns the number of the pack group that records how far a bucket's jobs were trimmed.</summary>
    public static int GetTrimMarkShelf(int bucket) => LogShelf + 1 + bucket;
}

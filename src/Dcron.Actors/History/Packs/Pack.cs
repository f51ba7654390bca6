namespace Dcron.Actors.History.Packs;

/// <summary>Many compressed results in one row or key, opaque to the store. Due times are in Unix seconds.</summary>
/// <param name="Shelf">The pack's group, as defined by <see cref="Shelves"/>. With <paramref name="Last"/> and
/// <paramref name="Id"/>, it forms the key.</param>
/// <param name="First">A lower bound on the pack's due times, in the same slice as <paramref name="Last"/>.</param>
/// <param name="Last">An upper bound on the pack's due times.</param>
public sealed record Pack(int Shelf, long First, long Last, long Id, ReadOnlyMemory<byte> Data)
{
    public const long Earliest = -62_135_596_800;

    public const long Latest = 253_402_300_799;

    /// <summary>Assigned by the store, and changed by every write.</summary>
    public long Version { get; init; }

    /// <summary>
    /// Time is divided into 256 s slices, and no pack spans two. One key range therefore has all packs for a due time.
    /// </summary>
    public static long SliceStart(long due) => due & ~0xFFL;

    public static long SliceEnd(long due) => due | 0xFF;
}

/// <summary>
/// A shelf is a numbered group of packs: one per job hash bucket, one for the log, and one per bucket for trim marks.
/// The numbers are part of the storage format.
/// </summary>
public static class Shelves
{
    /// <summary>
    /// A query for one job reads only one bucket, and a query for all jobs needs one request per bucket.
    /// </summary>
    public const int Buckets = 256;

    /// <summary>
    /// The shelf with the results of all jobs in arrival order, until there are enough to sort into buckets.
    /// </summary>
    public const int Log = Buckets;

    public const int Count = (2 * Buckets) + 1;

    public static int BucketOf(JobId job) => job.PartitionOf(Buckets);

    /// <summary>The shelf that records how far a bucket's jobs were trimmed.</summary>
    public static int GetTrimMarkShelf(int bucket) => Log + 1 + bucket;
}

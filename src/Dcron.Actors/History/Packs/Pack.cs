namespace Dcron.Actors.History.Packs;

/// <summary>Many compressed results in one row or key, opaque to the store. Due times are in Unix seconds.</summary>
/// <param name="Bucket">The pack's bucket, as defined by <see cref="PackBuckets"/>. With <paramref name="LastDueTime"/> and
/// <paramref name="Id"/>, it forms the key.</param>
/// <param name="FirstDueTime">A lower bound on the pack's due times, in the same slice as <paramref name="LastDueTime"/>.</param>
/// <param name="LastDueTime">An upper bound on the pack's due times.</param>
public sealed record Pack(int Bucket, long FirstDueTime, long LastDueTime, long Id, ReadOnlyMemory<byte> Data)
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

/// <summary>The numbered buckets of packs (<c>shelf</c> in SQL): one per job hash, one for the log, and one per job
/// bucket for trim marks. The numbers are part of the storage format.</summary>
public static class PackBuckets
{
    /// <summary>This number is a trade-off: a query for one job reads only one bucket, but a query for all jobs needs
    /// one request per bucket.</summary>
    public const int JobBucketCount = 256;

    /// <summary>The number of the bucket that serves as the log. It holds the results of all jobs in arrival order,
    /// until there are enough to sort into buckets.</summary>
    public const int LogBucket = JobBucketCount;

    public const int TotalBucketCount = (2 * JobBucketCount) + 1;

    public static int BucketOf(JobId job) => job.GetPartition(JobBucketCount);

    /// <summary>Returns the number of the bucket that records how far a bucket's jobs were trimmed.</summary>
    public static int GetTrimMarkBucket(int bucket) => LogBucket + 1 + bucket;
}

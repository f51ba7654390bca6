namespace Dcron.Actors.History.Packs;

/// <summary>One attempt to delete expired results from a bucket's packs. Afterwards, no execution of the swept jobs is
/// in both packs and rows.</summary>
/// <param name="jobs">Null for all jobs of the bucket.</param>
internal sealed class PackSweep(
    IRowStore rowStore,
    int bucket,
    IEnumerable<JobId>? jobs,
    long maxDueTime,
    Func<JobId, Retention> getRetention
)
{
    private const int RowsPerWrite = 2_000;

    private readonly PackedNames names = new(jobs);
    private readonly Dictionary<int, JobPackTrimmer> sweptJobsByIndex = [];

    /// <summary>The jobs that had packed results.</summary>
    public IReadOnlyCollection<JobPackTrimmer> Jobs => sweptJobsByIndex.Values;

    /// <summary>The uncompressed bytes scanned in the bucket's own packs, excluding the log.</summary>
    public long ScannedBytes { get; private set; }

    /// <summary>The bytes of the log that were rewritten.</summary>
    public long RewrittenLogBytes { get; private set; }

    /// <returns>False if another node changed the same packs concurrently.</returns>
    public async Task<bool> TrySweepAsync(CancellationToken cancel)
    {
        var packs = new List<Pack>();
        foreach (var bucketNumber in new[] { PackBuckets.LogBucket, bucket })
        {
            await foreach (var pack in rowStore.Packs.ReadAsync(bucketNumber, Pack.MinDueTime, maxDueTime, cancel))
                if (CountEntries(pack))
                    packs.Add(pack);
        }

        if (packs.Count == 0)
            return true;
        var ids = await rowStore.ListExecutionIdsAsync(
            [.. Jobs.Select(j => j.Job)],
            Pack.MinDueTime,
            maxDueTime,
            cancel
        );
        var inRows = ids.ToLookup(id => id.Job);
        foreach (var job in Jobs)
            job.ApplyRetentionCount(inRows[job.Job]);

        var readThrough = Jobs.Max(j => j.LastDueTimeToDecode);
        var leavesThrough = Jobs.Max(j => j.LastRemovableDueTime);
        foreach (var pack in packs.Where(p => p.FirstDueTime <= readThrough))
            DecodeEntries(pack);
        foreach (var some in Jobs.SelectMany(j => j.DecideRemovals()).Chunk(RowsPerWrite))
            await rowStore.WriteAsync(some, [], cancel);

        var marks = Jobs.Where(j => j.LastDeletedDueTime is not null)
            .ToDictionary(j => j.Job.Value, j => j.LastDeletedDueTime!.Value);
        if (!await TrimMarks.TryAdvanceAsync(rowStore.Packs, bucket, marks, cancel))
            return false;

        // Rewrite older packs first, so that an entry never outlives the tombstone that invalidates it.
        var changes = packs
            .Where(p => p.FirstDueTime <= leavesThrough)
            .OrderBy(PackData.GetWriteOrder)
            .Select(p => (Old: p, Left: WithoutSweptEntries(p)))
            .Where(c => c.Left != c.Old);
        var shelves = changes.GroupBy(c => c.Old.Bucket);
        foreach (var some in shelves.SelectMany(bucketNumber => bucketNumber.Chunk(IPackStore.MaxPacksPerReplace)))
        {
            var remaining = some.Select(c => c.Left).OfType<Pack>();
            if (!await rowStore.Packs.ReplaceAsync([.. some.Select(c => c.Old)], [.. remaining], cancel))
                return false;
        }
        return true;
    }

    private bool CountEntries(Pack pack)
    {
        if (pack.Bucket == bucket)
            ScannedBytes += PackData.GetUncompressedLength(pack);
        var any = false;
        foreach (var entry in PackData.EnumerateEntries(pack))
        {
            if (GetSweptJob(entry) is not { } job)
                continue;
            job.CountEntry(entry);
            any = true;
        }

        return any;
    }

    private void DecodeEntries(Pack pack)
    {
        var order = PackData.GetWriteOrder(pack);
        foreach (var entry in PackData.EnumerateEntries(pack))
            GetSweptJob(entry)?.DecodeEntryIfNeeded(entry, names, order);
    }

    /// <returns>The remaining entries under the same key, so that no reader misses them, or null if none
    /// remains.</returns>
    private Pack? WithoutSweptEntries(Pack pack)
    {
        using var builder = new PackBuilder(PackData.GetWriteOrder(pack));
        var isUnchanged = true;
        foreach (var entry in PackData.EnumerateEntries(pack))
        {
            if (GetSweptJob(entry)?.ShouldRemove(entry, names) == true)
                isUnchanged = false;
            else
                builder.Add(pack.Bucket, entry);
        }

        if (isUnchanged)
            return pack;
        if (pack.Bucket == PackBuckets.LogBucket)
            RewrittenLogBytes += pack.Data.Length;
        var rest = builder.Build().SingleOrDefault();
        return rest is null ? null : pack with { FirstDueTime = rest.FirstDueTime, Data = rest.Data };
    }

    private JobPackTrimmer? GetSweptJob(PackEntry entry)
    {
        var isInRange = entry.Bucket == bucket && entry.DueUnixSeconds <= maxDueTime;
        if (!isInRange || names.GetJobIndex(entry) is not (>= 0 and var number))
            return null;
        if (!sweptJobsByIndex.TryGetValue(number, out var job))
            sweptJobsByIndex[number] = job = new JobPackTrimmer(names.Jobs[number], getRetention(names.Jobs[number]));
        return job;
    }
}

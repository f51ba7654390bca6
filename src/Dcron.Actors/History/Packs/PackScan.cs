namespace Dcron.Actors.History.Packs;

/// <summary>
/// Reads packed executions, bucket by bucket. Results move from the log to buckets and then to rows, so reading in that
/// order misses none.
/// </summary>
/// <param name="jobs">Null for all jobs.</param>
internal sealed class PackScan(IPackStore store, IEnumerable<JobId>? jobs, long initialMinDueTime, long maxDueTime)
{
    private readonly PackedNames names = new(jobs);

    /// <summary>Results by bucket, due time and job, buffered while unread packs may hold more entries for
    /// them.</summary>
    private readonly SortedList<long, Dictionary<int, PackedResult>>?[] bufferedResultsByBucket = new SortedList<
        long,
        Dictionary<int, PackedResult>
    >?[PackBuckets.JobBucketCount];

    /// <summary>The earliest due time to read. A caller that has found enough may raise it.</summary>
    public long MinDueTime { get; set; } = initialMinDueTime;

    /// <summary>Finds the packed results of these executions.</summary>
    public static async Task<Dictionary<ExecutionId, PackedResult>> FindAsync(
        IPackStore store,
        IEnumerable<ExecutionId> ids,
        CancellationToken cancel
    )
    {
        var found = new Dictionary<ExecutionId, PackedResult>();
        var wanted = ids.Where(id => id.Suffix == "").ToHashSet();
        var positions = wanted.Select(id => (id.Job, Due: id.Due.ToUnixTimeSeconds()));
        foreach (var near in positions.GroupBy(id => Pack.SliceStart(id.Due)))
        {
            var dues = near.ToLookup(id => PackBuckets.BucketOf(id.Job), id => id.Due);
            var scan = new PackScan(store, near.Select(id => id.Job), near.Min(id => id.Due), near.Max(id => id.Due));
            await foreach (var end in scan.ReadAsync(bucket => (dues[bucket].Min(), dues[bucket].Max()), cancel))
                if (wanted.Contains(end.Id))
                    found[end.Id] = end;
        }

        return found;
    }

    /// <summary>Yields each execution once, with the newest due time first within a bucket.</summary>
    public IAsyncEnumerable<PackedResult> ReadAsync(CancellationToken cancel) =>
        ReadAsync(_ => (MinDueTime, maxDueTime), cancel);

    private async IAsyncEnumerable<PackedResult> ReadAsync(
        Func<int, (long From, long Through)> rangeOf,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        if (MinDueTime > maxDueTime)
            yield break;
        await foreach (var pack in store.ReadAsync(PackBuckets.LogBucket, MinDueTime, maxDueTime, cancel))
            BufferEntries(pack);
        foreach (var bucket in names.IncludedBuckets)
        {
            var range = rangeOf(bucket);
            await foreach (var pack in store.ReadAsync(bucket, range.From, range.Through, cancel))
            {
                foreach (var end in TakeFullyReadResults(bucket, after: pack.LastDueTime))
                    yield return end;
                if (pack.LastDueTime < MinDueTime)
                    break;
                BufferEntries(pack);
            }

            foreach (var end in TakeFullyReadResults(bucket, after: long.MinValue))
                yield return end;
            bufferedResultsByBucket[bucket] = null;
        }
    }

    private void BufferEntries(Pack pack)
    {
        var order = PackData.GetWriteOrder(pack);
        foreach (var entry in PackData.EnumerateEntries(pack))
        {
            var isInRange = entry.DueUnixSeconds >= MinDueTime && entry.DueUnixSeconds <= maxDueTime;
            if (!isInRange || names.GetJobIndex(entry) is not (>= 0 and var job))
                continue;
            var seconds = bufferedResultsByBucket[entry.Bucket] ??= [];
            if (!seconds.TryGetValue(entry.DueUnixSeconds, out var second))
                seconds[entry.DueUnixSeconds] = second = [];
            ref var known = ref CollectionsMarshal.GetValueRefOrAddDefault(second, job, out _);
            var end = entry.Read(names.Jobs[job], names.GetNodeName(entry), order);
            end.PreviousEntry = known;
            known = end;
        }
    }

    private IEnumerable<PackedResult> TakeFullyReadResults(int bucket, long after)
    {
        while (bufferedResultsByBucket[bucket] is { Keys: [.., var due] } seconds && due > after && due >= MinDueTime)
        {
            foreach (var end in seconds[due].Values)
                if (end.HasValidResult)
                    yield return end;
            seconds.Remove(due);
        }
    }
}

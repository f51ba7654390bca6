namespace Dcron.Actors.History.Packs;

/// <summary>One attempt to delete expired results from a bucket's packs. Afterwards, no execution of the swept jobs is
/// in both packs and rows.</summary>
/// <param name="jobs">Null for all jobs of the bucket.</param>
internal sealed class PackSweep(
    IRowStore rows,
    int bucket,
    IEnumerable<JobId>? jobs,
    long through,
    Func<JobId, Retention> retentionOf
)
{
    private const int RowsPerWrite = 2_000;

    private readonly PackedNames names = new(jobs);
    private readonly Dictionary<int, SweptJob> swept = [];

    /// <summary>The jobs that had packed results.</summary>
    public IReadOnlyCollection<SweptJob> Jobs => swept.Values;

    /// <summary>The uncompressed bytes scanned on the bucket's shelf.</summary>
    public long ScannedBytes { get; private set; }

    /// <summary>The bytes of the log that were rewritten.</summary>
    public long RewrittenLogBytes { get; private set; }

    /// <returns>False if another node changed the same packs concurrently.</returns>
    public async Task<bool> TrySweepAsync(CancellationToken cancel)
    {
        var packs = new List<Pack>();
        foreach (var shelf in new[] { Shelves.Log, bucket })
        {
            await foreach (var pack in rows.Packs.ReadAsync(shelf, Pack.Earliest, through, cancel))
                if (CountEntries(pack))
                    packs.Add(pack);
        }

        if (packs.Count == 0)
            return true;
        var inRows = (await rows.ListIdsAsync([.. Jobs.Select(j => j.Job)], Pack.Earliest, through, cancel)).ToLookup(
            id => id.Job
        );
        foreach (var job in Jobs)
            job.ApplyRetentionCount(inRows[job.Job]);

        var readThrough = Jobs.Max(j => j.ReadThrough);
        var leavesThrough = Jobs.Max(j => j.RemoveThrough);
        foreach (var pack in packs.Where(p => p.First <= readThrough))
            ReadEntries(pack);
        foreach (var some in Jobs.SelectMany(j => j.DecideRemovals()).Chunk(RowsPerWrite))
            await rows.WriteAsync(some, [], cancel);

        var marks = Jobs.Where(j => j.DeletedThrough is not null)
            .ToDictionary(j => j.Job.Value, j => j.DeletedThrough!.Value);
        if (!await TrimMarks.RaiseAsync(rows.Packs, bucket, marks, cancel))
            return false;

        // Rewrite older packs first, so that an entry never outlives the tombstone that invalidates it.
        var changes = packs
            .Where(p => p.First <= leavesThrough)
            .OrderBy(PackData.OrderOf)
            .Select(p => (Old: p, Left: WithoutSweptEntries(p)))
            .Where(c => c.Left != c.Old);
        foreach (var some in changes.GroupBy(c => c.Old.Shelf).SelectMany(shelf => shelf.Chunk(IPackStore.MaxReplaced)))
            if (
                !await rows.Packs.ReplaceAsync(
                    [.. some.Select(c => c.Old)],
                    [.. some.Select(c => c.Left).OfType<Pack>()],
                    cancel
                )
            )
                return false;
        return true;
    }

    private bool CountEntries(Pack pack)
    {
        if (pack.Shelf == bucket)
            ScannedBytes += PackData.LengthOf(pack);
        var any = false;
        foreach (var entry in PackData.EntriesOf(pack))
        {
            if (GetSweptJob(entry) is not { } job)
                continue;
            job.Count(entry);
            any = true;
        }

        return any;
    }

    private void ReadEntries(Pack pack)
    {
        var order = PackData.OrderOf(pack);
        foreach (var entry in PackData.EntriesOf(pack))
            GetSweptJob(entry)?.Read(entry, names, order);
    }

    /// <returns>The remaining entries under the same key, so that no reader misses them, or null if none
    /// remains.</returns>
    private Pack? WithoutSweptEntries(Pack pack)
    {
        using var builder = new PackBuilder(PackData.OrderOf(pack));
        var isUnchanged = true;
        foreach (var entry in PackData.EntriesOf(pack))
        {
            if (GetSweptJob(entry)?.ShouldRemove(entry, names) == true)
                isUnchanged = false;
            else
                builder.Add(pack.Shelf, entry);
        }

        if (isUnchanged)
            return pack;
        if (pack.Shelf == Shelves.Log)
            RewrittenLogBytes += pack.Data.Length;
        return builder.Build().SingleOrDefault() is { } rest
            ? pack with
            {
                First = rest.First,
                Data = rest.Data,
            }
            : null;
    }

    private SweptJob? GetSweptJob(PackEntry entry)
    {
        if (entry.Bucket != bucket || entry.Due > through || names.GetJobIndex(entry) is not (>= 0 and var number))
            return null;
        if (!swept.TryGetValue(number, out var job))
            swept[number] = job = new SweptJob(names.Jobs[number], retentionOf(names.Jobs[number]));
        return job;
    }
}

using System.Text.Json;

namespace Dcron.Actors.History.Packs;

/// <summary>Records the latest due time deleted from packs for each job, as JSON in one pack per bucket.</summary>
internal static class TrimMarks
{
    /// <summary>Keeps a pack far below etcd's size limit. Further jobs go into another pack.</summary>
    private const int MaxJobsPerPack = 1_000;

    public static async Task<DateTimeOffset?> ReadForJobAsync(IPackStore store, JobId job, CancellationToken cancel) =>
        (await ReadAsync(store, PackBuckets.BucketOf(job), cancel)).Max(pack =>
            ParseMarks(pack).TryGetValue(job.Value, out var due)
                ? DateTimeOffset.FromUnixTimeSeconds(due)
                : (DateTimeOffset?)null
        );

    public static async Task<List<(string Job, DateTimeOffset Through)>> ReadAllAsync(
        IPackStore store,
        CancellationToken cancel
    )
    {
        var all = new List<(string, DateTimeOffset)>();
        for (var bucket = 0; bucket < PackBuckets.JobBucketCount; bucket++)
            foreach (var (job, due) in (await ReadAsync(store, bucket, cancel)).SelectMany(ParseMarks))
                all.Add((job, DateTimeOffset.FromUnixTimeSeconds(due)));
        return all;
    }

    /// <returns>False if another node changed the marks concurrently.</returns>
    public static async Task<bool> TryAdvanceAsync(
        IPackStore store,
        int bucket,
        Dictionary<string, long> dues,
        CancellationToken cancel
    )
    {
        if (dues.Count == 0)
            return true;
        var stored = await ReadAsync(store, bucket, cancel);
        var packs = stored.ConvertAll(pack => (Pack: (Pack?)pack, Marks: ParseMarks(pack)));
        var changed = new HashSet<int>();
        foreach (var (job, due) in dues)
        {
            var at = packs.FindIndex(p => p.Marks.ContainsKey(job));
            if (at < 0 && packs.TrueForAll(p => p.Marks.Count >= MaxJobsPerPack))
                packs.Add((null, []));
            if (at < 0)
                at = packs.FindIndex(p => p.Marks.Count < MaxJobsPerPack);
            packs[at].Marks[job] = Math.Max(due, packs[at].Marks.GetValueOrDefault(job, due));
            changed.Add(at);
        }

        foreach (var (old, marks) in changed.Select(at => packs[at]))
        {
            var pack = old ?? new Pack(PackBuckets.GetTrimMarkBucket(bucket), 0, 0, Random.Shared.NextInt64(), default);
            var updated = pack with { Data = JsonSerializer.SerializeToUtf8Bytes(marks) };
            if (!await store.ReplaceAsync(old is null ? [] : [old], [updated], cancel))
                return false;
        }

        return true;
    }

    private static ValueTask<List<Pack>> ReadAsync(IPackStore store, int bucket, CancellationToken cancel) =>
        store.ReadAsync(PackBuckets.GetTrimMarkBucket(bucket), 0, 0, cancel).ToListAsync(cancel);

    private static Dictionary<string, long> ParseMarks(Pack pack) =>
        JsonSerializer.Deserialize<Dictionary<string, long>>(pack.Data.Span) ?? [];
}

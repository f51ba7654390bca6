namespace Dcron.Actors.History.Packs;

/// <summary>Rewrites packs. It sorts the log into buckets (a fold), and applies retention policies and the size limit
/// to packs and rows together.</summary>
internal sealed class PackMaintenance(IRowStore rowStore, TimeProvider clock) : IDisposable
{
    private const int JobsPerTransaction = 20;
    private const int MaxSweepAttempts = 5;

    /// <summary>If trimming a bucket rewrites more of the log than this, the log is sorted into buckets. Otherwise,
    /// with short retention, trimming each bucket would rewrite the whole log.</summary>
    private const int MaxRewrittenLogBytes = 64 * 1024;

    // Trimming a job scans its whole bucket. The bucket then gets one second of cooldown per this many scanned bytes,
    // which limits trimming to 5% of a core. Below about 8 million packed results, the cooldown ends before trimming is
    // planned again a minute later.
    private const int SweptBytesPerSecond = 20_000;
    private const int MaxCooldownSeconds = 3_600;

    // How many old results each job keeps when the packs exceed the size limit. Each number is tried in turn until
    // enough space is free.
    private static readonly int[] EvictionKeepCounts = [10, 1, 0];

    private readonly long[] trimCooldownEndByBucket = new long[PackBuckets.JobBucketCount];
    private readonly IPackStore packs = rowStore.Packs;

    /// <summary>Serializes the sorting of the log and the trimming of buckets, which would otherwise conflict and
    /// retry.</summary>
    private readonly SemaphoreSlim rewriteLock = new(1);

    public PackLog Log { get; } = new(rowStore.Packs, clock);

    public HistoryEviction? LastEviction { get; private set; }

    public bool ShouldPostponeTrimming(JobId job) =>
        clock.GetTimestamp() < trimCooldownEndByBucket[PackBuckets.BucketOf(job)];

    public async Task<IReadOnlyCollection<JobId>> TrimAsync(
        IReadOnlyDictionary<JobId, HistoryPolicy> jobs,
        DateTimeOffset now,
        int maxRows,
        CancellationToken cancel
    )
    {
        var unfinishedJobs = new HashSet<JobId>();
        var trimmedJobs = new HashSet<JobId>();
        var hasPacks = await packs.ReadDueTimeUpperBoundAsync(cancel) is not null;
        Retention RetentionOf(JobId job) => Retention.FromPolicy(jobs[job], now);
        foreach (var bucket in hasPacks ? jobs.Keys.GroupBy(PackBuckets.BucketOf) : [])
        {
            var sweep = await SweepAsync(bucket.Key, bucket, Pack.MaxDueTime, RetentionOf, cancel);
            var cooldownSeconds = Math.Min(sweep.ScannedBytes / SweptBytesPerSecond, MaxCooldownSeconds);
            trimCooldownEndByBucket[bucket.Key] = clock.GetTimestamp() + (cooldownSeconds * clock.TimestampFrequency);
            var newestExpired = sweep.Jobs.Select(j => j.NewestRowBeyondRetention).OfType<ExecutionId>();
            foreach (var chunk in newestExpired.Chunk(JobsPerTransaction))
                unfinishedJobs.UnionWith(await rowStore.TrimThroughAsync(chunk, maxRows, cancel));

            // Count the skips of all jobs in one query, to find the jobs whose rows need trimming. Trimming the rows of
            // every job would usually find nothing, and would cost more than all the other steps.
            var skips = await rowStore.CountSkipsAsync([.. sweep.Jobs.Select(j => j.Job)], cancel);
            bool HasExpiredSkips(JobPackTrimmer j) =>
                skips.TryGetValue(j.Job, out var jobSkips)
                && (jobSkips.Count > j.Retention.MaxExecutions || jobSkips.Oldest < j.Retention.EndCutoffUnixMs);
            var trimmed = sweep.Jobs.Where(j => !j.MayHaveExpiredRow && !HasExpiredSkips(j));
            trimmedJobs.UnionWith(trimmed.Select(j => j.Job));
        }

        foreach (var chunk in jobs.Where(job => !trimmedJobs.Contains(job.Key)).Chunk(JobsPerTransaction))
            unfinishedJobs.UnionWith(await rowStore.TrimAsync(chunk.ToDictionary(), now, maxRows, cancel));
        return unfinishedJobs;
    }

    public async Task<int> TrimOlderAsync(
        DateTimeOffset before,
        ImmutableHashSet<JobId> except,
        int maxRows,
        CancellationToken cancel
    )
    {
        var due = before.ToUnixTimeSeconds();
        var byAge = new Retention(int.MaxValue, due + 1, before.ToUnixTimeMilliseconds());
        var unlimited = new Retention(int.MaxValue, long.MinValue, long.MinValue);
        if (await packs.ReadDueTimeUpperBoundAsync(cancel) is not null)
            await SweepAllAsync(due, job => except.Contains(job) ? unlimited : byAge, cancel);
        return await rowStore.TrimOlderAsync(before, except, maxRows, cancel);
    }

    public async Task RunMaintenanceAsync(CancellationToken cancel)
    {
        await rowStore.RunMaintenanceAsync(cancel);
        if (await packs.ReadDueTimeUpperBoundAsync(cancel) is null)
            return;
        await FlushLogAsync(cancel);
        foreach (var keepCount in EvictionKeepCounts)
        {
            if (packs.SizeLimit is not { } limit || await packs.FindEvictionCutoffAsync(cancel) is not { } through)
                return;
            await SweepAllAsync(through, _ => new Retention(keepCount, long.MinValue, long.MinValue), cancel);
            LastEviction = new HistoryEviction(clock.GetUtcNow(), limit, "older packed runs");
        }
    }

    public async Task FlushLogAsync(CancellationToken cancel)
    {
        await rewriteLock.WaitAsync(cancel);
        try
        {
            await Log.FlushToBucketsAsync(cancel);
        }
        finally
        {
            rewriteLock.Release();
        }
    }

    public void Dispose() => rewriteLock.Dispose();

    private async Task SweepAllAsync(long dueThrough, Func<JobId, Retention> retentionOf, CancellationToken cancel)
    {
        // Sort the log into buckets first, or it would be rewritten once for each bucket.
        if (await packs.ReadAsync(PackBuckets.LogBucket, Pack.MinDueTime, dueThrough, cancel).AnyAsync(cancel))
            await FlushLogAsync(cancel);
        for (var bucket = 0; bucket < PackBuckets.JobBucketCount; bucket++)
        {
            if (await packs.ReadAsync(bucket, Pack.MinDueTime, dueThrough, cancel).AnyAsync(cancel))
                await SweepAsync(bucket, jobs: null, dueThrough, retentionOf, cancel);
        }
    }

    private async Task<PackSweep> SweepAsync(
        int bucket,
        IEnumerable<JobId>? jobs,
        long through,
        Func<JobId, Retention> retentionOf,
        CancellationToken cancel
    )
    {
        await rewriteLock.WaitAsync(cancel);
        try
        {
            for (var attempt = 0; attempt < MaxSweepAttempts; attempt++)
            {
                var sweep = new PackSweep(rowStore, bucket, jobs, through, retentionOf);
                if (!await sweep.TrySweepAsync(cancel))
                    continue;
                if (sweep.RewrittenLogBytes > MaxRewrittenLogBytes)
                    await Log.FlushToBucketsAsync(cancel);
                return sweep;
            }

            throw new InvalidOperationException(
                $"Concurrent changes by other nodes interrupted history trimming {MaxSweepAttempts} times in a row."
            );
        }
        finally
        {
            rewriteLock.Release();
        }
    }
}

using Dcron.Storage.Sql;
using Etcdserverpb;
using Mvccpb;

namespace Dcron.Storage.Etcd;

/// <summary>The history in etcd, under <c>h/</c> of the key prefix, ordered by job and due time. Several nodes can use
/// it concurrently. A batch spans several transactions, but each attempt is atomic with its output. The sender repeats
/// a partly failed batch.</summary>
public sealed class EtcdExecutionStore : IRowStore
{
    private const int JobsPerTransaction = 50;

    private static readonly TimeSpan MaxCountingRetryDelay = TimeSpan.FromMinutes(30);

    private readonly EtcdSettings settings;
    private readonly EtcdConnection connection;
    private readonly EtcdHistoryKeys keys;
    private readonly EtcdSchema schema;
    private readonly EtcdHistoryWriter writer;
    private readonly EtcdHistoryReader reader;
    private readonly EtcdHistorySearch search;
    private readonly EtcdHistoryScan indexScan;
    private readonly EtcdHistoryTrimming trimming;
    private readonly EtcdHistoryEviction eviction;
    private readonly EtcdPackStore packs;
    private readonly TimeProvider clock;
    private readonly HistoryLimit sizeLimit;
    private long bytesWrittenSinceSizeCheck;
    private long packBytesAtSizeCheck;
    private volatile EtcdRunCounts? runCounts;
    private DateTimeOffset countingRetryAt;
    private TimeSpan countingRetryDelay;

    /// <param name="settings">The section <c>akka.persistence.etcd</c>.</param>
    /// <param name="maxBytes">The size limit, above which the largest job histories are trimmed. Packs may use half of
    /// it.</param>
    public EtcdExecutionStore(EtcdSettings settings, long maxBytes, TimeProvider clock)
    {
        this.settings = settings;
        sizeLimit = HistoryLimit.ForEtcd(maxBytes);
        this.clock = clock;
        connection = new EtcdConnection(settings, clock);
        keys = new EtcdHistoryKeys(settings.KeyPrefix + "h/");
        schema = new EtcdSchema(connection, keys);
        writer = new EtcdHistoryWriter(connection, keys);
        reader = new EtcdHistoryReader(connection, keys);
        indexScan = new EtcdHistoryScan(connection, keys, reader);
        search = new EtcdHistorySearch(keys, reader, indexScan);
        trimming = new EtcdHistoryTrimming(connection, keys, reader);
        eviction = new EtcdHistoryEviction(connection, keys, indexScan, trimming, sizeLimit);
        packs = new EtcdPackStore(connection, keys, reader, schema, sizeLimit);
        bytesWrittenSinceSizeCheck = maxBytes;
    }

    public IPackStore Packs => packs;

    /// <summary>A smaller history is quick to scan, and its node stays idle.</summary>
    internal int MinRunsToCount { get; init; } = 20_000;

    internal bool HasRunCounts => runCounts is { IsReady: true };

    public HistoryEviction? LastEviction { get; private set; }

    public string? CountingFailure { get; private set; }

    /// <exception cref="StoreUnavailableException">etcd is unavailable, or a newer release wrote the history. The
    /// message gives the remedy.</exception>
    public Task InitializeAsync(CancellationToken cancel) =>
        WrapErrorsAsync(async () =>
        {
            var found = await schema.ReadOrCreateVersionAsync(cancel);
            return EtcdSchema.ToStoreFormat(found)
                ?? throw new StoreUnavailableException(
                    $"The history in {settings} has schema version {found}, written by a newer dcrond. "
                        + $"This release supports version {EtcdSchema.ToSchemaVersion(StoreFormat.V5)}. "
                        + "Run the newer release, or use a different akka.persistence.etcd.key-prefix."
                );
        });

    public Task<StoreFormat> ReadFormatAsync(CancellationToken cancel) =>
        WrapErrorsAsync(() => schema.ReadFormatAsync(cancel));

    public Task RaiseFormatAsync(StoreFormat format, CancellationToken cancel) =>
        WrapErrorsAsync(() => schema.RaiseFormatAsync(format, cancel));

    public async Task WriteAsync(
        IReadOnlyCollection<AttemptRecord> attempts,
        IReadOnlyCollection<SkipRecord> skips,
        CancellationToken cancel
    )
    {
        try
        {
            await WrapErrorsAsync(async () =>
            {
                var attemptRows = attempts
                    .GroupBy(a => a.Id)
                    .Select(g => AttemptRow.From(g.Aggregate(Evidence.ChooseMoreReliable)));
                var skipRows = skips
                    .GroupBy(s => (s.Job, s.After, s.Through, s.Suffix))
                    .Select(g => SkipRow.From(g.Last()))
                    .ToList();
                bytesWrittenSinceSizeCheck += await writer.WriteAsync(attemptRows, skipRows, cancel);
                if (
                    bytesWrittenSinceSizeCheck + packs.LastMeasuredBytes - packBytesAtSizeCheck
                    > sizeLimit.HeadroomBytes
                )
                    await EnforceSizeLimitAsync(cancel);
                return true;
            });
        }
        catch (StoreUnavailableException e) when (e.InnerException is EtcdException { Fault: EtcdFault.TooLarge } fault)
        {
            throw new RecordRefusedException(e.Message, fault);
        }
    }

    public Task<Page<RecordedExecution>> ListAsync(JobId job, string? cursor, int limit, CancellationToken cancel) =>
        WrapErrorsAsync(() =>
            reader.ListAsync(job, cursor is null ? null : ExecutionCursor.Parse(cursor), limit, cancel)
        );

    public Task<Page<RecordedExecution>> SearchAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    ) =>
        WrapErrorsAsync(() =>
            search.FindAsync(query, query.Matches, ExecutionSearch.ParseCursor(cursor), limit, cancel)
        );

    public IComparer<ExecutionId> GetSortOrder(ExecutionQuery query) =>
        query.Job is null ? EtcdHistorySearch.IndexOrder : HistorySearch.NewestFirst;

    public Task<Page<RecordedExecution>> SearchCandidatesAsync(
        ExecutionQuery query,
        ExecutionId? startAfter,
        int limit,
        CancellationToken cancel
    )
    {
        var otherFilters = query with { Outcomes = [], Trigger = null };
        bool MatchesOutcomeAndTrigger(AttemptRecord a) =>
            (query.Outcomes.IsEmpty || query.Outcomes.Contains(a.Result.Outcome))
            && a.Trigger == (query.Trigger ?? a.Trigger);
        bool Matches(RecordedExecution e) => otherFilters.Matches(e) && e.Attempts.Any(MatchesOutcomeAndTrigger);
        return WrapErrorsAsync(() => search.FindAsync(query, Matches, startAfter, limit, cancel));
    }

    public Task AddToChartAsync(ChartBuilder chart, ReadChart request, CancellationToken cancel) =>
        WrapErrorsAsync(async () =>
            request.Job is null && runCounts is { } counts && await counts.TryAddToChartAsync(chart, request, cancel)
                ? chart
                : await search.AddToChartAsync(chart, request, cancel)
        );

    public Task AddToSummaryAsync(SummaryBuilder summary, CancellationToken cancel) =>
        WrapErrorsAsync(async () =>
        {
            await indexScan.AddSkipsAsync(summary, cancel);
            if (runCounts is not { } counts || !await counts.TryAddToSummaryAsync(summary, cancel))
                await indexScan.SummarizeAsync(summary, cancel);
            return true;
        });

    public Task<List<RecordedExecution>> ReadExecutionsAtDueTimesAsync(
        IReadOnlyCollection<ExecutionId> dueTimes,
        CancellationToken cancel
    ) =>
        WrapErrorsAsync(async () =>
        {
            List<RecordedExecution> known = [];
            List<ExecutionId> unread = [];
            foreach (var id in dueTimes)
                if (runCounts?.FindExecutions(id) is { } executions)
                    known.AddRange(executions);
                else
                    unread.Add(id);
            known.AddRange(await reader.ReadAtDueTimesAsync(unread, cancel));
            return known;
        });

    public Task<HashSet<ExecutionId>> ListExecutionIdsAsync(
        IReadOnlyCollection<JobId>? jobs,
        long from,
        long through,
        CancellationToken cancel
    ) =>
        WrapErrorsAsync(async () =>
        {
            if (jobs is not null)
            {
                var ranges = jobs.Select(job => reader.BuildAttemptRange(job, from, through, keysOnly: true));
                var attempts = await ReadJobRangesAsync(ranges, cancel);
                return [.. attempts.Select(kv => EtcdHistoryKeys.ParseExecutionId(keys.GetPathFromAttemptKey(kv.Key)))];
            }

            var ids = new HashSet<ExecutionId>();
            var start = keys.GetIndexRangeStart(through);
            var end = keys.GetIndexRangeStart(from - 1);
            var index = reader.ScanAsync(start, end, descending: false, cancel, EtcdHistoryReader.LargePageSize);
            await foreach (var kv in index)
                if (keys.ParseIndexKey(kv.Key) is (false, var path))
                    ids.Add(EtcdHistoryKeys.ParseExecutionId(path));
            return ids;
        });

    public async Task<Dictionary<JobId, (int Count, long Oldest)>> CountSkipsAsync(
        IReadOnlyCollection<JobId> jobs,
        CancellationToken cancel
    )
    {
        var ranges = jobs.Select(job => EtcdHistoryReader.BuildPrefixRange(keys.GetJobSkipsPrefix(job.Value)));
        var skips = await WrapErrorsAsync(() => ReadJobRangesAsync(ranges, cancel));
        return skips
            .Select(kv => EtcdHistoryValues.ParseSkip(kv.Value))
            .GroupBy(skip => skip.Job, skip => skip.At)
            .ToDictionary(job => JobId.Parse(job.Key), job => (job.Count(), job.Min()));
    }

    public Task<RecordedExecution?> FindAsync(ExecutionId id, CancellationToken cancel, string? node = null) =>
        WrapErrorsAsync(() => reader.FindAsync(id, cancel, node));

    public Task<RecordedRange> ReadRangeAsync(
        JobId job,
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel,
        bool summarized = false
    ) => WrapErrorsAsync(() => reader.ReadRangeAsync(job, after, through, cancel, summarized));

    public Task<IReadOnlyCollection<JobId>> TrimAsync(
        IReadOnlyDictionary<JobId, HistoryPolicy> jobs,
        DateTimeOffset now,
        int maxRows,
        CancellationToken cancel
    ) => WrapErrorsAsync(() => trimming.TrimAsync(jobs, now, maxRows, cancel));

    public Task<int> TrimOlderAsync(
        DateTimeOffset before,
        ImmutableHashSet<JobId> except,
        int maxRows,
        CancellationToken cancel
    ) => WrapErrorsAsync(() => trimming.TrimOlderThanAsync(before, except, maxRows, cancel));

    public Task<IReadOnlyCollection<JobId>> TrimThroughAsync(
        IReadOnlyCollection<ExecutionId> newest,
        int maxRows,
        CancellationToken cancel
    ) => WrapErrorsAsync(() => trimming.TrimThroughAsync(newest, maxRows, cancel));

    public Task RunMaintenanceAsync(CancellationToken cancel) =>
        WrapErrorsAsync(async () =>
        {
            await MaintainRunCountsAsync(cancel);
            return await reader.Summaries.DeleteOrphansAsync(cancel);
        });

    public ValueTask DisposeAsync()
    {
        runCounts?.Dispose();
        connection.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Imports another store's trim points: the due time up to which each job's history is deleted. They must
    /// fit into one transaction.</summary>
    internal Task MarkTrimmedAsync(TrimPointRow[] rows, CancellationToken cancel) =>
        trimming.AdvanceTrimPointsAsync([.. rows.Select(r => (r.Job, r.Through))], cancel);

    private async Task MaintainRunCountsAsync(CancellationToken cancel)
    {
        if (runCounts is { NeedsReplacement: false })
        {
            if (runCounts.IsReady)
                (CountingFailure, countingRetryDelay) = (null, TimeSpan.Zero);
            runCounts.StartRefresh();
            return;
        }

        // Loading the counts reads the whole index, which must not keep a struggling etcd busy.
        if (runCounts?.Failure is { } failure)
        {
            CountingFailure = failure;
            countingRetryAt = clock.GetUtcNow() + countingRetryDelay;
            countingRetryDelay = TimeSpan.FromMinutes(
                Math.Clamp(2 * countingRetryDelay.TotalMinutes, 2, MaxCountingRetryDelay.TotalMinutes)
            );
        }

        runCounts?.Dispose();
        runCounts = null;
        if (!clock.GetUtcNow().HasReachedDeadline(countingRetryAt, MaxCountingRetryDelay))
            return;
        if (await indexScan.CountEntriesAsync(cancel) >= MinRunsToCount)
            runCounts = new(connection, keys, reader, indexScan, clock);
    }

    private async Task<List<KeyValue>> ReadJobRangesAsync(IEnumerable<RangeRequest> ranges, CancellationToken cancel)
    {
        var entries = new List<KeyValue>();
        foreach (var chunk in ranges.Chunk(JobsPerTransaction))
            entries.AddRange((await reader.ReadRangesAsync(chunk, cancel)).SelectMany(kvs => kvs));
        return entries;
    }

    private async Task EnforceSizeLimitAsync(CancellationToken cancel)
    {
        var rowBudget = sizeLimit.MaxBytes - packs.LastMeasuredBytes;
        if (await eviction.EvictAsync(rowBudget, rowBudget - sizeLimit.HeadroomBytes, cancel) is [_, ..] jobs)
            LastEviction = HistoryEviction.ForJobs(clock.GetUtcNow(), sizeLimit, jobs);
        bytesWrittenSinceSizeCheck = 0;
        packBytesAtSizeCheck = sizeLimit.MaxBytes - rowBudget;
    }

    internal static async Task<T> WrapErrorsAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (EtcdException e)
        {
            throw new StoreUnavailableException($"Cannot access the history in etcd: {e.Message}", e);
        }
    }
}

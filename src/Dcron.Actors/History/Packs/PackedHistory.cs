using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.History.Packs;

/// <summary>A store's history, as rows plus packs, which hold simple successful results under high load. Queries behave
/// as if every result had a row. Packing does no lookup, so an attempt may be in several packs and a row. Readers then
/// choose the record that an upsert would have kept.</summary>
public sealed class PackedHistory(IRowStore rowStore, TimeProvider clock) : IExecutionStore, IAsyncDisposable
{
    /// <summary>Under high load, the horizon (the stored upper bound on packed due times) is kept between one and two
    /// times this margin ahead of the results.</summary>
    private const int UpperBoundMarginSeconds = 60;

    // Writes with fewer results than this are throttled, which gives their senders time to build larger batches. The
    // overhead of one write equals the cost of several hundred packed results.
    private const int SmallWriteThreshold = 1_000;
    private static readonly TimeSpan MinWriteInterval = TimeSpan.FromMilliseconds(100);

    private static readonly Comparer<ExecutionId> OldestFirst = Comparer<ExecutionId>.Create(
        (a, b) => a.Due != b.Due ? a.Due.CompareTo(b.Due) : string.CompareOrdinal(a.Suffix, b.Suffix)
    );

    private readonly IPackStore packs = rowStore.Packs;
    private readonly PackMaintenance maintenance = new(rowStore, clock);

    /// <summary>The upper bound on packed due times, as last read from the store. Another node may have raised it
    /// since.</summary>
    private long dueTimeUpperBound = long.MinValue;
    private long? lastAppendTimestamp;

    public IRowStore RowStore => rowStore;

    /// <summary>Decides when results are packed. If null, this instance never raises the stored upper bound on packed
    /// due times.</summary>
    public PackingRule? PackingRule { get; set; }

    public bool HasPacks => dueTimeUpperBound != long.MinValue;

    public HistoryEviction? LastEviction =>
        new[] { rowStore.LastEviction, maintenance.LastEviction }.MaxBy(e => e?.EvictedAt);

    public string? CountingFailure => rowStore.CountingFailure;

    public string LowSpaceWarning => rowStore.LowSpaceWarning;

    public int JobsPerTrimStep => rowStore.JobsPerTrimStep;

    public async Task InitializeAsync(CancellationToken cancel)
    {
        await rowStore.InitializeAsync(cancel);

        // Initialization also runs after a failure. Read the stored bound each time, because the store may have been
        // restored from a backup.
        dueTimeUpperBound = await packs.ReadDueTimeUpperBoundAsync(cancel) ?? long.MinValue;
    }

    public async Task WriteAsync(
        IReadOnlyCollection<AttemptRecord> attempts,
        IReadOnlyCollection<SkipRecord> skips,
        CancellationToken cancel
    )
    {
        await RaiseUpperBoundAsync(attempts, cancel);
        var forRows = new List<AttemptRecord>();
        var forPacks = new List<AttemptRecord>(attempts.Count);
        foreach (var attempt in attempts)
        {
            var due = attempt.Id.Execution.Due.ToUnixTimeSeconds();
            var hasEntry = due <= dueTimeUpperBound && PackEntry.MaySupersedePackedResult(attempt);
            if (hasEntry)
                forPacks.Add(attempt);
            if (!hasEntry || !PackEntry.IsPackable(attempt))
                forRows.Add(attempt);
        }

        // Write rows first, because a tombstone implies that its row exists.
        if (forRows.Count + skips.Count > 0)
            await rowStore.WriteAsync(forRows, skips, cancel);
        if (forPacks.Count == 0)
            return;
        if (maintenance.Log.IsFull)
            await maintenance.FlushLogAsync(cancel);
        if (attempts.Count < SmallWriteThreshold && forRows.Count + skips.Count == 0)
            await ThrottleWritesAsync(cancel);
        lastAppendTimestamp = clock.GetTimestamp();
        await maintenance.Log.AppendAsync(forPacks, cancel);
    }

    public async Task<RecordedExecution?> FindAsync(ExecutionId id, CancellationToken cancel, string? node = null)
    {
        var due = id.Due.ToUnixTimeSeconds();
        var packed =
            id.Suffix is "" or null && due <= await packs.ReadDueTimeUpperBoundAsync(cancel)
                ? await new PackScan(packs, [id.Job], due, due).ReadAsync(cancel).FirstOrDefaultAsync(cancel)
                : null;
        var inRows = await rowStore.FindAsync(id, cancel, node);
        return packed?.MergeWith(inRows) ?? inRows;
    }

    public async Task<Page<RecordedExecution>> ListAsync(JobId job, string? cursor, int limit, CancellationToken cancel)
    {
        var position = cursor is null ? (ExecutionCursor?)null : ExecutionCursor.Parse(cursor);
        if (await packs.ReadDueTimeUpperBoundAsync(cancel) is null)
            return await rowStore.ListAsync(job, cursor, limit, cancel);

        var scan = new PackScan(packs, [job], Pack.MinDueTime, position?.Due.ToUnixTimeSeconds() ?? Pack.MaxDueTime);
        var afterCursor = scan.ReadAsync(cancel).Where(result => position?.Precedes(result.Id) != false);
        var packed = await afterCursor.Take(limit + 1).ToListAsync(cancel);
        var page = await rowStore.ListAsync(job, cursor, limit, cancel);
        var merged = await PackedResult.MergeAllAsync(rowStore, packed, page.Items, cancel);
        var all = merged.OrderByDescending(e => e.Id, OldestFirst).ToList();
        var next = all.Count > limit ? ExecutionCursor.AfterExecution(all[limit - 1].Id).ToString() : page.Next;
        return new Page<RecordedExecution>([.. all.Take(limit)], next);
    }

    public async Task<RecordedRange> ReadRangeAsync(
        JobId job,
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel,
        bool summarized = false
    )
    {
        const int maxEntries = Accounting.MaxEntries + 1;
        if (await packs.ReadDueTimeUpperBoundAsync(cancel) is not { } horizon)
            return await rowStore.ReadRangeAsync(job, after, through, cancel, summarized);

        var scan = CreateScan([job], after, through, horizon);
        var packed = await scan.ReadAsync(cancel).TakeLast(maxEntries).ToListAsync(cancel);
        var range = await rowStore.ReadRangeAsync(job, after, through, cancel, summarized);
        var merged = await PackedResult.MergeAllAsync(rowStore, packed, range.Executions, cancel);
        return range with
        {
            Executions = [.. merged.OrderBy(e => e.Id, OldestFirst).Take(maxEntries)],
            TrimmedThrough = new[] { range.TrimmedThrough, await TrimMarks.ReadForJobAsync(packs, job, cancel) }.Max(),
        };
    }

    public async Task<Page<RecordedExecution>> SearchAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    )
    {
        // Report an invalid cursor even if the store is unavailable.
        ExecutionSearch.ParseCursor(cursor);
        var packedThrough = await packs.ReadDueTimeUpperBoundAsync(cancel);
        if (packedThrough is not { } horizon || query.From?.ToUnixTimeSeconds() > horizon)
            return await rowStore.SearchAsync(query, cursor, limit, cancel);

        var search = new PackedSearch(rowStore, query, horizon, firstBatchSize: limit + 1);
        return await ExecutionSearch.FindPageAsync(query, cursor, limit, id => search.ReadCandidatesAsync(id, cancel));
    }

    public async Task<HistoryChart> ReadChartAsync(ReadChart request, CancellationToken cancel)
    {
        var chart = new ChartBuilder(request.From, request.To, request.Step);
        if (await packs.ReadDueTimeUpperBoundAsync(cancel) is { } horizon)
            await AddPackedToChartAsync(chart, request, Math.Min(horizon, chart.End.ToUnixTimeSeconds() - 1), cancel);
        await rowStore.AddToChartAsync(chart, request, cancel);
        return chart.Build();
    }

    public async Task<ImmutableArray<JobSummary>> SummarizeAsync(
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        if (await packs.ReadDueTimeUpperBoundAsync(cancel) is not { } horizon)
            return await rowStore.SummarizeAsync(after, through, cancel);

        var summary = new SummaryBuilder(after, through);
        await foreach (var result in CreateScan(jobs: null, after, through, horizon).ReadAsync(cancel))
            summary.RecordSuccess(result.Job.Value, result.DueUnixSeconds);
        await rowStore.AddToSummaryAsync(summary, cancel);
        foreach (var (job, trimmed) in await TrimMarks.ReadAllAsync(packs, cancel))
            summary.RecordTrimmedThrough(job, trimmed);

        var wanted = summary.GetExecutionsToLoad();
        var parts = await PackScan.FindAsync(packs, wanted.Where(id => id.Due.ToUnixTimeSeconds() <= horizon), cancel);
        var inRows = await rowStore.ReadExecutionsAtDueTimesAsync(wanted, cancel);
        foreach (var execution in await PackedResult.MergeAllAsync(rowStore, parts.Values, inRows, cancel))
            summary.Add(execution);
        return summary.Build();
    }

    public bool ShouldPostponeTrimming(JobId job) => maintenance.ShouldPostponeTrimming(job);

    public Task<IReadOnlyCollection<JobId>> TrimAsync(
        IReadOnlyDictionary<JobId, HistoryPolicy> jobs,
        DateTimeOffset now,
        int maxRows,
        CancellationToken cancel
    ) => maintenance.TrimAsync(jobs, now, maxRows, cancel);

    public Task<int> TrimOlderAsync(
        DateTimeOffset before,
        ImmutableHashSet<JobId> except,
        int maxRows,
        CancellationToken cancel
    ) => maintenance.TrimOlderAsync(before, except, maxRows, cancel);

    public Task RunMaintenanceAsync(CancellationToken cancel) => maintenance.RunMaintenanceAsync(cancel);

    public Task<DateTimeOffset?> ContinueMigrationAsync(FormatGate formats, CancellationToken cancel) =>
        rowStore.ContinueMigrationAsync(formats, cancel);

    public ValueTask DisposeAsync()
    {
        maintenance.Dispose();
        return rowStore.DisposeAsync();
    }

    private PackScan CreateScan(IEnumerable<JobId>? jobs, DateTimeOffset after, DateTimeOffset through, long horizon) =>
        new(packs, jobs, after.ToUnixTimeSeconds() + 1, Math.Min(horizon, through.ToUnixTimeSeconds()));

    private async Task RaiseUpperBoundAsync(IReadOnlyCollection<AttemptRecord> attempts, CancellationToken cancel)
    {
        var packableCount = 0;
        var latest = long.MinValue;
        foreach (var attempt in attempts.Where(PackEntry.MaySupersedePackedResult))
        {
            latest = Math.Max(latest, attempt.Id.Execution.Due.ToUnixTimeSeconds());
            if (PackEntry.IsPackable(attempt))
                packableCount++;
        }

        if (latest > dueTimeUpperBound)
            dueTimeUpperBound = await packs.ReadDueTimeUpperBoundAsync(cancel) ?? long.MinValue;
        var shouldPack = packableCount > 0 && PackingRule?.ShouldPack(packableCount, HasPacks) == true;
        if (!shouldPack || latest + UpperBoundMarginSeconds < dueTimeUpperBound)
            return;
        await packs.RaiseDueTimeUpperBoundAsync(latest + (2 * UpperBoundMarginSeconds), cancel);
        dueTimeUpperBound = latest + (2 * UpperBoundMarginSeconds);
    }

    private Task ThrottleWritesAsync(CancellationToken cancel) =>
        lastAppendTimestamp is { } last && MinWriteInterval - clock.GetElapsedTime(last) is { Ticks: > 0 } left
            ? Task.Delay(left, clock, cancel)
            : Task.CompletedTask;

    private async Task AddPackedToChartAsync(
        ChartBuilder chart,
        ReadChart request,
        long through,
        CancellationToken cancel
    )
    {
        var from = request.From.ToUnixTimeSeconds();
        var step = (long)request.Step.TotalSeconds;
        var except = request.Except.ToHashSet();
        var jobs = request.Job is { } job ? new[] { job } : null;

        // There may be millions of rows, so query only slices that have packs, and keep only a hash per row.
        var rowHashesByRange = new Dictionary<long, HashSet<int>>();
        await foreach (var result in new PackScan(packs, jobs, from, through).ReadAsync(cancel))
        {
            if (except.Count > 0 && except.Contains(result.Id))
                continue;
            var due = result.DueUnixSeconds;
            var first = jobs is null ? Math.Max(from, Pack.SliceStart(due)) : from;
            var last = jobs is null ? Math.Min(through, Pack.SliceEnd(due)) : through;
            if (!rowHashesByRange.TryGetValue(first, out var hashes))
                rowHashesByRange[first] = hashes = [
                    .. (await rowStore.ListExecutionIdsAsync(jobs, first, last, cancel)).Select(id => id.GetHashCode()),
                ];

            // If the execution also has rows, the row query counts them as a separate execution. Subtract that count,
            // and add the merged execution instead.
            var mayHaveRow = hashes.Count > 0 && hashes.Contains(result.Id.GetHashCode());
            var inRows = mayHaveRow ? await rowStore.FindAsync(result.Id, cancel) : null;
            if (inRows is not null)
                chart.Add(inRows, count: -1);
            var startDelayMs = result.StartedAtUnixMs - (result.IntendedStartUnixMs ?? due * 1000);
            if (inRows is not null || result.PreviousEntry is not null)
                chart.Add(result.MergeWith(inRows));
            else
                chart.Add((int)((due - from) / step), Outcome.Succeeded, startDelayMs, 1);
        }
    }
}

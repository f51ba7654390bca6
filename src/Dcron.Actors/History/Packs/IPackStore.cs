using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.History.Packs;

/// <summary>Stores packs, and may be used by several nodes concurrently. Due times are in Unix seconds, and ranges are
/// inclusive.</summary>
public interface IPackStore
{
    /// <summary>etcd allows 128 conditions per transaction.</summary>
    const int MaxPacksPerReplace = 120;

    /// <summary>The size limit of the whole history, or null.</summary>
    HistoryLimit? SizeLimit { get; }

    /// <summary>Reads the horizon, an upper bound on packed due times. Null if nothing was ever packed.</summary>
    Task<long?> ReadDueTimeUpperBoundAsync(CancellationToken cancel);

    /// <summary>Raises the horizon, the upper bound on packed due times. It is never lowered. Once it is set, releases
    /// without pack support refuse the store.</summary>
    Task RaiseDueTimeUpperBoundAsync(long horizon, CancellationToken cancel);

    /// <summary>Lazily reads the packs of one bucket (see <see cref="PackBuckets"/>) that overlap a range, in descending
    /// order of <see cref="Pack.LastDueTime"/>.</summary>
    IAsyncEnumerable<Pack> ReadAsync(int bucketNumber, long from, long through, CancellationToken cancel);

    /// <summary>Writes <paramref name="fresh"/>, then deletes the rest of <paramref name="old"/>, each in list order. A
    /// pack with the key of an old one overwrites it.</summary>
    /// <param name="old">The packs to replace, as they were read. All must have the same
    /// <see cref="Pack.Bucket"/>.</param>
    /// <returns>False if another writer changed an old pack. The replacement may then be partial, as after an
    /// exception.</returns>
    Task<bool> ReplaceAsync(IReadOnlyList<Pack> old, IReadOnlyList<Pack> fresh, CancellationToken cancel);

    /// <summary>The due time through which results must be evicted to free space, or null if there is enough.</summary>
    Task<long?> FindEvictionCutoffAsync(CancellationToken cancel);
}

/// <summary>A store with one row per attempt and skip, plus the queries that <see cref="PackedHistory"/> needs. Its
/// results exclude packs.</summary>
public interface IRowStore : IExecutionStore, IStoreFormatMarker, IAsyncDisposable
{
    IPackStore Packs { get; }

    /// <summary>The sort order of a search's results.</summary>
    IComparer<ExecutionId> GetSortOrder(ExecutionQuery query);

    /// <summary>Like <see cref="IExecutionStore.SearchAsync"/>, but matches an execution if any attempt has a requested
    /// outcome.</summary>
    Task<Page<RecordedExecution>> SearchCandidatesAsync(
        ExecutionQuery query,
        ExecutionId? startAfter,
        int limit,
        CancellationToken cancel
    );

    Task AddToChartAsync(ChartBuilder chart, ReadChart request, CancellationToken cancel);

    async Task<HistoryChart> IExecutionStore.ReadChartAsync(ReadChart request, CancellationToken cancel)
    {
        var chart = new ChartBuilder(request.From, request.To, request.Step);
        await AddToChartAsync(chart, request, cancel);
        return chart.Build();
    }

    /// <summary>Gives the builder every attempt in its range, the skips, and how far each job is trimmed.</summary>
    Task AddToSummaryAsync(SummaryBuilder summary, CancellationToken cancel);

    /// <summary>Reads all executions with the same job and due time as a given id, whatever their suffix. Output may be
    /// omitted.</summary>
    Task<List<RecordedExecution>> ReadExecutionsAtDueTimesAsync(
        IReadOnlyCollection<ExecutionId> dueTimes,
        CancellationToken cancel
    );

    async Task<ImmutableArray<JobSummary>> IExecutionStore.SummarizeAsync(
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        var summary = new SummaryBuilder(after, through);
        await AddToSummaryAsync(summary, cancel);
        foreach (var execution in await ReadExecutionsAtDueTimesAsync(summary.GetExecutionsToLoad(), cancel))
            summary.Add(execution);
        return summary.Build();
    }

    /// <summary>Lists the executions that have a row and were due in a range of Unix seconds.</summary>
    /// <param name="jobs">Null for all jobs.</param>
    Task<HashSet<ExecutionId>> ListExecutionIdsAsync(
        IReadOnlyCollection<JobId>? jobs,
        long from,
        long through,
        CancellationToken cancel
    );

    /// <summary>For each given job that has skips, returns their count and the time of the oldest decision, in Unix
    /// milliseconds.</summary>
    Task<Dictionary<JobId, (int Count, long Oldest)>> CountSkipsAsync(
        IReadOnlyCollection<JobId> jobs,
        CancellationToken cancel
    );

    /// <summary>
    /// Deletes these executions and their jobs' older ones, up to <paramref name="maxRows"/> rows per job. Returns the
    /// jobs with more to delete.
    /// </summary>
    Task<IReadOnlyCollection<JobId>> TrimThroughAsync(
        IReadOnlyCollection<ExecutionId> newest,
        int maxRows,
        CancellationToken cancel
    );
}

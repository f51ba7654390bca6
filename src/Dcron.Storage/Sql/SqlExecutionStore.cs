using Dcron.Actors.Upgrades;

namespace Dcron.Storage.Sql;

/// <summary>The history in an SQL database: SQLite for one node, PostgreSQL for a cluster. Safe for use by several
/// threads and nodes at once.</summary>
public sealed class SqlExecutionStore : IRowStore
{
    private readonly HistoryDatabase database;
    private readonly SqlHistoryEviction? eviction;

    private SqlExecutionStore(HistoryDatabase database, long maxBytes)
    {
        var packs = new SqlPackStore(database, maxBytes > 0 ? HistoryLimit.ForSql(maxBytes) : null);
        this.database = database;
        Packs = packs;
        if (packs.SizeLimit is { } limit)
            eviction = new SqlHistoryEviction(database, packs, limit, TimeProvider.System);
    }

    public IPackStore Packs { get; }

    public string LowSpaceWarning => database.LowSpaceWarning;

    public HistoryEviction? LastEviction => eviction?.LastEviction;

    public bool SupportsFormat4 => database.SupportsFormat4;

    // Jobs that are due together share pages, which each commit writes again.
    public int JobsPerTrimStep => 100;

    /// <summary>Opens <c>history.db</c> in an existing directory.</summary>
    /// <param name="maxBytes">The size limit that <see cref="RunMaintenanceAsync"/> enforces, or 0 for no
    /// limit.</param>
    public static SqlExecutionStore CreateForSqlite(string dataDir, long maxBytes = 0) =>
        new(new SqliteHistory(dataDir), maxBytes);

    /// <exception cref="StoreUnavailableException">The connection string is invalid.</exception>
    public static SqlExecutionStore CreateForPostgreSql(string connectionString, long maxBytes = 0) =>
        new(new PostgreSqlHistory(connectionString), maxBytes);

    /// <exception cref="StoreUnavailableException">The database cannot be opened, or a newer release wrote its
    /// schema.</exception>
    public Task InitializeAsync(CancellationToken cancel) =>
        database.WriteAsync(
            async transaction =>
            {
                await database.InitializeAsync(transaction, cancel);
                return true;
            },
            cancel
        );

    public Task<StoreFormat> ReadFormatAsync(CancellationToken cancel) =>
        HistorySchema.ReadFormatAsync(database, cancel);

    public Task RaiseFormatAsync(StoreFormat format, CancellationToken cancel) =>
        database.WriteAsync(
            async transaction =>
            {
                await HistorySchema.RaiseFormatAsync(transaction, format, cancel);
                return true;
            },
            cancel
        );

    public async Task WriteAsync(
        IReadOnlyCollection<AttemptRecord> attempts,
        IReadOnlyCollection<SkipRecord> skips,
        CancellationToken cancel
    )
    {
        var attemptRows = attempts
            .GroupBy(a => a.Id)
            .Select(g => AttemptRow.From(g.Aggregate(Evidence.ChooseMoreReliable)))
            .ToList();
        var skipRows = skips
            .GroupBy(s => (s.Job, s.After, s.Through, s.Suffix))
            .Select(g => SkipRow.From(g.Last()))
            .ToList();
        attemptRows.Sort(AttemptRow.CompareKeys);
        skipRows.Sort(SkipRow.CompareKeys);
        await database.WriteRowsAsync(
            async transaction =>
            {
                if (attemptRows.Count > 0)
                    await database.UpsertAsync(transaction, attemptRows, cancel);
                if (skipRows.Count > 0)
                    await database.UpsertAsync(transaction, skipRows, cancel);
                await SqlSummaries.DeleteWithOutputAsync(transaction, attemptRows, cancel);
                return true;
            },
            cancel
        );

        // Count after the commit, so that a concurrent measurement that misses these rows cannot reset their count.
        eviction?.AddWrittenBytes(
            attemptRows.Sum(SqlHistorySizes.EstimateBytes) + skipRows.Sum(SqlHistorySizes.EstimateBytes)
        );
    }

    public async Task<Page<RecordedExecution>> ListAsync(JobId job, string? cursor, int limit, CancellationToken cancel)
    {
        ExecutionId? startAfter =
            cursor is not null && ExecutionCursor.Parse(cursor) is var (due, suffix)
                ? new ExecutionId(job, due, suffix)
                : null;
        var page = await SearchCandidatesAsync(new ExecutionQuery { Job = job }, startAfter, limit, cancel);
        var next = page.Next is null ? null : ExecutionCursor.AfterExecution(page.Items[^1].Id).ToString();
        return page with { Next = next };
    }

    public Task<Page<RecordedExecution>> SearchAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    ) => ExecutionSearch.FindPageAsync(query, cursor, limit, id => SearchCandidatesAsync(query, id, limit + 1, cancel));

    public IComparer<ExecutionId> GetSortOrder(ExecutionQuery query) => HistorySearch.NewestFirst;

    public Task<Page<RecordedExecution>> SearchCandidatesAsync(
        ExecutionQuery query,
        ExecutionId? startAfter,
        int limit,
        CancellationToken cancel
    ) => HistorySearch.FindCandidatesAsync(database, query, startAfter, limit, cancel);

    public Task AddToChartAsync(ChartBuilder chart, ReadChart request, CancellationToken cancel) =>
        ExecutionCounter.ReadAsync(database, chart, request, cancel);

    public Task AddToSummaryAsync(SummaryBuilder summary, CancellationToken cancel) =>
        HistorySummary.ScanAsync(database, summary, cancel);

    public Task<List<RecordedExecution>> ReadExecutionsAtDueTimesAsync(
        IReadOnlyCollection<ExecutionId> dueTimes,
        CancellationToken cancel
    ) => HistorySummary.ReadExecutionsAtDueTimesAsync(database, dueTimes, cancel);

    public async Task<HashSet<ExecutionId>> ListExecutionIdsAsync(
        IReadOnlyCollection<JobId>? jobs,
        long from,
        long through,
        CancellationToken cancel
    )
    {
        static ExecutionId ReadId(DbDataReader r) =>
            new(JobId.Parse(r.GetString(0)), DateTimeOffset.FromUnixTimeSeconds(r.GetInt64(1)), r.GetString(2));
        var inRange = $"due BETWEEN {from} AND {through}";
        if (jobs is null)
            return
            [
                .. await database.QueryAsync(
                    $"SELECT job, due, suffix FROM dcron_attempts WHERE {inRange}",
                    ReadId,
                    cancel
                ),
            ];
        var sql = $"""
            SELECT job, due, suffix FROM {database.JsonArrayTableSql("@jobs")} CROSS JOIN dcron_attempts
            WHERE {database.JobConditionSql("value")} AND {inRange}
            """;
        return [.. await database.QueryAsync(sql, ReadId, cancel, SqlCommands.JobsParameter(jobs))];
    }

    public async Task<Dictionary<JobId, (int Count, long Oldest)>> CountSkipsAsync(
        IReadOnlyCollection<JobId> jobs,
        CancellationToken cancel
    )
    {
        var counts = await database.QueryAsync(
            $"SELECT job, count(*), min(at) FROM dcron_skips WHERE job IN (SELECT value FROM {database.JsonArrayTableSql("@jobs")}) GROUP BY job",
            r => (JobId.Parse(r.GetString(0)), ((int)r.GetInt64(1), r.GetInt64(2))),
            cancel,
            SqlCommands.JobsParameter(jobs)
        );
        return counts.ToDictionary();
    }

    public async Task<RecordedExecution?> FindAsync(ExecutionId id, CancellationToken cancel, string? node = null)
    {
        var sql = $"{AttemptRow.SelectSql} WHERE job = @job AND due = @due AND suffix = @suffix";
        var due = id.Due.ToUnixTimeSeconds();
        (string, object)[] key = [("job", id.Job.Value), ("due", due), ("suffix", id.Suffix ?? "")];
        var rows = node is null
            ? await database.QueryAsync(sql, AttemptRow.Read, cancel, key)
            : await database.QueryAsync(
                $"{sql} AND node = @node",
                AttemptRow.Read,
                cancel,
                [.. key, ("node", StoredText.Sanitize(node))]
            );
        return AttemptRow.SortAndGroupByExecution(rows).SingleOrDefault();
    }

    public async Task<RecordedRange> ReadRangeAsync(
        JobId job,
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel,
        bool summarized = false
    )
    {
        var ofJob = database.JobConditionSql("@job");

        // The subquery ends the range at the first execution beyond the limit.
        var attemptsSql = $"""
            SELECT {AttemptRow.ColumnsBeforeOutput}, '' FROM dcron_attempts
            WHERE {ofJob} AND due > @after AND due <= coalesce((SELECT due FROM (
              SELECT DISTINCT due, suffix FROM dcron_attempts WHERE {ofJob} AND due > @after AND due <= @through
              ORDER BY due, suffix LIMIT 1 OFFSET {Accounting.MaxEntries}) AS beyond), @through)
            """;
        var keysSql = $"""
            SELECT DISTINCT job, due, suffix FROM dcron_attempts WHERE {ofJob} AND due > @after AND due <= @through
            ORDER BY due, suffix LIMIT {Accounting.MaxEntries + 1}
            """;
        var skipsSql = $"""
            {SkipRow.SelectSql} WHERE job = @job AND through > @after AND after < @through
            ORDER BY through, after, suffix LIMIT {Accounting.MaxEntries + 1}
            """;
        var trimPointSql = $"{TrimPointRow.SelectSql} WHERE job = @job";
        (string, object) name = ("job", job.Value);
        (string, object)[] range =
        [
            name,
            ("after", after.ToUnixTimeSeconds()),
            ("through", through.ToUnixTimeSeconds()),
        ];
        var executions = summarized
            ? await SqlSummaries.ReadAsync(database, keysSql, range, cancel)
            : AttemptRow.SortAndGroupByExecution(
                await database.QueryAsync(attemptsSql, AttemptRow.Read, cancel, range)
            );
        var skips = await database.QueryAsync(
            skipsSql,
            SkipRow.Read,
            cancel,
            name,
            ("after", after.ToUnixTimeMilliseconds()),
            ("through", through.ToUnixTimeMilliseconds())
        );
        var trimmed = await database.QueryAsync(trimPointSql, TrimPointRow.Read, cancel, name);
        return new RecordedRange(
            [.. executions.OrderByDescending(e => e.Id, HistorySearch.NewestFirst).Take(Accounting.MaxEntries + 1)],
            [.. skips.Select(s => s.ToRecord(job))],
            trimmed is [var point] ? DateTimeOffset.FromUnixTimeMilliseconds(point.Through) : null
        );
    }

    public Task<IReadOnlyCollection<JobId>> TrimAsync(
        IReadOnlyDictionary<JobId, HistoryPolicy> jobs,
        DateTimeOffset now,
        int maxRows,
        CancellationToken cancel
    ) =>
        database.WriteWithReusedCommandsAsync(
            sql => HistoryTrimming.TrimAsync(sql, jobs, now, maxRows, cancel),
            cancel
        );

    public Task<int> TrimOlderAsync(
        DateTimeOffset before,
        ImmutableHashSet<JobId> except,
        int maxRows,
        CancellationToken cancel
    ) =>
        database.WriteWithReusedCommandsAsync(
            sql => HistoryTrimming.TrimOlderThanAsync(sql, before, except, maxRows, cancel),
            cancel
        );

    public Task<IReadOnlyCollection<JobId>> TrimThroughAsync(
        IReadOnlyCollection<ExecutionId> newest,
        int maxRows,
        CancellationToken cancel
    )
    {
        return database.WriteWithReusedCommandsAsync(TrimJobsAsync, cancel);

        async Task<IReadOnlyCollection<JobId>> TrimJobsAsync(ReusedCommands sql)
        {
            var unfinishedJobs = new List<JobId>();
            foreach (var id in newest.OrderBy(id => id.Job))
            {
                var due = id.Due.ToUnixTimeSeconds();
                var deleted = await HistoryTrimming.DeleteThroughExecutionAsync(
                    sql,
                    id.Job,
                    due,
                    id.Suffix,
                    maxRows,
                    cancel
                );
                if (deleted >= maxRows)
                    unfinishedJobs.Add(id.Job);
            }

            return unfinishedJobs;
        }
    }

    public async Task RunMaintenanceAsync(CancellationToken cancel)
    {
        try
        {
            if (eviction is not null)
                await eviction.EnforceLimitAsync(cancel);
            await SqlSummaries.DeleteOrphansAsync(database, cancel);
        }
        finally
        {
            // Reclaim disk space even if the eviction failed, because a full disk may have caused the failure.
            await database.ManageDiskSpaceAsync(cancel);
        }
    }

    public Task<DateTimeOffset?> ContinueMigrationAsync(FormatGate formats, CancellationToken cancel) =>
        database.ContinueMigrationAsync(formats, cancel);

    public ValueTask DisposeAsync() => database.DisposeAsync();

    /// <summary>Imports another store's trim points: the due time up to which each job's history is deleted.</summary>
    internal Task MarkTrimmedAsync(TrimPointRow[] rows, CancellationToken cancel) =>
        database.WriteAsync(
            async transaction =>
            {
                const string sql = "INSERT INTO dcron_trimmed (job, through) VALUES (@job, @through)";
                foreach (var row in rows)
                    await transaction.ExecuteAsync(sql, cancel, ("job", row.Job), ("through", row.Through));
                return true;
            },
            cancel
        );
}

using Dcron.Actors.History;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Nodes;
using LinqToDB;
using LinqToDB.Async;
using LinqToDB.Data;

namespace Dcron.Storage.Sql;

/// <summary>
/// The history in an SQL database: SQLite for one node, PostgreSQL for a cluster. Safe for use by several threads and
/// nodes at once.
/// </summary>
public sealed partial class SqlExecutionStore : IRowStore
{
    private readonly HistoryDatabase database;
    private readonly SqlHistoryEviction? eviction;

    private SqlExecutionStore(HistoryDatabase database, long maxBytes)
    {
        var packs = new SqlPackStore(database, maxBytes > 0 ? HistoryLimit.ForSql(maxBytes) : null);
        this.database = database;
        Packs = packs;
        if (packs.Limit is { } limit)
            eviction = new SqlHistoryEviction(database, packs, limit, TimeProvider.System);
    }

    /// <summary>Opens <c>history.db</c> in an existing directory.</summary>
    /// <param name="maxBytes">The size limit that <see cref="RunMaintenanceAsync"/> enforces, or 0 for no
    /// limit.</param>
    public static SqlExecutionStore OnSqlite(string dataDir, long maxBytes = 0) =>
        new(new SqliteHistory(dataDir), maxBytes);

    /// <exception cref="StoreUnavailableException">The connection string is invalid.</exception>
    public static SqlExecutionStore OnPostgreSql(string connectionString, long maxBytes = 0) =>
        new(new PostgreSqlHistory(connectionString), maxBytes);

    /// <exception cref="StoreUnavailableException">The database cannot be opened, or a newer release wrote its
    /// schema.</exception>
    public Task InitializeAsync(CancellationToken cancel) =>
        database.WriteAsync(
            async transaction =>
            {
                await database.LockSchemaAsync(transaction, cancel);
                await HistorySchema.UpgradeAsync(transaction, database, cancel);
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
        var attemptRows = Sorted(
            attempts.GroupBy(a => a.Id).Select(g => AttemptRow.From(g.Aggregate(Evidence.ChooseBetter))),
            AttemptRow.CompareKeys
        );
        var skipRows = Sorted(
            skips.GroupBy(s => (s.Job, s.After, s.Through, s.Suffix)).Select(g => SkipRow.From(g.Last())),
            SkipRow.CompareKeys
        );
        await database.WriteRowsAsync(
            async transaction =>
            {
                if (attemptRows.Count > 0)
                    await database.UpsertAsync(transaction, attemptRows, cancel);
                if (skipRows.Count > 0)
                    await database.UpsertAsync(transaction, skipRows, cancel);
                return true;
            },
            cancel
        );

        // Count after the commit, so that a concurrent measurement that misses these rows cannot reset their count.
        eviction?.AddWrittenBytes(attemptRows.Sum(SqlHistorySizes.Estimate) + skipRows.Sum(SqlHistorySizes.Estimate));
    }

    public Task<Page<RecordedExecution>> ListAsync(JobId job, string? cursor, int limit, CancellationToken cancel)
    {
        var behind = cursor is null ? (ExecutionCursor?)null : ExecutionCursor.Parse(cursor);
        return database.ReadAsync(
            async db =>
            {
                var keys = await AfterCursor(Attempts(db, job), behind)
                    .Select(a => new { a.Due, a.Suffix })
                    .Distinct()
                    .OrderByDescending(k => k.Due)
                    .ThenByDescending(k => k.Suffix)
                    .Take(limit + 1)
                    .ToListAsync(cancel);
                if (keys.Count == 0)
                    return new Page<RecordedExecution>([], null);

                var shown = keys.Take(limit).Select(k => (k.Due, k.Suffix)).ToHashSet();
                var newest = keys[0].Due;
                var oldest = keys[shown.Count - 1].Due;
                var rows = await WithoutOutput(Attempts(db, job).Where(a => a.Due <= newest && a.Due >= oldest))
                    .ToListAsync(cancel);

                var items = AttemptRow
                    .Group(rows.Where(r => shown.Contains((r.Due, r.Suffix))))
                    .Reverse()
                    .ToImmutableArray();
                return new Page<RecordedExecution>(
                    items,
                    keys.Count > limit ? ExecutionCursor.After(items[^1].Id).ToString() : null
                );
            },
            cancel
        );
    }

    public Task<Page<RecordedExecution>> SearchAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    )
    {
        var behind = cursor is null ? (ExecutionId?)null : ExecutionId.Parse(cursor);
        return database.ReadAsync(db => HistorySearch.FindAsync(db, query, behind, limit, cancel), cancel);
    }

    public async Task<HistoryChart> ChartAsync(ReadChart asked, CancellationToken cancel)
    {
        var chart = new ChartBuilder(asked.From, asked.To, asked.Step);
        await CountAsync(chart, asked, cancel);
        return chart.Build();
    }

    public async Task<RecordedExecution?> FindAsync(ExecutionId id, CancellationToken cancel) =>
        AttemptRow
            .GroupUnsorted(
                await database.QueryAsync(
                    $"SELECT {AttemptRow.Columns}, output FROM dcron_attempts WHERE job = @job AND due = @due AND suffix = @suffix",
                    AttemptRow.Read,
                    cancel,
                    ("job", id.Job.Value),
                    ("due", id.Due.ToUnixTimeSeconds()),
                    ("suffix", id.Suffix ?? "")
                )
            )
            .SingleOrDefault();

    public Task<RecordedRange> ReadRangeAsync(
        JobId job,
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        var afterSeconds = after.ToUnixTimeSeconds();
        var throughSeconds = through.ToUnixTimeSeconds();
        var afterMillis = after.ToUnixTimeMilliseconds();
        var throughMillis = through.ToUnixTimeMilliseconds();
        return database.ReadAsync(
            async db =>
            {
                var attempts = Attempts(db, job).Where(a => a.Due > afterSeconds && a.Due <= throughSeconds);
                var tooMany = await attempts
                    .Select(a => new { a.Due, a.Suffix })
                    .Distinct()
                    .OrderBy(k => k.Due)
                    .ThenBy(k => k.Suffix)
                    .Skip(Accounting.MaxEntries)
                    .Take(1)
                    .ToListAsync(cancel);
                if (tooMany is [var last])
                    attempts = attempts.Where(a => a.Due <= last.Due);

                var rows = await WithoutOutput(attempts).ToListAsync(cancel);
                var skips = await db.GetTable<SkipRow>()
                    .Where(s => s.Job == job.Value && s.Through > afterMillis && s.After < throughMillis)
                    .OrderBy(s => s.Through)
                    .ThenBy(s => s.After)
                    .Take(Accounting.MaxEntries + 1)
                    .ToListAsync(cancel);
                var trimmed = await db.GetTable<TrimmedRow>()
                    .Where(t => t.Job == job.Value)
                    .Select(t => t.Through)
                    .ToListAsync(cancel);

                return new RecordedRange(
                    AttemptRow.Group(rows).Take(Accounting.MaxEntries + 1).ToImmutableArray(),
                    skips.Select(s => s.ToRecord(job)).ToImmutableArray(),
                    trimmed is [var instant] ? DateTimeOffset.FromUnixTimeMilliseconds(instant) : null
                );
            },
            cancel
        );
    }

    public Task<IReadOnlyCollection<JobId>> TrimAsync(
        IReadOnlyDictionary<JobId, HistoryPolicy> jobs,
        DateTimeOffset now,
        int most,
        CancellationToken cancel
    ) => database.WriteManyAsync(sql => HistoryTrimming.TrimAsync(database, sql, jobs, now, most, cancel), cancel);

    public Task<int> TrimOlderAsync(DateTimeOffset before, int most, CancellationToken cancel) =>
        database.WriteManyAsync(sql => HistoryTrimming.TrimOlderAsync(sql, before, most, cancel), cancel);

    public string LowSpaceWarning => database.LowSpace;

    public HistoryEviction? LastEviction => eviction?.Last;

    public async Task RunMaintenanceAsync(CancellationToken cancel)
    {
        try
        {
            if (eviction is not null)
                await eviction.EnforceLimitAsync(cancel);
        }
        finally
        {
            // Also after a failure, which a full disk may have caused.
            await database.MaintainAsync(cancel);
        }
    }

    public ValueTask DisposeAsync() => database.DisposeAsync();

    /// <summary>Imports the trim markers of another store.</summary>
    internal Task MarkTrimmedAsync(TrimmedRow[] rows, CancellationToken cancel) =>
        database.WriteAsync(
            async transaction =>
            {
                foreach (var row in rows)
                    await transaction.ExecuteAsync(
                        "INSERT INTO dcron_trimmed (job, through) VALUES (@job, @through)",
                        cancel,
                        ("job", row.Job),
                        ("through", row.Through)
                    );
                return true;
            },
            cancel
        );

    private static IQueryable<AttemptRow> Attempts(DataConnection db, JobId job) =>
        db.GetTable<AttemptRow>().Where(a => a.Job == job.Value);

    private static IQueryable<AttemptRow> AfterCursor(IQueryable<AttemptRow> attempts, ExecutionCursor? cursor)
    {
        if (cursor is not { } behind)
            return attempts;
        var due = behind.Due.ToUnixTimeSeconds();
        var suffix = behind.Suffix;

        // The first condition is redundant, but lets the database seek to the start of the page in the index.
        return attempts.Where(a => a.Due <= due && (a.Due < due || string.CompareOrdinal(a.Suffix, suffix) < 0));
    }

    /// <summary>Selects all columns except the output, in key order.</summary>
    internal static IQueryable<AttemptRow> WithoutOutput(IQueryable<AttemptRow> attempts) =>
        attempts
            .OrderBy(a => a.Due)
            .ThenBy(a => a.Suffix)
            .ThenBy(a => a.Node)
            .ThenBy(a => a.Number)
            .Select(a => new AttemptRow
            {
                Job = a.Job,
                Due = a.Due,
                Suffix = a.Suffix,
                Node = a.Node,
                Number = a.Number,
                Trigger = a.Trigger,
                Revision = a.Revision,
                Outcome = a.Outcome,
                ExitCode = a.ExitCode,
                Reason = a.Reason,
                Started = a.Started,
                Finished = a.Finished,
                ToStart = a.ToStart,
                Planned = a.Planned,
                Request = a.Request,
                Cpu = a.Cpu,
                PeakMemory = a.PeakMemory,
                OutputCut = a.OutputCut,
                Output = "",
            });

    private static List<T> Sorted<T>(IEnumerable<T> rows, Comparison<T> order)
    {
        var sorted = rows.ToList();
        sorted.Sort(order);
        return sorted;
    }
}

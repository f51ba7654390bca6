using Dcron.Actors.Upgrades;

namespace Dcron.Storage.Sql;

/// <summary>The history in a SQLite file separate from the journal's, because SQLite allows one writer per file. Writes
/// are durable on return (WAL, <c>synchronous=FULL</c>), because executors discard what the history has
/// acknowledged.</summary>
internal sealed class SqliteHistory : HistoryDatabase
{
    public const string FileName = "history.db";

    /// <summary>The attempts per minute at which storage format 4 begins. Below that rate it saves little, and it rules
    /// out a rollback.</summary>
    public const int Format4AttemptsPerMinute = 6_000;

    // The writer's settings; journal_mode is stored in the file and set once. Checkpoints run only every 16 MB of
    // WAL, because each one waits for an fsync.
    private const string WriterPragmas =
        "PRAGMA synchronous = FULL; PRAGMA cache_size = -16384; PRAGMA wal_autocheckpoint = 4000; PRAGMA journal_size_limit = 67108864;";

    private readonly string databasePath;
    private readonly string readerConnectionString,
        writerConnectionString;
    private readonly SemaphoreSlim writeLock = new(1);
    private volatile bool isWalEnabled;
    private volatile bool isKeyedByDueTime;
    private int attemptsSinceMigrationCheck;

    /// <param name="dataDir">An existing directory.</param>
    public SqliteHistory(string dataDir)
    {
        databasePath = Path.GetFullPath(Path.Combine(dataDir, FileName));
        var settings = new SqliteConnectionStringBuilder
        {
            DataSource = databasePath,
            Pooling = true,
            DefaultTimeout = 30,
        };
        readerConnectionString = settings.ToString();
        // A different string gives the writer its own pool, and so always the same connection. It needs that to keep its
        // page cache, because a write empties the caches of all other connections.
        settings.Cache = SqliteCacheMode.Private;
        writerConnectionString = settings.ToString();
    }

    /// <summary>True for SQLITE_CORRUPT or SQLITE_NOTADB from any SQLite file. Neither a retry nor a restart
    /// helps.</summary>
    public static bool IsCorruption(Exception? fault) => fault is SqliteException { SqliteErrorCode: 11 or 26 };

    public override string Location => databasePath;

    public override string OrdinalTextSqlType => "text";

    public override bool StoresOutputInline => true;

    public override string JsonArrayTableSql(string parameter) => $"json_each({parameter})";

    public override bool SupportsFormat4 => true;

    public override string JobConditionSql(string job) =>
        isKeyedByDueTime ? AttemptSeries.JobConditionSql(job) : base.JobConditionSql(job);

    public override string OldestDueSql(string job) =>
        isKeyedByDueTime ? AttemptSeries.OldestDueSql(job) : base.OldestDueSql(job);

    // An UPDATE would leave each shrunken row alone on its page. Replacing the row frees the page.
    public override string ReplaceOutputSql(string condition)
    {
        static string ValueOf(string column) =>
            column switch
            {
                "output" => "@output",
                "output_cut" => "output_cut + octet_length(output)",
                _ => column,
            };
        var values = AttemptColumns.Split(", ").Select(ValueOf);
        return $"REPLACE INTO dcron_attempts ({AttemptColumns}) SELECT {string.Join(", ", values)} FROM dcron_attempts WHERE {condition}";
    }

    public override Task<DbConnection> OpenAsync(CancellationToken cancel) =>
        OpenAsync(readerConnectionString, pragmas: null, cancel);

    public override async Task<DbConnection> OpenForWritingAsync(CancellationToken cancel)
    {
        var pragmas = isWalEnabled
            ? WriterPragmas
            : "PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL; " + WriterPragmas;
        var connection = await OpenAsync(writerConnectionString, pragmas, cancel);
        isWalEnabled = true;
        return connection;
    }

    private static async Task<DbConnection> OpenAsync(
        string connectionString,
        string? pragmas,
        CancellationToken cancel
    )
    {
        var connection = new SqliteConnection(connectionString);
        try
        {
            await connection.OpenAsync(cancel);
            if (pragmas is null)
                return connection;
            await using var command = connection.BuildCommand(pragmas, []);
            await command.ExecuteNonQueryAsync(cancel);
            return connection;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    // Serializes writes and trimming with an in-process lock. Otherwise a connection that finds the file locked sleeps
    // for 150 ms, and may then find it locked again.
    public override async Task<T> WriteAsync<T>(Func<DbTransaction, Task<T>> write, CancellationToken cancel)
    {
        await writeLock.WaitAsync(cancel);
        try
        {
            return await base.WriteAsync(write, cancel);
        }
        finally
        {
            writeLock.Release();
        }
    }

    public override async Task ManageDiskSpaceAsync(CancellationToken cancel)
    {
        var disk = GetDisk();
        LowSpaceWarning = SqliteSpaceReclaimer.GetLowSpaceWarning(
            databasePath,
            disk.AvailableFreeSpace,
            disk.TotalSize
        );
        for (var (isFirst, hasMore) = (true, true); hasMore; isFirst = false)
        {
            await writeLock.WaitAsync(cancel);
            try
            {
                hasMore = await TranslateErrorsAsync(async () =>
                {
                    await using var connection = await OpenForWritingAsync(cancel);
                    return await SqliteSpaceReclaimer.ReclaimAsync(connection, isFirst, cancel);
                });
            }
            finally
            {
                writeLock.Release();
            }
        }
    }

    // A Microsoft.Data.Sqlite transaction takes the write lock when it begins.
    public override async Task InitializeAsync(DbTransaction transaction, CancellationToken cancel)
    {
        await HistorySchema.UpgradeAsync(transaction, this, cancel);
        isKeyedByDueTime = await Format4Migration.IsCompleteAsync(transaction, cancel);
    }

    public override async Task<DateTimeOffset?> ContinueMigrationAsync(FormatGate formats, CancellationToken cancel)
    {
        if (isKeyedByDueTime)
            return null;
        if (!await Format4Migration.HasBegunAsync(this, cancel))
        {
            var isBusy = Interlocked.Exchange(ref attemptsSinceMigrationCheck, 0) >= Format4AttemptsPerMinute;
            if (!isBusy || !formats.AllMembersAccept(StoreFormat.V4))
                return null;
            await Format4Migration.CheckSpaceAsync(this, GetDisk().AvailableFreeSpace, cancel);
            if (!await formats.EnableAsync(StoreFormat.V4))
                return null;
        }

        // Queries by job alone are correct in both layouts, so this flag may follow the commit.
        var position = await WriteAsync(
            transaction => Format4Migration.StepAsync(transaction, Format4Migration.RowsPerStep, cancel),
            cancel
        );
        isKeyedByDueTime = position is null;
        return position;
    }

    public override Task UpsertAsync(
        DbTransaction transaction,
        IReadOnlyList<AttemptRow> attempts,
        CancellationToken cancel
    )
    {
        Interlocked.Add(ref attemptsSinceMigrationCheck, attempts.Count);
        return UpsertAsync(
            transaction,
            "dcron_attempts",
            AttemptColumns,
            AttemptConflictClause,
            attempts,
            BindRow,
            cancel
        );
    }

    public override Task UpsertAsync(
        DbTransaction transaction,
        IReadOnlyList<SkipRow> skips,
        CancellationToken cancel
    ) => UpsertAsync(transaction, "dcron_skips", SkipColumns, SkipConflictClause, skips, BindRow, cancel);

    public override ValueTask DisposeAsync()
    {
        foreach (var connectionString in (string[])[readerConnectionString, writerConnectionString])
        {
            using var connection = new SqliteConnection(connectionString);
            SqliteConnection.ClearPool(connection);
        }

        writeLock.Dispose();
        return ValueTask.CompletedTask;
    }

    // SQLITE_TOOBIG, SQLITE_CONSTRAINT, SQLITE_MISMATCH.
    protected override bool IsRejectedValue(Exception fault) =>
        fault is SqliteException { SqliteErrorCode: 18 or 19 or 20 };

    protected override string? DescribeDatabaseError(Exception fault) =>
        fault is SqliteException e ? $"The history in {databasePath} {DescribeError(e)}" : null;

    private DriveInfo GetDisk() => new(Path.GetDirectoryName(databasePath)!);

    private string DescribeError(SqliteException fault) =>
        fault.SqliteErrorCode switch
        {
            // SQLITE_CANTOPEN, SQLITE_READONLY, SQLITE_PERM
            14 when !Directory.Exists(Path.GetDirectoryName(databasePath)) =>
                $"cannot be opened: the directory {Path.GetDirectoryName(databasePath)} does not exist. Create it, or set dcron.data-dir to an existing directory.",
            14 or 8 or 3 => $"cannot be opened or written by user '{Environment.UserName}'. "
                + $"Make that user the owner of {Path.GetDirectoryName(databasePath)} and its files, or use a different dcron.data-dir.",
            // SQLITE_NOTADB, SQLITE_CORRUPT
            26 =>
                "is not an SQLite database. Stop the node and run 'dcrond store reset-history', or set dcron.data-dir to another directory.",
            11 =>
                "is corrupt. Stop the node, then restore the file from a backup or run 'dcrond store reset-history' (no jobs are lost).",
            // SQLITE_FULL
            13 => "cannot be written: the disk is full. Free up space; writes resume automatically.",
            // SQLITE_BUSY, SQLITE_LOCKED
            5 or 6 => "is locked by another process. Close any tool that has it open. "
                + "Only one dcrond can use a data directory: stop the other one, or give it its own dcron.data-dir.",
            _ => $"failed: {fault.Message}",
        };

    // SQLite runs in process, so one prepared statement per row is faster than multi-row statements.
    private static Task UpsertAsync<T>(
        DbTransaction transaction,
        string table,
        string columns,
        string onConflict,
        IReadOnlyList<T> rows,
        Func<SqliteStatement, T, SqliteStatement> bind,
        CancellationToken cancel
    )
    {
        var values = string.Join(", ", columns.Split(", ").Select(_ => "?"));
        var sql = $"INSERT INTO {table} ({columns}) VALUES ({values}) {onConflict}";
        using var statement = new SqliteStatement((SqliteConnection)transaction.Connection!, sql);
        foreach (var row in rows)
        {
            cancel.ThrowIfCancellationRequested();
            bind(statement, row).ExecuteAndReset();
        }

        return Task.CompletedTask;
    }

    private static SqliteStatement BindRow(SqliteStatement to, AttemptRow row) =>
        to.Bind(row.Job)
            .Bind(row.Due)
            .Bind(row.Suffix)
            .Bind(row.Node)
            .Bind(row.Number)
            .Bind(row.Evidence)
            .Bind(row.Trigger)
            .Bind(row.Revision)
            .Bind(row.Outcome)
            .Bind(row.ExitCode)
            .Bind(row.Reason)
            .Bind(row.Started)
            .Bind(row.Finished)
            .Bind(row.OutputCut)
            .Bind(row.Output)
            .Bind(row.Planned)
            .Bind(row.Request)
            .Bind(row.ToStart)
            .Bind(row.Cpu)
            .Bind(row.PeakMemory);

    private static SqliteStatement BindRow(SqliteStatement to, SkipRow row) =>
        to.Bind(row.Job)
            .Bind(row.Through)
            .Bind(row.After)
            .Bind(row.Suffix)
            .Bind(row.Reason)
            .Bind(row.Schedule)
            .Bind(row.TimeZone)
            .Bind(row.At);
}

using Akka.Persistence.Etcd.Housekeeping;
using Dcron.Actors.Executor.Starts;
using Dcron.Storage.Copy;
using Dcron.Storage.Factories;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;
using Etcdserverpb;

namespace Dcron.Storage;

/// <summary>Opens the stores before the node starts, so that a failure gives one clear error instead of journal
/// retries.</summary>
public static class StoreCheck
{
    // Each journal entry changes a page of every index, whatever its size. The plugin adds two indexes that Dcron's
    // queries do not need, unless their names are taken.
    private const string NewSqliteJournalSql = """
        PRAGMA page_size = 1024;
        CREATE TABLE IF NOT EXISTS dcron_unused_indexes (value);
        CREATE INDEX IF NOT EXISTS journal_created_idx ON dcron_unused_indexes (value);
        CREATE INDEX IF NOT EXISTS journal_sequence_number_idx ON dcron_unused_indexes (value);
        """;

    /// <returns>Warnings that do not prevent the start.</returns>
    /// <exception cref="StartException">The data directory or a database is unusable.</exception>
    public static async Task<IReadOnlyCollection<string>> RunAsync(StorageOptions config, CancellationToken cancel)
    {
        if (!config.IsScheduler)
            return [];
        var warnings = await CheckAccessAsync(config, cancel);
        await CheckNoIncompleteCopyAsync(config, cancel);
        await CheckOwnerAsync(config, cancel);
        return await PrepareHistoryAsync(config, cancel) is { } damage ? [.. warnings, damage] : warnings;
    }

    /// <summary>The checks of <see cref="RunAsync"/> that do not write to a database server.</summary>
    public static async Task<IReadOnlyCollection<string>> CheckAccessAsync(
        StorageOptions config,
        CancellationToken cancel
    )
    {
        var warnings = new HashSet<string>();
        if (config.SqlJournal is { IsSqlite: true } || config.SqlHistory is { IsSqlite: true })
            CreateDataDirectory(config.DataDir);
        // Skip a managed etcd: startup has already waited for it, and it can be repaired only while the node runs.
        if (config.Etcd is { ManagedSettings: null } etcd)
            await CheckEtcdAsync(etcd, cancel);
        if (config.SqlJournal is { } journal && await CheckDatabaseAsync(journal, "journal", cancel) is { } ofJournal)
            warnings.Add(ofJournal);
        if (config.SqlHistory is { } history && await CheckDatabaseAsync(history, "history", cancel) is { } ofHistory)
            warnings.Add(ofHistory);
        return warnings;
    }

    /// <summary>Converts a startup failure that the start ledger caused to a store error. Returns null for any other
    /// failure.</summary>
    public static StartException? FindStoreError(Exception fault)
    {
        for (var cause = fault; cause is not null; cause = cause.InnerException)
            if (cause is StartLedgerException)
                return StoreError(cause.Message, fault);
        return null;
    }

    private static StartException StoreError(string message, Exception? cause = null) =>
        new(NodeExitCode.StoreUnavailable, message, cause);

    private static async Task CheckNoIncompleteCopyAsync(StorageOptions config, CancellationToken cancel)
    {
        try
        {
            foreach (var target in CopyTarget.ForStorage(config, withHistory: true))
            {
                if (await target.ReadCopyMarkerAsync(cancel) is { } source)
                    throw StoreError(
                        $"{target.Location} contains an incomplete copy of {source}. Run 'dcron store copy' on that node again."
                    );
            }
        }
        catch (Exception e) when (e is StoreUnavailableException or EtcdException)
        {
            throw StoreError(e.Message, e);
        }
    }

    private static async Task CheckOwnerAsync(StorageOptions config, CancellationToken cancel)
    {
        await using var store = MemberStore.Create(config);
        if (store is null)
            return;
        try
        {
            var own = config.Hocon.GetString("dcron.cluster.name");
            var stored = await store.HeartbeatAndReadAsync(own: null, cancel);
            if (stored.Table is { Members.IsEmpty: false } found && found.Name != own)
                throw StoreError($"{store.Description}: {MemberList.DescribeClusterMismatch(found.Name, own)}.");
            if (!stored.IsNewStore)
                await StoreOwnership.CheckAtStartAsync(config, cancel);
        }
        catch (Exception e) when (e is DbException or EtcdException or TimeoutException)
        {
            throw StoreError($"Cannot read the membership table ({store.Description}): {e.Message}", e);
        }
    }

    // Jobs do not depend on the history, so corruption is only a warning. The history writer keeps reporting it.
    private static async Task<string?> PrepareHistoryAsync(StorageOptions config, CancellationToken cancel)
    {
        var history = HistoryStore.Create(config);
        await using var opened = (IAsyncDisposable)history;
        try
        {
            await history.InitializeAsync(cancel);
            return null;
        }
        catch (StoreUnavailableException e) when (SqliteHistory.IsCorruption(e.InnerException))
        {
            return e.Message;
        }
        catch (StoreUnavailableException e)
        {
            throw StoreError(e.Message, e);
        }
    }

    // An unreachable member does not prevent the start, as long as the others serve requests.
    private static async Task CheckEtcdAsync(EtcdStoreOptions etcd, CancellationToken cancel)
    {
        await WaitForEtcdAsync(etcd.Settings, cancel);
        var health = await EtcdHealth.CheckAsync(etcd.Settings, cancel);
        var what = etcd.StoresJournal ? "journal" : "history";
        if (health.Condition == EtcdCondition.Unhealthy)
            throw StoreError($"The {what} in etcd cannot be used. {health.Description}");
    }

    // etcd members that start with this node must first elect a leader. A normal request waits for the election until
    // its deadline, but a health check does not.
    private static async Task WaitForEtcdAsync(EtcdSettings settings, CancellationToken cancel)
    {
        using var connection = new EtcdConnection(settings, TimeProvider.System);
        try
        {
            var request = new RangeRequest { Key = ByteString.CopyFromUtf8(settings.KeyPrefix), KeysOnly = true };
            await connection.RangeAsync("Start", request, cancel);
        }
        catch (EtcdException)
        {
            // The health check that follows reports this and any other problem.
        }
    }

    private static void CreateDataDirectory(string folder)
    {
        try
        {
            PrivateFile.CreateFolder(folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw StoreError(
                $"Cannot create the data directory {folder}: {e.Message.TrimEnd('.')}. Set dcron.data-dir to a directory that this user can write to.",
                e
            );
        }
    }

    private static async Task<string?> CheckDatabaseAsync(SqlStoreOptions store, string what, CancellationToken cancel)
    {
        if (store.ConnectionStringProblem is { } problem)
            throw StoreError(problem);
        try
        {
            if (store.IsSqlite)
                SqliteFiles.PrepareDatabaseFile(GetSqlitePath(store));
            await using var pool = store.IsSqlite ? null : new PostgreSqlPool(new(store.ConnectionString));
            // Disable pooling, so that the next attempt sees a file that was replaced or made writable.
            await using var connection = pool is null
                ? new SqliteConnection(
                    new SqliteConnectionStringBuilder(store.ConnectionString) { Pooling = false }.ToString()
                )
                : pool.CreateConnection();
            await connection.OpenAsync(cancel);
            if (!store.IsSqlite)
                return await CheckEncodingAsync(connection, cancel);
            if (what == "journal" && await QueryScalarAsync(connection, "PRAGMA page_count", cancel) == "0")
                await QueryScalarAsync(connection, NewSqliteJournalSql, cancel);
            await PrepareSqliteAsync(connection, cancel);
            return null;
        }
        catch (SqliteException e) when (SqliteHistory.IsCorruption(e))
        {
            // PrepareHistoryAsync reports a corrupt history.
            if (what == "history")
                return null;
            throw StoreError(
                $"The journal cannot be opened: {GetSqlitePath(store)} is corrupt. Stop the node, and move that file away with its -wal and -shm files. "
                    + "Then copy in a backup of it and run 'dcrond store mark-restored', or start without jobs and tokens and run 'dcron backup restore'.",
                e
            );
        }
        catch (SqliteException e)
            when (e.SqliteErrorCode is SQLitePCL.raw.SQLITE_READONLY or SQLitePCL.raw.SQLITE_CANTOPEN)
        {
            throw StoreError(
                $"The {what} cannot be opened: {GetSqlitePath(store)} is not writable. Check that its file system is mounted read-write, "
                    + $"and that user '{Environment.UserName}' owns the file and its directory. {e.Message}",
                e
            );
        }
        // SQLite reports an I/O error when the disk has no space for the WAL index.
        catch (SqliteException e)
            when (e.SqliteExtendedErrorCode is SQLitePCL.raw.SQLITE_FULL or SQLitePCL.raw.SQLITE_IOERR_SHMSIZE)
        {
            throw StoreError(
                $"The {what} cannot be opened: the disk of {GetSqlitePath(store)} is full. Free up space and start the node again.",
                e
            );
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            var redacted = ConnectionStrings.Redact(store.ConnectionString);
            var reason = store.IsSqlite
                ? e.Message
                : await PostgreSqlHostProbe.ExplainAsync(store.ConnectionString, e, cancel);
            throw StoreError($"The {what} cannot be opened ({store.Provider}, {redacted}): {reason}", e);
        }
    }

    private static string GetSqlitePath(SqlStoreOptions store) =>
        new SqliteConnectionStringBuilder(store.ConnectionString).DataSource;

    // Enables WAL mode, which persists in the file. The synchronous pragma is per connection, so its default must be at
    // least FULL, which loses no commit in a power failure.
    private static async Task PrepareSqliteAsync(DbConnection connection, CancellationToken cancel)
    {
        var mode = await QueryScalarAsync(connection, "PRAGMA journal_mode=WAL", cancel);
        if (mode != "wal")
            throw new IOException($"write-ahead logging could not be enabled (journal_mode is {mode})");
        var synchronous = await QueryScalarAsync(connection, "PRAGMA synchronous", cancel);
        if (synchronous is not ("2" or "3"))
            throw new IOException($"it opens with synchronous={synchronous}; expected 2 (FULL)");
        // Take and release the write lock to detect a read-only file or directory.
        await QueryScalarAsync(connection, "BEGIN IMMEDIATE", cancel);
        await QueryScalarAsync(connection, "ROLLBACK", cancel);
    }

    // Only UTF8 and SQL_ASCII, which stores any bytes, can hold all job output. A new store with another encoding is
    // rejected. An existing one continues with a warning, and loses the output that it cannot encode.
    private static async Task<string?> CheckEncodingAsync(DbConnection connection, CancellationToken cancel)
    {
        var encoding = await QueryScalarAsync(connection, "SHOW server_encoding", cancel);
        if (encoding is "UTF8" or "SQL_ASCII")
            return null;
        var name = connection.Database;
        var problem =
            $"database {name} uses the encoding {encoding}, which cannot store all job output. "
            + $"Create a UTF-8 database with 'createdb -E UTF8 -T template0 {name}_utf8'";
        const string countTables = "SELECT count(*) FROM pg_tables WHERE schemaname = ANY (current_schemas(false))";
        if (await QueryScalarAsync(connection, countTables, cancel) == "0")
            throw new IOException($"{problem} and specify it in dcron.postgresql.connection-string.");
        return $"PostgreSQL: {problem}, stop all nodes, copy the data with 'pg_dump {name} | psql {name}_utf8', and specify the new database in "
            + "dcron.postgresql.connection-string.";
    }

    private static async Task<string?> QueryScalarAsync(DbConnection connection, string sql, CancellationToken cancel)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        return (await command.ExecuteScalarAsync(cancel))?.ToString();
    }
}

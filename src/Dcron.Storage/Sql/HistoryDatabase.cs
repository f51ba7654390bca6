using Dcron.Actors.Upgrades;

namespace Dcron.Storage.Sql;

/// <summary>Base class for the SQL history databases, which differ in connection handling, bulk upserts and error
/// translation.</summary>
internal abstract class HistoryDatabase : IAsyncDisposable
{
    /// <summary>The non-key columns, which an upsert replaces.</summary>
    private static readonly string[] NonKeyColumns =
    [
        "evidence",
        "trigger",
        "revision",
        "outcome",
        "exit_code",
        "reason",
        "started",
        "finished",
        "output_cut",
        "output",
        "planned",
        "request",
        "to_start",
        "cpu",
        "peak_memory",
    ];

    protected static readonly string AttemptColumns =
        "job, due, suffix, node, number, " + string.Join(", ", NonKeyColumns);

    protected static readonly string AttemptConflictClause =
        "ON CONFLICT (job, due, suffix, node, number) DO UPDATE SET "
        + string.Join(", ", NonKeyColumns.Select(c => $"{c} = excluded.{c}"))
        + " WHERE excluded.evidence >= dcron_attempts.evidence";

    protected const string SkipColumns = "job, through, after, suffix, reason, schedule, timezone, at";

    protected const string SkipConflictClause =
        "ON CONFLICT (job, through, after, suffix) DO UPDATE SET reason = excluded.reason, schedule = excluded.schedule, timezone = excluded.timezone, at = excluded.at";

    /// <summary>The database's location for messages, such as <c>/var/lib/dcron/history.db</c>.</summary>
    public abstract string Location { get; }

    /// <summary>A text type that sorts by code point, which nearly matches
    /// <see cref="string.CompareOrdinal(string, string)"/>.</summary>
    public abstract string OrdinalTextSqlType { get; }

    /// <summary>True if output is stored inline, so that reading a later column also reads the whole output.</summary>
    public abstract bool StoresOutputInline { get; }

    /// <summary>A SQL table expression whose <c>value</c> column lists the strings of a JSON array parameter.</summary>
    public abstract string JsonArrayTableSql(string parameter);

    /// <summary>The condition that selects a job's attempts through an index.</summary>
    /// <param name="job">A parameter or a column that holds the job's name.</param>
    public virtual string JobConditionSql(string job) => $"job = {job}";

    /// <summary>A query for a lower bound on the due times of a job's attempts. It returns null if there are
    /// none.</summary>
    public virtual string OldestDueSql(string job) => $"SELECT min(due) FROM dcron_attempts WHERE job = {job}";

    /// <summary>SQL that replaces the output of matching attempts with <c>@output</c> and counts the old output as
    /// truncated.</summary>
    public abstract string ReplaceOutputSql(string condition);

    public abstract Task<DbConnection> OpenAsync(CancellationToken cancel);

    public virtual Task<DbConnection> OpenForWritingAsync(CancellationToken cancel) => OpenAsync(cancel);

    /// <inheritdoc cref="IStoreFormatMarker.SupportsFormat4"/>
    public abstract bool SupportsFormat4 { get; }

    /// <summary>Creates or upgrades the tables. Several nodes may do so at the same time.</summary>
    public abstract Task InitializeAsync(DbTransaction transaction, CancellationToken cancel);

    /// <inheritdoc cref="Dcron.Actors.History.IExecutionStore.ContinueMigrationAsync"/>
    public virtual Task<DateTimeOffset?> ContinueMigrationAsync(FormatGate formats, CancellationToken cancel) =>
        Task.FromResult<DateTimeOffset?>(null);

    /// <summary>Lets the database keep the plan of a frequent command, if that is possible.</summary>
    public virtual Task PrepareAsync(DbCommand command, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>The rows must be sorted by key and have no duplicate keys.</summary>
    public abstract Task UpsertAsync(
        DbTransaction transaction,
        IReadOnlyList<AttemptRow> attempts,
        CancellationToken cancel
    );

    /// <summary>The rows must be sorted by key and have no duplicate keys.</summary>
    public abstract Task UpsertAsync(DbTransaction transaction, IReadOnlyList<SkipRow> skips, CancellationToken cancel);

    /// <inheritdoc cref="Dcron.Actors.History.IExecutionStore.LowSpaceWarning"/>
    public string LowSpaceWarning { get; protected set; } = "";

    /// <summary>Only needed for an embedded database, which has no server to manage its disk space.</summary>
    public virtual Task ManageDiskSpaceAsync(CancellationToken cancel) => Task.CompletedTask;

    public abstract ValueTask DisposeAsync();

    /// <summary>Describes a database error with its location and remedy. Null for other exceptions.</summary>
    protected abstract string? DescribeDatabaseError(Exception fault);

    /// <summary>Whether the database is healthy but rejected a value.</summary>
    protected abstract bool IsRejectedValue(Exception fault);

    /// <exception cref="StoreUnavailableException">The write failed, and nothing was changed.</exception>
    public virtual Task<T> WriteAsync<T>(Func<DbTransaction, Task<T>> write, CancellationToken cancel) =>
        TranslateErrorsAsync(async () =>
        {
            await using var connection = await OpenForWritingAsync(cancel);
            await using var transaction = await connection.BeginTransactionAsync(cancel);
            var result = await write(transaction);
            await transaction.CommitAsync(cancel);
            return result;
        });

    /// <summary>A transaction that runs the same statements for many jobs.</summary>
    /// <exception cref="StoreUnavailableException">The write failed, and nothing was changed.</exception>
    public Task<T> WriteWithReusedCommandsAsync<T>(Func<ReusedCommands, Task<T>> write, CancellationToken cancel) =>
        WriteAsync(
            async transaction =>
            {
                using var commands = new ReusedCommands(this, transaction);
                return await write(commands);
            },
            cancel
        );

    /// <exception cref="RecordRefusedException">The database rejected one of the rows. Nothing was changed.</exception>
    /// <exception cref="StoreUnavailableException">The write failed, and nothing was changed.</exception>
    public async Task WriteRowsAsync(Func<DbTransaction, Task<bool>> write, CancellationToken cancel)
    {
        try
        {
            await WriteAsync(write, cancel);
        }
        catch (StoreUnavailableException e) when (e.InnerException is { } fault && IsRejectedValue(fault))
        {
            throw new RecordRefusedException(e.Message, fault);
        }
    }

    /// <exception cref="StoreUnavailableException">The database did not answer.</exception>
    public Task<T> ReadAsync<T>(Func<DbConnection, Task<T>> read, CancellationToken cancel) =>
        TranslateErrorsAsync(async () =>
        {
            await using var connection = await OpenAsync(cancel);
            return await read(connection);
        });

    /// <exception cref="StoreUnavailableException">The database did not answer.</exception>
    public Task<List<T>> QueryAsync<T>(
        string sql,
        Func<DbDataReader, T> read,
        CancellationToken cancel,
        params (string Name, object Value)[] parameters
    ) =>
        TranslateErrorsAsync(async () =>
        {
            await using var connection = await OpenAsync(cancel);
            await using var command = connection.BuildCommand(sql, parameters);
            return await command.ReadRowsAsync(read, cancel);
        });

    /// <summary>Streams rows to a callback, for results that are too large for memory.</summary>
    /// <exception cref="StoreUnavailableException">The database did not answer.</exception>
    public Task ScanAsync(
        string sql,
        Action<DbDataReader> read,
        CancellationToken cancel,
        params (string Name, object Value)[] parameters
    ) =>
        TranslateErrorsAsync(async () =>
        {
            await using var connection = await OpenAsync(cancel);
            await using var command = connection.BuildCommand(sql, parameters);

            // Use a dedicated thread: SQLite always blocks, and the actors that start jobs share the thread pool.
            return await Task.Factory.StartNew(
                () => Scan(command, read, cancel),
                cancel,
                TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
                TaskScheduler.Default
            );
        });

    private static bool Scan(DbCommand command, Action<DbDataReader> read, CancellationToken cancel)
    {
        using var reader = command.ExecuteReader();
        while (reader.Read())
        {
            cancel.ThrowIfCancellationRequested();
            read(reader);
        }

        return true;
    }

    protected async Task<T> TranslateErrorsAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception fault) when (DescribeDatabaseError(fault) is { } explained)
        {
            throw new StoreUnavailableException(explained, fault);
        }
    }
}

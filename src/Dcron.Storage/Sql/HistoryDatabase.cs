using System.Data.Common;
using Dcron.Actors.History;
using Dcron.Actors.Protocol;
using LinqToDB.Data;

namespace Dcron.Storage.Sql;

/// <summary>What differs between the databases that can hold the history: opening, bulk upserts, and what their errors mean.</summary>
internal abstract class HistoryDatabase : IAsyncDisposable
{
    /// <summary>All but <c>output</c> and the key: what an upsert replaces.</summary>
    private static readonly string[] Replaced =
    [
        "evidence", "trigger", "revision", "outcome", "exit_code", "reason", "started", "finished", "output_cut", "output", "planned", "request", "to_start",
        "cpu", "peak_memory",
    ];

    protected static readonly string AttemptColumns = "job, due, suffix, node, number, " + string.Join(", ", Replaced);

    protected static readonly string OnAttemptConflict =
        "ON CONFLICT (job, due, suffix, node, number) DO UPDATE SET " + string.Join(", ", Replaced.Select(c => $"{c} = excluded.{c}"))
        + " WHERE excluded.evidence >= dcron_attempts.evidence";

    protected const string SkipColumns = "job, through, after, suffix, reason, schedule, timezone, at";

    protected const string OnSkipConflict =
        "ON CONFLICT (job, through, after, suffix) DO UPDATE SET reason = excluded.reason, schedule = excluded.schedule, timezone = excluded.timezone, at = excluded.at";

    /// <summary>The database in words: <c>/var/lib/dcron/history.db</c>, <c>PostgreSQL at db:5432, database dcron</c>.</summary>
    public abstract string Where { get; }

    /// <summary>A text type that compares by code point, as <see cref="string.CompareOrdinal(string, string)"/> nearly does.</summary>
    public abstract string TextType { get; }

    /// <summary>A long output lies within its row, so that a column behind it is read only by way of it.</summary>
    public abstract bool ReadsThroughOutput { get; }

    /// <summary>A table whose column <c>value</c> has the texts of the JSON array in that parameter.</summary>
    public abstract string TextsOfJsonArray(string parameter);

    /// <summary>A statement that replaces the output of the attempts that meet a condition with <c>@output</c>, and counts the old output as cut.</summary>
    public abstract string ReplaceOutput(string condition);

    public abstract Task<DbConnection> OpenAsync(CancellationToken cancel);

    /// <summary>Two nodes that start at once upgrade the schema one after the other.</summary>
    public abstract Task LockSchemaAsync(DbTransaction transaction, CancellationToken cancel);

    /// <summary>In the order of the key, no key twice.</summary>
    public abstract Task UpsertAsync(DbTransaction transaction, IReadOnlyList<AttemptRow> attempts, CancellationToken cancel);

    /// <summary>In the order of the key, no key twice.</summary>
    public abstract Task UpsertAsync(DbTransaction transaction, IReadOnlyList<SkipRow> skips, CancellationToken cancel);

    /// <inheritdoc cref="Dcron.Actors.History.IExecutionStore.LowSpace"/>
    public string LowSpace { get; protected set; } = "";

    /// <summary>Looks after the disk space, where no server does.</summary>
    public virtual Task TidyAsync(CancellationToken cancel) => Task.CompletedTask;

    public abstract ValueTask DisposeAsync();

    /// <summary>What a fault means, where, and what to do; null: it is not the database's.</summary>
    protected abstract string? Explain(Exception fault);

    /// <summary>Whether it works, but does not take a value that it was given.</summary>
    protected abstract bool IsRefusal(Exception fault);

    protected abstract DataConnection Linq(DbConnection connection);

    /// <exception cref="StoreUnavailableException">Nothing was changed.</exception>
    public virtual Task<T> WriteAsync<T>(Func<DbTransaction, Task<T>> write, CancellationToken cancel) => ExplainedAsync(async () =>
    {
        await using var connection = await OpenAsync(cancel);
        await using var transaction = await connection.BeginTransactionAsync(cancel);
        var result = await write(transaction);
        await transaction.CommitAsync(cancel);
        return result;
    });

    /// <summary>A transaction that runs the same statements for many jobs.</summary>
    /// <exception cref="StoreUnavailableException">Nothing was changed.</exception>
    public Task<T> WriteManyAsync<T>(Func<ReusedCommands, Task<T>> write, CancellationToken cancel) => WriteAsync(async transaction =>
    {
        using var commands = new ReusedCommands(transaction);
        return await write(commands);
    }, cancel);

    /// <summary>Writes rows of the history.</summary>
    /// <exception cref="RecordRefusedException">The database works, but does not take one of them. Nothing was changed.</exception>
    /// <exception cref="StoreUnavailableException">Nothing was changed.</exception>
    public async Task WriteRowsAsync(Func<DbTransaction, Task<bool>> write, CancellationToken cancel)
    {
        try
        {
            await WriteAsync(write, cancel);
        }
        catch (StoreUnavailableException e) when (e.InnerException is { } fault && IsRefusal(fault))
        {
            throw new RecordRefusedException(e.Message, fault);
        }
    }

    /// <exception cref="StoreUnavailableException">The database did not answer.</exception>
    public Task<T> ReadAsync<T>(Func<DataConnection, Task<T>> read, CancellationToken cancel) => ExplainedAsync(async () =>
    {
        await using var connection = await OpenAsync(cancel);
        await using var linq = Linq(connection);
        return await read(linq);
    });

    /// <exception cref="StoreUnavailableException">The database did not answer.</exception>
    public Task<List<T>> QueryAsync<T>(string sql, Func<DbDataReader, T> read, CancellationToken cancel, params (string Name, object Value)[] parameters) =>
        ExplainedAsync(async () =>
        {
            await using var connection = await OpenAsync(cancel);
            await using var command = connection.Command(sql, parameters);
            return await command.RowsAsync(read, cancel);
        });

    /// <summary>Hands over each row as it arrives, for results that are too large to hold.</summary>
    /// <exception cref="StoreUnavailableException">The database did not answer.</exception>
    public Task ScanAsync(string sql, Action<DbDataReader> read, CancellationToken cancel, params (string Name, object Value)[] parameters) =>
        ExplainedAsync(async () =>
        {
            await using var connection = await OpenAsync(cancel);
            await using var command = connection.Command(sql, parameters);

            // On a thread of its own: SQLite never waits asynchronously, and the actors that start jobs share the thread pool.
            return await Task.Factory.StartNew(
                () => Scan(command, read, cancel), cancel, TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
                TaskScheduler.Default);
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

    protected async Task<T> ExplainedAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (Exception fault) when (Explain(fault) is { } explained)
        {
            throw new StoreUnavailableException(explained, fault);
        }
    }
}

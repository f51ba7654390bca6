namespace Dcron.Storage.Sql;

/// <summary>Caches commands that a transaction repeats for many jobs. SQLite takes longer to compile such a statement
/// than to run it.</summary>
internal sealed class ReusedCommands(DbTransaction transaction) : IDisposable
{
    private readonly Dictionary<string, DbCommand> commands = [];

    public Task<List<T>> QueryAsync<T>(
        string sql,
        Func<DbDataReader, T> read,
        CancellationToken cancel,
        params (string Name, object Value)[] parameters
    ) => GetOrCreateCommand(sql, parameters).ReadRowsAsync(read, cancel);

    /// <summary>Returns the number of rows that the statement changed.</summary>
    public Task<int> ExecuteAsync(
        string sql,
        CancellationToken cancel,
        params (string Name, object Value)[] parameters
    ) => GetOrCreateCommand(sql, parameters).ExecuteNonQueryAsync(cancel);

    public void Dispose()
    {
        foreach (var command in commands.Values)
            command.Dispose();
    }

    // Does not call Prepare: prepared statements belong to a PostgreSQL session, which PgBouncer swaps between
    // transactions.
    private DbCommand GetOrCreateCommand(string sql, (string Name, object Value)[] parameters)
    {
        if (!commands.TryGetValue(sql, out var command))
            return commands[sql] = transaction.BuildCommand(sql, parameters);
        foreach (var (name, value) in parameters)
            command.Parameters[name].Value = value;
        return command;
    }
}

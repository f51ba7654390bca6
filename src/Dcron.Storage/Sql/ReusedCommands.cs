namespace Dcron.Storage.Sql;

/// <summary>Caches commands that a transaction repeats for many jobs. Both databases take longer to compile such a
/// statement than to run it.</summary>
internal sealed class ReusedCommands(HistoryDatabase database, DbTransaction transaction) : IDisposable
{
    private readonly Dictionary<string, DbCommand> commands = [];

    public HistoryDatabase Database => database;

    public async Task<List<T>> QueryAsync<T>(
        string sql,
        Func<DbDataReader, T> read,
        CancellationToken cancel,
        params (string Name, object Value)[] parameters
    ) => await (await GetOrCreateCommandAsync(sql, parameters, cancel)).ReadRowsAsync(read, cancel);

    /// <summary>Returns the number of rows that the statement changed.</summary>
    public async Task<int> ExecuteAsync(
        string sql,
        CancellationToken cancel,
        params (string Name, object Value)[] parameters
    ) => await (await GetOrCreateCommandAsync(sql, parameters, cancel)).ExecuteNonQueryAsync(cancel);

    public void Dispose()
    {
        foreach (var command in commands.Values)
            command.Dispose();
    }

    private async ValueTask<DbCommand> GetOrCreateCommandAsync(
        string sql,
        (string Name, object Value)[] parameters,
        CancellationToken cancel
    )
    {
        if (!commands.TryGetValue(sql, out var command))
            await database.PrepareAsync(commands[sql] = command = transaction.BuildCommand(sql, parameters), cancel);
        foreach (var (name, value) in parameters)
            command.Parameters[name].Value = value;
        return command;
    }
}

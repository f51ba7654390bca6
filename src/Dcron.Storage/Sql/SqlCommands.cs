namespace Dcron.Storage.Sql;

/// <summary>Helpers that run parameterized SQL on both SQLite and PostgreSQL.</summary>
internal static class SqlCommands
{
    /// <summary>The parameter <c>@jobs</c>, for <see cref="HistoryDatabase.JsonArrayTableSql"/>.</summary>
    public static (string Name, object Value) JobsParameter(IEnumerable<JobId> jobs) =>
        ("jobs", JsonSerializer.Serialize(jobs.Select(job => job.Value)));

    public static async Task ExecuteAsync(
        this DbTransaction transaction,
        string sql,
        CancellationToken cancel,
        params (string Name, object Value)[] parameters
    )
    {
        await using var command = transaction.BuildCommand(sql, parameters);
        await command.ExecuteNonQueryAsync(cancel);
    }

    /// <summary>Runs without a timeout, for statements such as indexing a large history.</summary>
    public static async Task ExecuteWithoutTimeoutAsync(
        this DbTransaction transaction,
        string sql,
        CancellationToken cancel
    )
    {
        await using var command = transaction.BuildCommand(sql, []);
        command.CommandTimeout = 0;
        await command.ExecuteNonQueryAsync(cancel);
    }

    public static async Task<object?> ScalarAsync(
        this DbTransaction transaction,
        string sql,
        CancellationToken cancel,
        params (string Name, object Value)[] parameters
    )
    {
        await using var command = transaction.BuildCommand(sql, parameters);
        return await command.ExecuteScalarAsync(cancel);
    }

    public static async Task<List<T>> QueryAsync<T>(
        this DbTransaction transaction,
        string sql,
        Func<DbDataReader, T> read,
        CancellationToken cancel,
        params (string Name, object Value)[] parameters
    )
    {
        await using var command = transaction.BuildCommand(sql, parameters);
        return await command.ReadRowsAsync(read, cancel);
    }

    public static async Task<List<T>> ReadRowsAsync<T>(
        this DbCommand command,
        Func<DbDataReader, T> read,
        CancellationToken cancel
    )
    {
        await using var reader = await command.ExecuteReaderAsync(cancel);
        var rows = new List<T>();
        while (await reader.ReadAsync(cancel))
            rows.Add(read(reader));
        return rows;
    }

    public static DbCommand BuildCommand(
        this DbTransaction transaction,
        string sql,
        (string Name, object Value)[] parameters
    )
    {
        var command = transaction.Connection!.BuildCommand(sql, parameters);
        command.Transaction = transaction;
        return command;
    }

    public static DbCommand BuildCommand(
        this DbConnection connection,
        string sql,
        (string Name, object Value)[] parameters
    )
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        foreach (var (name, value) in parameters)
        {
            var parameter = command.CreateParameter();
            parameter.ParameterName = name;
            parameter.Value = value;
            command.Parameters.Add(parameter);
        }

        return command;
    }
}

using SQLitePCL;

namespace Dcron.Storage.Sql;

/// <summary>A statement that is prepared once and run for many rows. <see cref="SqliteCommand"/> looks up every
/// parameter by name for every row, which costs as much as the insert.</summary>
internal sealed class SqliteStatement : IDisposable
{
    private readonly sqlite3 database;
    private readonly sqlite3_stmt statement;
    private int boundParameterCount;

    public SqliteStatement(SqliteConnection connection, string sql)
    {
        database = connection.Handle!;
        ThrowIfError(raw.sqlite3_prepare_v2(database, sql, out statement));
    }

    /// <summary>Binds the next parameter.</summary>
    public SqliteStatement Bind(string? text) =>
        text is null ? BindNull() : ThrowIfError(raw.sqlite3_bind_text(statement, ++boundParameterCount, text));

    /// <inheritdoc cref="Bind(string)"/>
    public SqliteStatement Bind(long? number) =>
        number is { } value
            ? ThrowIfError(raw.sqlite3_bind_int64(statement, ++boundParameterCount, value))
            : BindNull();

    public void ExecuteAndReset()
    {
        ThrowIfError(raw.sqlite3_step(statement));
        ThrowIfError(raw.sqlite3_reset(statement));
        boundParameterCount = 0;
    }

    public void Dispose() => statement.Dispose();

    private SqliteStatement BindNull() => ThrowIfError(raw.sqlite3_bind_null(statement, ++boundParameterCount));

    private SqliteStatement ThrowIfError(int code)
    {
        SqliteException.ThrowExceptionForRC(code, database);
        return this;
    }
}

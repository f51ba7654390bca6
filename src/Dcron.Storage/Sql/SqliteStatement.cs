using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Dcron.Storage.Sql;

/// <summary>
/// A statement that is prepared once and run for many rows. <see cref="SqliteCommand"/> looks up every parameter by
/// name for every row, which costs as much as the insert.
/// </summary>
internal sealed class SqliteStatement : IDisposable
{
    private readonly sqlite3 database;
    private readonly sqlite3_stmt statement;
    private int bound;

    public SqliteStatement(SqliteConnection connection, string sql)
    {
        database = connection.Handle!;
        Check(raw.sqlite3_prepare_v2(database, sql, out statement));
    }

    /// <summary>Binds the next parameter.</summary>
    public SqliteStatement Bind(string? text) =>
        Check(
            text is null ? raw.sqlite3_bind_null(statement, ++bound) : raw.sqlite3_bind_text(statement, ++bound, text)
        );

    /// <inheritdoc cref="Bind(string)"/>
    public SqliteStatement Bind(long? number) =>
        Check(
            number is { } value
                ? raw.sqlite3_bind_int64(statement, ++bound, value)
                : raw.sqlite3_bind_null(statement, ++bound)
        );

    public void Run()
    {
        Check(raw.sqlite3_step(statement));
        Check(raw.sqlite3_reset(statement));
        bound = 0;
    }

    public void Dispose() => statement.Dispose();

    private SqliteStatement Check(int code)
    {
        SqliteException.ThrowExceptionForRC(code, database);
        return this;
    }
}

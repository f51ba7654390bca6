namespace Dcron.Storage.Options;

/// <summary>The connection settings of a SQL database.</summary>
/// <param name="Provider">The versioned linq2db provider name, such as <c>SQLite.MS</c> or
/// <c>PostgreSQL.13</c>.</param>
/// <param name="ConnectionString">May hold a password: never log it.</param>
public sealed record SqlStoreOptions(string Provider, string ConnectionString)
{
    public const string SqliteProviderPrefix = "SQLite";
    public const string PostgreSqlProviderPrefix = "PostgreSQL";

    /// <summary>The history's size limit, or 0 for no limit.</summary>
    public long HistoryMaxBytes { get; init; }

    /// <summary>Why the configured connection string is invalid. <see cref="ConnectionString"/> is then
    /// empty.</summary>
    public string? ConnectionStringProblem { get; init; }

    public bool IsSqlite => Provider.StartsWith(SqliteProviderPrefix, StringComparison.Ordinal);

    public bool IsPostgreSql => Provider.StartsWith(PostgreSqlProviderPrefix, StringComparison.Ordinal);
}

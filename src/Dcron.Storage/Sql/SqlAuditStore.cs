using System.Net.Sockets;
using Dcron.Actors.Audit;
using Dcron.Core.Audit;
using Npgsql;

namespace Dcron.Storage.Sql;

/// <summary>The audit log as one table, in PostgreSQL or in a separate SQLite file.</summary>
internal sealed class SqlAuditStore : IAuditStore
{
    // An arbitrary advisory lock key, which must be unique within the database.
    private const long TableAdvisoryLockKey = 0x6463726f61;

    private const string InsertSqlPrefix =
        "INSERT INTO dcron_audit (id, thing, entry) VALUES (@id, @thing, @entry) ON CONFLICT (id) DO ";

    private readonly DbDataSource dataSource;
    private readonly string location;
    private readonly string createTableSql;
    private volatile bool isTableCreated;

    private SqlAuditStore(DbDataSource source, string where, string setupSql, string textType)
    {
        dataSource = source;
        location = where;
        createTableSql = $"""
            {setupSql};
            CREATE TABLE IF NOT EXISTS dcron_audit (id {textType} NOT NULL PRIMARY KEY, thing {textType} NOT NULL, entry text NOT NULL);
            CREATE INDEX IF NOT EXISTS dcron_audit_thing ON dcron_audit (thing, id)
            """;
    }

    public static SqlAuditStore CreateForSqlite(string dataDir)
    {
        var file = Path.Combine(dataDir, "audit.db");
        SqliteFiles.PrepareDatabaseFile(file);
        var settings = new SqliteConnectionStringBuilder { DataSource = file };
        var source = SqliteFactory.Instance.CreateDataSource(settings.ToString());
        return new(source, file, "PRAGMA journal_mode = WAL", "text");
    }

    public static SqlAuditStore CreateForPostgreSql(string connectionString)
    {
        var settings = new NpgsqlConnectionStringBuilder(connectionString) { MinPoolSize = 0, MaxPoolSize = 4 };
        var where = PostgreSqlAddress.Describe(settings);
        var lockSql = $"SELECT pg_advisory_xact_lock({TableAdvisoryLockKey})";
        return new(new PostgreSqlPool(settings), where, lockSql, "text COLLATE \"C\"");
    }

    public Task WriteAsync(IReadOnlyList<AuditEntry> entries, CancellationToken cancel) =>
        InTransactionAsync(transaction => WriteAsync(transaction, entries, cancel), cancel);

    public async Task<IReadOnlyList<AuditEntry>> ReadAsync(
        string? thing,
        string? before,
        int limit,
        CancellationToken cancel
    )
    {
        var sql =
            $"SELECT entry FROM dcron_audit WHERE id < @before {(thing is null ? "" : "AND thing = @thing")} ORDER BY id DESC LIMIT @limit";
        var resource = StoredText.Sanitize(thing ?? "");
        (string, object)[] values = [("before", before ?? "~"), ("thing", resource), ("limit", limit)];
        List<string> found = [];
        await InTransactionAsync(
            async transaction => found = await transaction.QueryAsync(sql, row => row.GetString(0), cancel, values),
            cancel
        );
        return found.ConvertAll(AuditJson.Read);
    }

    // Deletes in batches, because a SQLite delete blocks audited changes.
    public async Task DeleteOlderThanAsync(DateTimeOffset before, CancellationToken cancel)
    {
        const string some =
            "DELETE FROM dcron_audit WHERE id IN (SELECT id FROM dcron_audit WHERE id < @id ORDER BY id LIMIT 2000) RETURNING 1";
        var id = AuditEntry.GetIdPrefix(before);
        for (var more = true; more; )
            await InTransactionAsync(
                async transaction => more = (await transaction.QueryAsync(some, _ => 1, cancel, ("id", id))).Count > 0,
                cancel
            );
    }

    public async ValueTask DisposeAsync()
    {
        await using (var connection = dataSource.CreateConnection())
        {
            if (connection is SqliteConnection sqlite)
                SqliteConnection.ClearPool(sqlite);
        }

        await dataSource.DisposeAsync();
    }

    private static async Task WriteAsync(
        DbTransaction transaction,
        IEnumerable<AuditEntry> entries,
        CancellationToken cancel
    )
    {
        // Write in ID order, so that a write and its retry through another node cannot deadlock.
        foreach (var entry in entries.OrderBy(entry => entry.Id, StringComparer.Ordinal))
        {
            var onConflict = entry.ReplacesStoredEntry ? "UPDATE SET entry = excluded.entry" : "NOTHING";
            var sql = entry.IsVoid ? "DELETE FROM dcron_audit WHERE id = @id" : InsertSqlPrefix + onConflict;
            var json = AuditJson.Serialize(entry);
            await transaction.ExecuteAsync(sql, cancel, ("id", entry.Id), ("thing", entry.Thing), ("entry", json));
        }
    }

    private async Task InTransactionAsync(Func<DbTransaction, Task> work, CancellationToken cancel)
    {
        try
        {
            await using var connection = await dataSource.OpenConnectionAsync(cancel);
            if (connection is SqliteConnection)
                await ExecuteSqlAsync(connection, "PRAGMA synchronous = FULL", cancel);
            if (!isTableCreated)
                await ExecuteSqlAsync(connection, createTableSql, cancel);
            isTableCreated = true;
            await using var transaction = await connection.BeginTransactionAsync(cancel);
            await work(transaction);
            await transaction.CommitAsync(cancel);
        }
        catch (Exception fault) when (fault is DbException or SocketException or TimeoutException)
        {
            isTableCreated = false;
            (dataSource as PostgreSqlPool)?.ReportFailure(fault);
            throw new StoreUnavailableException($"The audit log in {location} failed: {fault.Message}", fault);
        }
    }

    private static async Task ExecuteSqlAsync(DbConnection connection, string sql, CancellationToken cancel)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await command.ExecuteNonQueryAsync(cancel);
    }
}

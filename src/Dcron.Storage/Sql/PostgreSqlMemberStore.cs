using Dcron.Storage.Formats;
using Npgsql;

namespace Dcron.Storage.Sql;

/// <summary>The membership table in PostgreSQL: one row for the member list, and one per node for its
/// heartbeat.</summary>
internal sealed class PostgreSqlMemberStore : IMemberStore
{
    // An arbitrary advisory lock key, which must be unique within the database.
    private const long TablesAdvisoryLockKey = 0x6463726f6f;

    private const string CreateTablesSql = """
        CREATE TABLE IF NOT EXISTS dcron_cluster (id integer PRIMARY KEY CHECK (id = 1), cluster text NOT NULL, number bigint NOT NULL, list text NOT NULL);
        CREATE TABLE IF NOT EXISTS dcron_beats (node text PRIMARY KEY, beat text NOT NULL);
        ALTER TABLE dcron_beats ADD COLUMN IF NOT EXISTS taken bigint NOT NULL DEFAULT 1;
        """;

    // Only releases before 0.5.0 read the count.
    private const string UpsertHeartbeatSql = """
        INSERT INTO dcron_beats (node, beat) VALUES ($1, $2)
        ON CONFLICT (node) DO UPDATE SET beat = excluded.beat, taken = dcron_beats.taken + 1
        """;

    // Heartbeats need not be durable, because the next one follows in a second.
    private const string DisableSynchronousCommitSql = "SELECT set_config('synchronous_commit', 'off', true)";

    private const string HasOnlyDcronTablesSql =
        @"SELECT NOT EXISTS (SELECT FROM pg_tables WHERE schemaname = ANY (current_schemas(false)) AND tablename NOT LIKE 'dcron\_%')";

    private readonly PostgreSqlPool dataSource;

    public PostgreSqlMemberStore(string connectionString)
    {
        var settings = new NpgsqlConnectionStringBuilder(connectionString)
        {
            MinPoolSize = 0,
            MaxPoolSize = 3,
            Timeout = 2,
            CommandTimeout = 2,
        };
        dataSource = new PostgreSqlPool(settings);
        Description = PostgreSqlAddress.Describe(settings);
    }

    public string Description { get; }

    public async Task<StoredMembers> HeartbeatAndReadAsync(StoreHeartbeat? own, CancellationToken cancel)
    {
        try
        {
            return await WriteHeartbeatAndReadMembersAsync(own, cancel);
        }
        catch (PostgresException e)
            when (e.SqlState is PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.UndefinedColumn)
        {
            await CreateTablesAsync(cancel);
            return await WriteHeartbeatAndReadMembersAsync(own, cancel);
        }
        catch (PostgresException e)
        {
            dataSource.ReportFailure(e);
            throw;
        }
    }

    public async Task<bool> TryReplaceAsync(MemberList next, ImmutableArray<string> forgotten, CancellationToken cancel)
    {
        const string first =
            "INSERT INTO dcron_cluster (id, cluster, number, list) VALUES (1, $1, $2, $3) ON CONFLICT DO NOTHING";
        const string further = "UPDATE dcron_cluster SET number = $2, list = $3 WHERE cluster = $1 AND number = $2 - 1";
        var sql = next.Number == 1 ? first : further;
        if (await ExecuteSqlAsync(sql, cancel, next.Cluster, next.Number, StoredMemberList.Serialize(next)) != 1)
            return false;
        if (!forgotten.IsEmpty)
            await ExecuteSqlAsync("DELETE FROM dcron_beats WHERE node = ANY ($1)", cancel, (object)forgotten.ToArray());
        return true;
    }

    public ValueTask DisposeAsync() => dataSource.DisposeAsync();

    private async Task<StoredMembers> WriteHeartbeatAndReadMembersAsync(StoreHeartbeat? own, CancellationToken cancel)
    {
        await using var connection = (NpgsqlConnection)await dataSource.OpenConnectionAsync(cancel);
        // The heartbeat has its own transaction, so that other nodes can see it before this node reads the table.
        if (own is not null)
            await WriteHeartbeatAsync(connection, own, cancel);
        await using var batch = new NpgsqlBatch(connection);
        batch.BatchCommands.Add(CreateBatchCommand("SELECT list FROM dcron_cluster"));
        batch.BatchCommands.Add(CreateBatchCommand("SELECT beat FROM dcron_beats"));
        batch.BatchCommands.Add(CreateBatchCommand(HasOnlyDcronTablesSql));
        await using var rows = await batch.ExecuteReaderAsync(cancel);
        var lists = await ReadStringsAsync(rows, cancel);
        var beats = await ReadStringsAsync(rows, cancel);
        await rows.ReadAsync(cancel);
        var isNew = lists.Count == 0 && rows.GetBoolean(0);
        var table = lists is [var list] ? StoredMemberList.Deserialize(list) : null;
        return new StoredMembers(table, [.. beats.Select(StoredMemberList.DeserializeHeartbeat)], isNew);
    }

    private static async Task WriteHeartbeatAsync(
        NpgsqlConnection connection,
        StoreHeartbeat own,
        CancellationToken cancel
    )
    {
        var heartbeat = StoredMemberList.SerializeHeartbeat(own);
        await using var batch = new NpgsqlBatch(connection);
        batch.BatchCommands.Add(CreateBatchCommand(DisableSynchronousCommitSql));
        batch.BatchCommands.Add(CreateBatchCommand(UpsertHeartbeatSql, own.Node.Name, heartbeat));
        await batch.ExecuteNonQueryAsync(cancel);
    }

    private static async Task<List<string>> ReadStringsAsync(NpgsqlDataReader rows, CancellationToken cancel)
    {
        var texts = new List<string>();
        while (await rows.ReadAsync(cancel))
            texts.Add(rows.GetString(0));
        await rows.NextResultAsync(cancel);
        return texts;
    }

    // Takes a lock, because one of two nodes that create the tables concurrently would fail.
    private Task CreateTablesAsync(CancellationToken cancel) =>
        ExecuteSqlAsync($"SELECT pg_advisory_xact_lock({TablesAdvisoryLockKey}); {CreateTablesSql}", cancel);

    private async Task<int> ExecuteSqlAsync(string sql, CancellationToken cancel, params object[] values)
    {
        await using var command = dataSource.CreateCommand(sql);
        foreach (var value in values)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        return await command.ExecuteNonQueryAsync(cancel);
    }

    private static NpgsqlBatchCommand CreateBatchCommand(string sql, params object[] values)
    {
        var command = new NpgsqlBatchCommand(sql);
        foreach (var value in values)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        return command;
    }
}

using System.Data.Common;
using System.Text.Json;
using Dcron.Storage.Sql;
using Dcron.SystemTests.EndToEnd;
using LinqToDB.Data;
using Npgsql;

namespace Dcron.SystemTests.Storage;

public sealed class PostgreSqlFailoverSpec(SharedPostgres postgres) : IAsyncLifetime
{
    private const string CreateTable = "CREATE TABLE entries (number int)";
    private const string Insert = "INSERT INTO entries VALUES (1)";
    private const string Sessions = "pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()";

    private NpgsqlConnectionStringBuilder settings = [];
    private NpgsqlConnection admin = null!;
    private SilenceableProxy proxy = null!;

    public async ValueTask InitializeAsync()
    {
        settings = new NpgsqlConnectionStringBuilder(await postgres.CreateDatabaseAsync());
        proxy = new SilenceableProxy(settings.Port);
        admin = new NpgsqlConnection($"{settings};Pooling=false");
        await admin.OpenAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await admin.DisposeAsync();
        await proxy.DisposeAsync();
    }

    [Fact]
    public async Task A_node_resumes_after_a_read_only_period_and_with_a_silent_first_host()
    {
        ListProxyFirst();
        await using var node = new OneNode(
            $"dcron.postgresql.connection-string={JsonSerializer.Serialize(settings.ConnectionString)}"
        )
        {
            IsInProcess = true,
            ConfigFile = "postgresql.conf",
        };
        await node.InitializeAsync();
        await node.DcronAsync("job", "create", "tick", "--schedule", "@every 1s", "--", "true");

        await SetReadOnlyAsync(true);
        await QueryAsync($"SELECT count(pg_terminate_backend(pid)) FROM {Sessions}");
        await node.UntilAsync("a write is refused", () => node.Process.Log.Contains("25006", StringComparison.Ordinal));
        await SetReadOnlyAsync(false);
        await UntilAllTablesAdvanceAsync(node);

        proxy.SilenceAll();
        await UntilAllTablesAdvanceAsync(node);
    }

    [Theory]
    [InlineData("plugin")]
    [InlineData("history")]
    [InlineData("audit")]
    public async Task The_first_write_after_a_read_only_period_succeeds(string writer)
    {
        using var plugin = CreatePlugin();
        await using var history = new PostgreSqlHistory(settings.ConnectionString);
        await using var audit = SqlAuditStore.CreateForPostgreSql(settings.ConnectionString);
        Func<Task> write = writer switch
        {
            "plugin" => () => WriteAsync(plugin, CreateTable),
            "history" => () =>
                history.WriteAsync(transaction => transaction.ScalarAsync(CreateTable, default), default),
            _ => () => audit.WriteAsync([], default),
        };
        await SetReadOnlyAsync(true);
        Assert.Contains("25006", (await Assert.ThrowsAnyAsync<Exception>(write)).Message, StringComparison.Ordinal);

        await SetReadOnlyAsync(false);

        await write();
    }

    [Fact]
    public async Task No_pool_returns_to_a_silent_host_once_one_has_found_the_primary()
    {
        ListProxyFirst();
        await using PostgreSqlPool first = new(settings),
            second = new(settings);
        proxy.SilenceAll();
        await PingAsync(first);
        proxy.SilenceExisting();

        await using var connection = (NpgsqlConnection)await second.OpenConnectionAsync();

        Assert.Equal(settings.Port, connection.Port);
    }

    [Fact]
    public async Task A_broken_connection_discards_the_idle_sessions_of_other_pools()
    {
        settings.Host = proxy.Address;
        using var plugin = CreatePlugin();
        await using var idle = new PostgreSqlPool(settings);
        await WriteAsync(plugin, CreateTable);
        await PingAsync(idle);

        proxy.SilenceExisting();
        await Assert.ThrowsAsync<NpgsqlException>(() => WriteAsync(plugin, Insert));

        await PingAsync(idle);
        await WriteAsync(plugin, Insert);
    }

    [Fact]
    public async Task A_timed_out_write_leaves_no_session_waiting_for_a_lock()
    {
        settings.CommandTimeout = 1;
        using var plugin = CreatePlugin();
        await QueryAsync(CreateTable);
        await QueryAsync("BEGIN; LOCK entries");

        await Assert.ThrowsAnyAsync<NpgsqlException>(() => WriteAsync(plugin, Insert));

        const string waiting = "SELECT count(*) FROM pg_locks WHERE pg_backend_pid() = ANY (pg_blocking_pids(pid))";
        await Until.TrueAsync("no session waits", async () => await QueryAsync(waiting) is 0L);
    }

    [Fact]
    public async Task A_commit_without_its_synchronous_replica_is_not_acknowledged()
    {
        await using var server = await PostgresServer.StartAsync();
        settings = new NpgsqlConnectionStringBuilder(server.ConnectionString());
        await using var pool = new PostgreSqlPool(settings);
        await ExecuteAsync(pool, "ALTER SYSTEM SET synchronous_standby_names = 'absent'");
        await ExecuteAsync(pool, "SELECT pg_reload_conf()");
        await Until.TrueAsync("the setting applies", async () =>
            await ExecuteAsync(pool, "SHOW synchronous_standby_names") is "absent"
        );
        // The checkpointer publishes the setting to the other processes.
        await ExecuteAsync(pool, "CHECKPOINT");
        using var plugin = CreatePlugin();

        await Assert.ThrowsAsync<NpgsqlException>(() => WriteAsync(plugin, CreateTable));
    }

    [Theory]
    [InlineData("", 2, 5, 3)]
    [InlineData("Timeout=15;CommandTimeout=30;Host Recheck Seconds=10", 15, 30, 10)]
    public void Explicit_settings_override_the_defaults(string given, int connect, int command, int recheck)
    {
        settings = new NpgsqlConnectionStringBuilder($"Host=db1,db2;{given}");
        using var plugin = CreatePlugin();
        using var unopened = plugin.Options.ConnectionOptions.ConnectionFactory!(plugin.Options);

        var used = new NpgsqlConnectionStringBuilder(unopened.ConnectionString);

        Assert.Equal((connect, command, recheck), (used.Timeout, used.CommandTimeout, used.HostRecheckSeconds));
    }

    private void ListProxyFirst()
    {
        settings.Host = $"{proxy.Address},{settings.Host}";
        settings.TargetSessionAttributes = "primary";
        settings.SslMode = SslMode.Disable;
        settings.Remove("Timeout");
    }

    private async Task UntilAllTablesAdvanceAsync(OneNode node)
    {
        string[] positions =
        [
            "max(ordering) FROM journal",
            "max(taken) FROM dcron_beats",
            "count(*) FROM dcron_attempts",
        ];
        foreach (var sql in positions.Select(position => $"SELECT {position}"))
        {
            var before = await QueryAsync(sql);
            await node.UntilAsync($"{sql} advances", async () => !Equals(before, await QueryAsync(sql)));
        }
    }

    private PostgreSqlPluginConnections CreatePlugin() => new("PostgreSQL.13", settings.ConnectionString);

    // A session keeps the value that it started with.
    private Task SetReadOnlyAsync(bool isReadOnly) =>
        QueryAsync($"ALTER DATABASE {settings.Database} SET default_transaction_read_only = {isReadOnly}");

    private async Task<object?> QueryAsync(string sql)
    {
        await using var command = new NpgsqlCommand(sql, admin);
        return await command.ExecuteScalarAsync();
    }

    private static Task PingAsync(DbDataSource pool) => ExecuteAsync(pool, "SELECT 1");

    private static async Task<object?> ExecuteAsync(DbDataSource pool, string sql)
    {
        await using var command = pool.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }

    private static async Task WriteAsync(PostgreSqlPluginConnections plugin, string sql)
    {
        await using var connection = new DataConnection(plugin.Options);
        await connection.BeginTransactionAsync();
        await connection.ExecuteAsync(sql);
        await connection.CommitTransactionAsync();
    }
}

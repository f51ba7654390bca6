using System.Net;
using System.Net.Sockets;
using Dcron.Core.Primitives;
using Dcron.Node.Configuration;
using Dcron.Storage;
using Dcron.SystemTests.EndToEnd;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Dcron.SystemTests.Configuration;

public sealed class StartChecksSpec(SharedPostgres postgres) : IDisposable
{
    private readonly TestConfigLoader loading = new();

    public void Dispose()
    {
        // A pooled connection keeps its database file open.
        SqliteConnection.ClearAllPools();
        loading.Dispose();
    }

    [Theory]
    [InlineData("dcron.http.port", "HTTP")]
    [InlineData("akka.remote.dot-netty.tcp.port", "remoting")]
    public void Reports_a_port_in_use_and_the_setting_to_change(string key, string what)
    {
        using var holder = new TcpListener(IPAddress.Loopback, 0);
        holder.Start();
        var port = ((IPEndPoint)holder.LocalEndpoint).Port;
        var config = loading.Set("dcron.http.port=0", "akka.remote.dot-netty.tcp.port=0", $"{key}={port}").Load();

        var refusal = Assert.Throws<StartException>(() => NodePorts.EnsureBindable(config));

        Assert.Equal(NodeExitCode.PortUnavailable, refusal.ExitCode);
        Assert.StartsWith($"The {what} port 127.0.0.1:{port} is in use", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(key, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Creates_the_data_directory_and_enables_write_ahead_logging()
    {
        var config = loading.Set($"dcron.data-dir={loading.Folder}/new/data").Load();

        await StoreCheck.RunAsync(config.Storage, TestContext.Current.CancellationToken);

        Assert.True(File.Exists(Path.Combine(config.DataDir, "journal.db")));
        await using var connection = new SqliteConnection(config.JournalSqlStore!.ConnectionString);
        await connection.OpenAsync(TestContext.Current.CancellationToken);
        Assert.Equal("wal", QueryScalar(connection, "PRAGMA journal_mode"));
        Assert.Equal("1024", QueryScalar(connection, "PRAGMA page_size"));
        Assert.Equal("2", QueryScalar(connection, "SELECT count(*) FROM pragma_index_list('dcron_unused_indexes')"));
        Assert.Equal("2", QueryScalar(connection, "PRAGMA synchronous"));
    }

    [Fact]
    public async Task Reports_the_name_and_path_of_a_store_that_cannot_be_opened()
    {
        await File.WriteAllTextAsync(
            Path.Combine(loading.Folder, "journal.db"),
            string.Concat(Enumerable.Repeat("no database", 100)),
            TestContext.Current.CancellationToken
        );
        var config = loading.Set($"dcron.data-dir={loading.Folder}").Load();

        var refusal = await Assert.ThrowsAsync<StartException>(() =>
            StoreCheck.RunAsync(config.Storage, TestContext.Current.CancellationToken)
        );

        Assert.Equal(NodeExitCode.StoreUnavailable, refusal.ExitCode);
        Assert.Contains("The journal cannot be opened", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(loading.Folder, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rejects_a_new_database_whose_encoding_is_not_Unicode()
    {
        var server = await postgres.GetServerAsync();
        await using (var connection = new NpgsqlConnection(server.ConnectionString()))
        {
            await connection.OpenAsync(TestContext.Current.CancellationToken);
            await using var create = new NpgsqlCommand(
                "CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0",
                connection
            );
            await create.ExecuteNonQueryAsync(TestContext.Current.CancellationToken);
        }

        var config = loading
            .WithConfig("postgresql.conf")
            .Set("dcron.cluster.alone=on", $"dcron.postgresql.connection-string={server.ConnectionString("latin")}")
            .Load();
        var refusal = await Assert.ThrowsAsync<StartException>(() =>
            StoreCheck.RunAsync(config.Storage, TestContext.Current.CancellationToken)
        );

        Assert.Equal(NodeExitCode.StoreUnavailable, refusal.ExitCode);
        Assert.Contains("database latin uses the encoding LATIN1", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("createdb -E UTF8 -T template0 latin_utf8", refusal.Message, StringComparison.Ordinal);

        // If an earlier version has already created a store in this database, the encoding causes only a warning.
        await using (var connection = new NpgsqlConnection(server.ConnectionString("latin")))
        {
            await connection.OpenAsync(TestContext.Current.CancellationToken);
            await using var begin = new NpgsqlCommand("CREATE TABLE journal (ordering bigint)", connection);
            await begin.ExecuteNonQueryAsync(TestContext.Current.CancellationToken);
        }

        var warning = Assert.Single(await StoreCheck.RunAsync(config.Storage, TestContext.Current.CancellationToken));
        Assert.Contains("pg_dump latin | psql latin_utf8", warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Host=DOWN;Username=u;Password=hunter2", "Connection refused")]
    [InlineData("postgres://u:hunter2@UP/d?target_session_attrs=primary", "password authentication failed")]
    [InlineData(
        "postgres://u:hunter2@UP,DOWN/d",
        "UP: 28P01: password authentication failed.*; DOWN: Connection refused"
    )]
    [InlineData(
        "postgres://u:hunter2@UP/d?sslmode=on",
        "^dcron.postgresql.connection-string is not a valid.*'sslmode'"
    )]
    public async Task Says_why_a_database_is_unusable_and_hides_the_password(string text, string expected)
    {
        var (up, down) = ((await postgres.GetServerAsync()).Port, FreePorts.Next());
        var config = loading
            .WithConfig("postgresql.conf")
            .Set("dcron.cluster.alone=on", $"dcron.postgresql.connection-string={WithServers(text)}")
            .Load();

        var refusal = await Assert.ThrowsAsync<StartException>(() =>
            StoreCheck.RunAsync(config.Storage, TestContext.Current.CancellationToken)
        );

        Assert.Equal(NodeExitCode.StoreUnavailable, refusal.ExitCode);
        Assert.Matches(WithServers(expected), refusal.Message);
        Assert.DoesNotContain("hunter2", refusal + config.MaskedHocon, StringComparison.Ordinal);

        string WithServers(string template) =>
            template
                .Replace("UP", $"127.0.0.1:{up}", StringComparison.Ordinal)
                .Replace("DOWN", $"127.0.0.1:{down}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Skips_the_store_check_without_the_scheduler_role()
    {
        var config = loading.Set("akka.cluster.roles=executor", $"dcron.data-dir={loading.Folder}/none").Load();

        await StoreCheck.RunAsync(config.Storage, TestContext.Current.CancellationToken);

        Assert.False(Directory.Exists(config.DataDir));
    }

    private static string? QueryScalar(SqliteConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar()?.ToString();
    }
}

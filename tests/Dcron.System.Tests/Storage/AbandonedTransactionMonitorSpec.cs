using Dcron.Storage.Options;
using Dcron.Storage.Sql;
using Dcron.SystemTests.EndToEnd;
using Npgsql;
using Serilog.Core;

namespace Dcron.SystemTests.Storage;

public sealed class AbandonedTransactionMonitorSpec(SharedPostgres postgres)
{
    private const string Journal = "akka.persistence.journal.sql";

    [Fact]
    public async Task Terminates_only_node_transactions_that_block_another_node()
    {
        var database = await postgres.CreateDatabaseAsync();
        var config = LoadStorageOptions(database);
        var ofPlugin = config.Hocon.GetString($"{Journal}.connection-string");
        var ofHistory = config.SqlHistory!.ConnectionString;
        await using NpgsqlConnection person = new(database),
            dead = new(ofPlugin),
            slow = new(ofPlugin),
            next = new(ofHistory),
            patient = new(ofHistory);
        await RunAsync(person, "CREATE TABLE entries (number int PRIMARY KEY)");
        foreach (var (number, session) in new[] { person, dead, slow }.Index())
            await RunAsync(session, $"BEGIN; INSERT INTO entries VALUES ({number})");
        var behindPerson = RunAsync(patient, "INSERT INTO entries VALUES (0)");

        await using (new AbandonedTransactionMonitor(config, Logger.None, idleTimeout: TimeSpan.Zero))
            await RunAsync(next, "INSERT INTO entries VALUES (1)");

        await Assert.ThrowsAnyAsync<NpgsqlException>(() => RunAsync(dead, "COMMIT"));
        await RunAsync(slow, "COMMIT");
        Assert.False(behindPerson.IsCompleted);
        await RunAsync(person, "ROLLBACK");
        await behindPerson;
    }

    [Fact]
    public async Task Persistence_plugins_create_only_the_tables_that_do_not_exist()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var person = new NpgsqlConnection(database);
        await RunAsync(person, "CREATE TABLE journal (number int)");

        var told = (
            await PostgreSqlStartup.SkipExistingTableCreationAsync(LoadStorageOptions(database), CancellationToken.None)
        ).Hocon;

        Assert.False(told.GetBoolean($"{Journal}.auto-initialize"));
        Assert.True(told.GetBoolean("akka.persistence.snapshot-store.sql.auto-initialize"));
    }

    [Fact]
    public void The_generated_connection_string_keeps_the_password_and_an_explicit_application_name()
    {
        var config = LoadStorageOptions("Host=h;Password=ä+<\\&;ApplicationName=dcrond-a");

        var told = new NpgsqlConnectionStringBuilder(config.Hocon.GetString($"{Journal}.connection-string"));

        Assert.Equal(("ä+<\\&", "dcrond-a"), (told.Password, told.ApplicationName));
        Assert.True(told.NoResetOnClose);
    }

    private static StorageOptions LoadStorageOptions(string database)
    {
        using var loading = new TestConfigLoader();
        return PostgreSqlStartup.WithNamedSessions(
            loading.WithConfig("postgresql.conf").Set($"dcron.postgresql.connection-string={database}").Load().Storage
        );
    }

    private static async Task RunAsync(NpgsqlConnection session, string sql)
    {
        if (session.State == System.Data.ConnectionState.Closed)
            await session.OpenAsync();
        await using var command = new NpgsqlCommand(sql, session) { CommandTimeout = 120 };
        await command.ExecuteNonQueryAsync();
    }
}

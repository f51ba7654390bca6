using Dcron.Actors.History;
using Dcron.Actors.Protocol;
using Dcron.Storage.Sql;
using Microsoft.Data.Sqlite;

namespace Dcron.Storage.Tests;

public sealed class SqliteExecutionStoreSpec : ExecutionStoreSpec
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-history-").FullName;

    protected override Task<IExecutionStore> OpenAsync() =>
        Task.FromResult<IExecutionStore>(SqlExecutionStore.CreateForSqlite(folder));

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    public async Task Uses_write_ahead_logging()
    {
        await using var connection = new SqliteConnection(
            $"Data Source={Path.Combine(folder, "history.db")};Pooling=False"
        );
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA journal_mode";
        Assert.Equal("wal", await command.ExecuteScalarAsync());
    }

    [Fact]
    public async Task Every_write_uses_one_durable_connection_that_no_reader_gets()
    {
        await using var history = new SqliteHistory(folder);
        var writer = await history.WriteAsync(DescribeAsync, CancellationToken.None);
        await using var reader = (SqliteConnection)await history.OpenAsync(CancellationToken.None);

        Assert.Equal(2L, writer.Synchronous); // FULL
        Assert.NotSame(writer.Handle, reader.Handle);
        Assert.Equal(writer, await history.WriteAsync(DescribeAsync, CancellationToken.None));

        static async Task<(object? Handle, object? Synchronous)> DescribeAsync(
            System.Data.Common.DbTransaction transaction
        ) =>
            (
                ((SqliteConnection)transaction.Connection!).Handle,
                await transaction.ScalarAsync("PRAGMA synchronous", CancellationToken.None)
            );
    }

    [Fact]
    public async Task Reports_a_missing_directory()
    {
        var missing = Path.Combine(folder, "no", "such");
        var error = await AssertInitializeFailsAsync(missing);
        Assert.Equal(
            $"The history in {Path.Combine(missing, "history.db")} cannot be opened: the directory {missing} does not exist. "
                + "Create it, or set dcron.data-dir to an existing directory.",
            error.Message
        );
    }

    [Fact]
    public async Task Reports_a_file_that_is_not_a_database()
    {
        var other = Directory.CreateDirectory(Path.Combine(folder, "other")).FullName;
        await File.WriteAllTextAsync(Path.Combine(other, "history.db"), new string('x', 5_000));
        var error = await AssertInitializeFailsAsync(other);
        Assert.StartsWith(
            $"The history in {Path.Combine(other, "history.db")} is not an SQLite database.",
            error.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Reports_an_unwritable_database_file()
    {
        var other = Directory.CreateDirectory(Path.Combine(folder, "other")).FullName;
        Directory.CreateDirectory(Path.Combine(other, "history.db"));
        var error = await AssertInitializeFailsAsync(other);
        Assert.Contains(
            $"cannot be opened or written by user '{Environment.UserName}'",
            error.Message,
            StringComparison.Ordinal
        );
        Assert.Contains(other, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rejects_a_newer_schema_version()
    {
        await using (
            var connection = new SqliteConnection($"Data Source={Path.Combine(folder, "history.db")};Pooling=False")
        )
        {
            await connection.OpenAsync();
            await using var command = connection.CreateCommand();
            command.CommandText = "UPDATE dcron_schema SET version = 999";
            await command.ExecuteNonQueryAsync();
        }

        var error = await AssertInitializeFailsAsync(folder);
        Assert.Contains("schema version 999, written by a newer dcrond", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Opens_a_history_written_by_the_first_release()
    {
        var old = Directory.CreateDirectory(Path.Combine(folder, "old")).FullName;
        await using (
            var connection = new SqliteConnection($"Data Source={Path.Combine(old, "history.db")};Pooling=False")
        )
        {
            await connection.OpenAsync();
            await using var command = connection.CreateCommand();
            command.CommandText = FirstReleaseSql;
            await command.ExecuteNonQueryAsync();
        }

        await using var store = SqlExecutionStore.CreateForSqlite(old);
        await store.InitializeAsync(CancellationToken.None);
        await store.WriteAsync(
            [Records.Attempt(Records.Noon.AddMinutes(1)) with { PlannedAt = Records.Noon }],
            [],
            CancellationToken.None
        );

        var kept = (await store.ListAsync(Records.Backup, null, 10, CancellationToken.None))
            .Items.SelectMany(e => e.Attempts)
            .ToList();
        Assert.Equal(
            [(Records.Noon.AddMinutes(1), Records.Noon), (Records.Noon, Records.Noon.AddSeconds(-15))],
            kept.Select(a => (a.Id.Execution.Due, a.PlannedAt))
        );
        Assert.Equal(
            [Records.Skip(Records.Noon, Records.Noon.AddMinutes(1))],
            (
                await store.ReadRangeAsync(
                    Records.Backup,
                    Records.Noon,
                    Records.Noon.AddDays(1),
                    CancellationToken.None
                )
            ).Skips
        );
        Assert.Equal(
            "old output",
            (await store.FindAsync(kept[1].Id.Execution, CancellationToken.None))!.Attempts[0].Output
        );
    }

    private const string FirstReleaseSql = """
        CREATE TABLE dcron_attempts (
          job text NOT NULL, due bigint NOT NULL, suffix text NOT NULL, node text NOT NULL, number integer NOT NULL,
          evidence integer NOT NULL, trigger integer NOT NULL, revision bigint NOT NULL, outcome integer NOT NULL, exit_code integer,
          reason text NOT NULL, started bigint, finished bigint NOT NULL, planned bigint, request text, output_cut bigint NOT NULL, output text NOT NULL,
          PRIMARY KEY (job, due, suffix, node, number));
        CREATE INDEX dcron_attempts_due ON dcron_attempts (due, job, suffix, node, outcome, trigger, started, finished);
        CREATE INDEX dcron_attempts_unsuccessful ON dcron_attempts (due, job, suffix) WHERE outcome > 1;
        CREATE TABLE dcron_skips (
          job text NOT NULL, through bigint NOT NULL, after bigint NOT NULL, suffix text NOT NULL,
          reason text NOT NULL, schedule text NOT NULL, timezone text, at bigint NOT NULL,
          PRIMARY KEY (job, through, after, suffix));
        CREATE INDEX dcron_skips_at ON dcron_skips (at);
        CREATE TABLE dcron_trimmed (job text NOT NULL PRIMARY KEY, through bigint NOT NULL);
        CREATE TABLE dcron_schema (part varchar(40) NOT NULL PRIMARY KEY, version integer NOT NULL);
        INSERT INTO dcron_schema (part, version) VALUES ('history', 4);
        INSERT INTO dcron_attempts VALUES ('backup', 1795521600, '', 'n1', 1, 3, 1, 3, 1, 0, '', 1795521600002, 1795521601500, 1795521585000, NULL, 0, 'old output');
        INSERT INTO dcron_skips VALUES ('backup', 1795521660000, 1795521600000, '', 'paused', '* * * * *', 'Europe/Berlin', 1795521660000);
        """;

    private static async Task<StoreUnavailableException> AssertInitializeFailsAsync(string folder)
    {
        await using var store = SqlExecutionStore.CreateForSqlite(folder);
        return await Assert.ThrowsAsync<StoreUnavailableException>(() => store.InitializeAsync(CancellationToken.None));
    }
}

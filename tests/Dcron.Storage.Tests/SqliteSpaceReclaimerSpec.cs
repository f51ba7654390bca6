using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;
using Dcron.Storage.Sql;
using Microsoft.Data.Sqlite;

namespace Dcron.Storage.Tests;

public sealed class SqliteSpaceReclaimerSpec : IDisposable
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly JobId Job = JobId.Parse("noisy");

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-space-").FullName;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string DatabaseFile => Path.Combine(folder, "history.db");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reclaims_the_space_of_deleted_history_and_keeps_the_rest_readable(bool isOfEarlierRelease)
    {
        if (isOfEarlierRelease)
            await CreateWithoutAutoVacuumAsync();
        await using var store = SqlExecutionStore.CreateForSqlite(folder);
        await store.InitializeAsync(Cancel);
        var last = await WriteAndTrimAsync(store);
        Assert.InRange(new FileInfo(DatabaseFile).Length, 30 << 20, long.MaxValue);

        await store.RunMaintenanceAsync(Cancel);

        Assert.InRange(new DirectoryInfo(folder).GetFiles().Sum(file => file.Length), 1, 1 << 20);
        Assert.Equal(last.Output, Assert.Single((await store.FindAsync(last.Id.Execution, Cancel))!.Attempts).Output);
    }

    [Fact]
    public async Task Reclaiming_space_neither_waits_for_a_reader_nor_fails_it()
    {
        await using var store = SqlExecutionStore.CreateForSqlite(folder);
        await store.InitializeAsync(Cancel);
        var last = await WriteAndTrimAsync(store);
        await using var connection = new SqliteConnection($"Data Source={DatabaseFile};Pooling=False");
        await connection.OpenAsync(Cancel);
        await using var command = connection.BuildCommand("SELECT output FROM dcron_attempts", []);
        await using var reader = await command.ExecuteReaderAsync(Cancel);

        await store.RunMaintenanceAsync(Cancel);

        Assert.True(await reader.ReadAsync(Cancel));
        Assert.Equal(last.Output, reader.GetString(0));
    }

    [Theory]
    [InlineData(900, 100_000, true)]
    [InlineData(1100, 100_000, false)]
    [InlineData(150, 2000, true)]
    [InlineData(250, 2000, false)]
    public void Warns_when_free_disk_space_is_below_both_10_percent_and_1_GiB(
        long freeMiB,
        long totalMiB,
        bool warns
    ) =>
        Assert.Equal(
            warns,
            SqliteSpaceReclaimer
                .GetLowSpaceWarning(DatabaseFile, freeMiB << 20, totalMiB << 20)
                .Contains($"only {freeMiB} MiB free", StringComparison.Ordinal)
        );

    public void Dispose() => Directory.Delete(folder, recursive: true);

    /// <summary>Writes 40 MB of history, trims all records but one, and returns the remaining record.</summary>
    private static async Task<AttemptRecord> WriteAndTrimAsync(SqlExecutionStore store)
    {
        var output = new string('x', 200_000);
        var records = Enumerable
            .Range(0, 200)
            .Select(minute => new AttemptRecord(
                new AttemptId(ExecutionId.Scheduled(Job, Noon.AddMinutes(minute)), "n1", 1),
                Trigger.Schedule,
                1,
                new AttemptResult(Outcome.Succeeded, 0, "", Noon, Noon),
                output,
                0,
                HistoryPolicy.Default
            ))
            .ToList();
        await store.WriteAsync(records, [], Cancel);
        await store.TrimAsync(new Dictionary<JobId, HistoryPolicy> { [Job] = new(1, null) }, Noon, 1000, Cancel);
        return records[^1];
    }

    private async Task CreateWithoutAutoVacuumAsync()
    {
        await using var connection = new SqliteConnection($"Data Source={DatabaseFile};Pooling=False");
        await connection.OpenAsync(Cancel);
        await using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA journal_mode = WAL; CREATE TABLE earlier (id integer)";
        await command.ExecuteNonQueryAsync(Cancel);
    }
}

using Dcron.Actors.History;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;
using Dcron.Storage.Sql;
using Dcron.SystemTests.EndToEnd;
using static Dcron.Fixtures.Records;

namespace Dcron.SystemTests.Storage;

public sealed class SqlHistoryLimitSpec(SharedPostgres postgres) : IDisposable
{
    public static readonly TheoryData<string> Kinds = ["sqlite", "sqlite-format-4", "postgresql"];

    private const string RemovedNotice = "[output removed: the history reached dcron.history.sql.max-size]\n";

    private static readonly AttemptRecord Monthly = Attempt(
        Noon.AddDays(-20),
        JobId.Parse("monthly"),
        output: new string('m', 5_000)
    );

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-limit-").FullName;
    private string? connection;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task The_size_limit_evicts_only_the_old_output_of_the_job_with_the_most_output(string kind)
    {
        await using var store = await OpenAsync(kind, 400_000);
        await store.WriteAsync([Monthly], [], Cancel);
        await store.RunMaintenanceAsync(Cancel);
        Assert.Null(store.LastEviction);

        // Each character takes two bytes, to prove that the limit counts bytes.
        var noisy = CreateRuns(300, new string('é', 40_000)).ConvertAll(run => run with { TruncatedOutputBytes = 7 });
        await store.WriteAsync(noisy, [], Cancel);
        Assert.Equal(noisy[0], await FindAsync(store, noisy[0]));
        await store.RunMaintenanceAsync(Cancel);

        Assert.Equal(Monthly, await FindAsync(store, Monthly));
        foreach (var run in noisy[^3..])
            Assert.Equal(run, await FindAsync(store, run));
        foreach (var run in noisy[..^3])
            Assert.Equal(
                run with
                {
                    Output = RemovedNotice,
                    TruncatedOutputBytes = 80_007,
                },
                await FindAsync(store, run)
            );
        Assert.Contains(
            "dcron.history.sql.max-size, and older output or runs of backup were",
            store.LastEviction?.Warning,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task With_no_output_to_evict_removes_the_oldest_runs_and_skip_records_and_reports_the_gap(string kind)
    {
        await using var store = await OpenAsync(kind, 1_000_000);
        var runs = CreateRuns(25_000, "");
        var skipper = JobId.Parse("skipper");
        var lastRun = Attempt(Noon.AddSeconds(11_990), skipper, suffix: "m1");
        var skips = Enumerable
            .Range(0, 12_000)
            .Select(s => Skip(Noon.AddSeconds(s - 1), Noon.AddSeconds(s), job: skipper));
        await store.WriteAsync([Monthly, lastRun, .. runs], [.. skips], Cancel);

        await store.RunMaintenanceAsync(Cancel);

        Assert.InRange(await MeasureSizeAsync(), 850_000, 950_000);
        var kept = await store.ReadRangeAsync(Backup, Noon.AddDays(-1), Noon.AddDays(1), Cancel);
        Assert.Equal(
            runs[^kept.Executions.Length..].Select(run => run.Id.Execution),
            kept.Executions.Select(execution => execution.Id)
        );
        Assert.Equal(kept.Executions[0].Id.Due.AddSeconds(-1), kept.TrimmedThrough);
        var skipped = await store.ReadRangeAsync(skipper, Noon.AddDays(-1), Noon.AddDays(1), Cancel);
        Assert.Equal(
            (Noon.AddSeconds(11_999), skipped.Skips[0].After),
            (skipped.Skips[^1].Through, skipped.TrimmedThrough)
        );
        Assert.InRange(skipped.Skips.Length, kept.Executions.Length * 0.8, kept.Executions.Length * 1.2);
        Assert.Equal((Monthly, lastRun), (await FindAsync(store, Monthly), await FindAsync(store, lastRun)));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Is_unlimited_by_default_and_applies_a_new_limit_on_restart_without_writes(string kind)
    {
        await using (var unlimited = await OpenAsync(kind, 0))
        {
            await unlimited.WriteAsync(CreateRuns(100, new string('x', 50_000)), [], Cancel);
            await unlimited.RunMaintenanceAsync(Cancel);
            Assert.InRange(await MeasureSizeAsync(), 5_000_000, 5_100_000);
        }

        await using var limited = await OpenAsync(kind, 1_000_000);
        await limited.RunMaintenanceAsync(Cancel);
        Assert.InRange(await MeasureSizeAsync(), 850_000, 950_000);

        await using var again = await OpenAsync(kind, 1_000_000);
        await again.RunMaintenanceAsync(Cancel);
        Assert.Null(again.LastEviction);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Every_row_is_measured_once_even_if_one_due_time_fills_a_page(string kind)
    {
        await using var store = await OpenAsync(kind, 0);
        var broadcast = Enumerable.Range(0, 10_500).Select(node => Attempt(Noon.AddSeconds(5), node: $"node-{node}"));
        await store.WriteAsync(
            [Monthly, .. CreateRuns(10, "é"), .. broadcast],
            [Skip(Noon.AddHours(-1), Noon)],
            Cancel
        );

        await using var database = OpenDatabase();
        var jobs = await SqlHistorySizes.MeasureAsync(database, HistoryLimit.ForSql(1), Cancel);

        Assert.Equal(await MeasureSizeAsync(), jobs.Sum(job => job.TotalBytes));
    }

    [Fact]
    public async Task Two_concurrent_nodes_share_one_limit_and_remove_each_output_once()
    {
        await using var first = await OpenAsync("postgresql", 2_000_000);
        await using var second = await OpenAsync("postgresql", 2_000_000);
        var runs = Enumerable
            .Range(0, 1_200)
            .Select(s => Attempt(Noon.AddSeconds(s), JobId.Parse($"job-{s % 3}"), output: new string('x', 20_000)))
            .ToList();
        await first.WriteAsync([Monthly], [], Cancel);

        foreach (var round in runs.Chunk(200))
        {
            await Task.WhenAll(first.WriteAsync(round[..100], [], Cancel), second.WriteAsync(round[100..], [], Cancel));
            await Task.WhenAll(first.RunMaintenanceAsync(Cancel), second.RunMaintenanceAsync(Cancel));
            Assert.InRange(await MeasureSizeAsync(), 1_700_000, 2_000_000);
        }

        Assert.Equal(Monthly, await FindAsync(second, Monthly));
        foreach (var run in runs[..1_000])
            Assert.Equal(
                run with
                {
                    Output = RemovedNotice,
                    TruncatedOutputBytes = 20_000,
                },
                await FindAsync(second, run)
            );
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Evicts_uncompressed_rows_to_make_room_for_compressed_history(string kind)
    {
        await using var history = new PackedHistory(await OpenAsync(kind, 200_000), TimeProvider.System);
        await history.WriteAsync(CreateRuns(150, new string('x', 1_000)), [], Cancel);
        await history.RunMaintenanceAsync(Cancel);
        Assert.Null(history.LastEviction);

        history.PackingRule = new PackingRule(0, () => Task.FromResult(true), TimeProvider.System);
        var frequent = Enumerable
            .Range(0, 20_000)
            .Select(s => Attempt(Noon.AddSeconds(s), JobId.Parse("frequent"), output: ""))
            .ToList();
        await history.WriteAsync(frequent, [], Cancel);
        await history.RunMaintenanceAsync(Cancel);

        await using var database = OpenDatabase();
        var packed = (
            await database.QueryAsync("SELECT sum(octet_length(data)) FROM dcron_packs", r => r.GetInt64(0), Cancel)
        )[0];
        Assert.InRange(packed, 20_000, 100_000);
        Assert.InRange(packed + await MeasureSizeAsync(), 150_000, 200_000);
        Assert.Equal("older output or runs of backup", history.LastEviction?.Description);
        Assert.NotNull(await FindAsync(history, frequent[0]));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_failed_eviction_reports_the_cause_and_is_retried(string kind)
    {
        await using var store = await OpenAsync(kind, 100_000);
        await store.WriteAsync(CreateRuns(1_000, ""), [], Cancel);
        await using var database = OpenDatabase();
        await database.QueryAsync("ALTER TABLE dcron_trimmed RENAME TO moved", _ => 0, Cancel);

        var failure = await Assert.ThrowsAsync<StoreUnavailableException>(() => store.RunMaintenanceAsync(Cancel));
        Assert.Contains("dcron_trimmed", failure.Message, StringComparison.Ordinal);
        Assert.Null(store.LastEviction);

        await database.QueryAsync("ALTER TABLE moved RENAME TO dcron_trimmed", _ => 0, Cancel);
        await store.RunMaintenanceAsync(Cancel);
        Assert.InRange(await MeasureSizeAsync(), 85_000, 95_000);
    }

    [Theory]
    [InlineData(3_000)]
    [InlineData(100_000)]
    public async Task The_SQLite_file_shrinks_to_about_the_limit(int outputBytes)
    {
        await using var store = await OpenAsync("sqlite", 8 << 20);
        await store.WriteAsync(CreateRuns(30_000_000 / outputBytes, new string('x', outputBytes)), [], Cancel);

        await store.RunMaintenanceAsync(Cancel);

        Assert.InRange(new FileInfo(Path.Combine(folder, SqliteHistory.FileName)).Length, 6 << 20, 11 << 20);
    }

    private static List<AttemptRecord> CreateRuns(int count, string output) =>
        [.. Enumerable.Range(0, count).Select(second => Attempt(Noon.AddSeconds(second), output: output))];

    private static async Task<AttemptRecord?> FindAsync(IExecutionStore store, AttemptRecord written) =>
        (await store.FindAsync(written.Id.Execution, Cancel))?.Attempts[0];

    private async Task<SqlExecutionStore> OpenAsync(string kind, long maxBytes)
    {
        if (kind == "postgresql")
            connection ??= await postgres.CreateDatabaseAsync();
        var store = connection is null
            ? SqlExecutionStore.CreateForSqlite(folder, maxBytes)
            : SqlExecutionStore.CreateForPostgreSql(connection, maxBytes);
        await store.InitializeAsync(Cancel);
        return kind == "sqlite-format-4" ? await Format4Spec.MigrateAsync(store) : store;
    }

    private HistoryDatabase OpenDatabase() =>
        connection is null ? new SqliteHistory(folder) : new PostgreSqlHistory(connection);

    // Sums the row sizes as writes count them, which also cross-checks the measuring query.
    private async Task<long> MeasureSizeAsync()
    {
        await using var database = OpenDatabase();
        var attempts = await database.QueryAsync(AttemptRow.SelectSql, AttemptRow.Read, Cancel);
        var skips = await database.QueryAsync(SkipRow.SelectSql, SkipRow.Read, Cancel);
        return attempts.Sum(SqlHistorySizes.EstimateBytes) + skips.Sum(SqlHistorySizes.EstimateBytes);
    }
}

using System.IO.Compression;
using Dcron.Actors.History;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Storage;
using Dcron.Storage.Sql;
using Dcron.SystemTests.Storage.Packs;
using Dcron.SystemTests.StoredData;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;
using static Dcron.Fixtures.Records;

namespace Dcron.SystemTests.Storage;

/// <summary>Runs the contract of every store on a SQLite history of format 4, and tests the migration to it.</summary>
public sealed class Format4Spec : ExecutionStoreSpec
{
    // Counts attempts that no series covers, and series that cover no attempt.
    private const string MismatchesSql = """
        WITH covered AS (
          SELECT s.job, slot, due FROM dcron_series AS s JOIN dcron_attempts AS a
          ON a.job = s.job AND due >= first_due AND due < slot + 3600 AND (due - first_due) % step = 0)
        SELECT (SELECT count(*) FROM (SELECT job, due FROM dcron_attempts EXCEPT SELECT job, due FROM covered))
          + (SELECT count(*) FROM (SELECT job, slot FROM dcron_series EXCEPT SELECT job, slot FROM covered))
        """;

    private readonly DirectoryInfo root = Directory.CreateTempSubdirectory("dcron-format-4-");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    internal static async Task<SqlExecutionStore> MigrateAsync(SqlExecutionStore store)
    {
        await store.InitializeAsync(Cancel);
        await store.RaiseFormatAsync(StoreFormat.V4, Cancel);
        for (var isDone = false; !isDone; )
            isDone = await store.ContinueMigrationAsync(CreateGate(store), Cancel) is null;
        return store;
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        root.Delete(recursive: true);
    }

    [Theory]
    [InlineData(2, 60)]
    [InlineData(3, 420)]
    public async Task Every_query_returns_the_same_before_during_and_after_the_migration(int seed, int secondsApart)
    {
        await using var byJob = await CreateStoreAsync("by-job");
        await using var migrated = await CreateStoreAsync("migrated");
        var twins = new TwinHistories(seed, byJob, [new PackedHistory(migrated, TimeProvider.System)])
        {
            SecondsBetweenDueTimes = secondsApart,
        };
        var (steps, stepsWhileCopying, isComplete) = (0, 0, false);

        await twins.RunAsync(60, AfterStepAsync);

        Assert.True(isComplete && stepsWhileCopying > 1, $"{stepsWhileCopying} steps while copying");

        // Each step of the migration runs as after a restart.
        async Task AfterStepAsync()
        {
            await using var file = new SqliteHistory(Folder("migrated"));
            if (++steps > 8 && !isComplete)
            {
                var rows = 1 + stepsWhileCopying++;
                isComplete = await file.WriteAsync(t => Format4Migration.StepAsync(t, rows, Cancel), Cancel) is null;
                await migrated.InitializeAsync(Cancel);
            }

            if (isComplete)
                Assert.Equal(0, await QueryNumberAsync("migrated", MismatchesSql));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task The_series_cover_the_attempts_after_inserts_and_deletes_in_any_order(int seed)
    {
        await using var store = await MigrateAsync(await CreateStoreAsync("any"));
        var random = new Random(seed);
        var start = seed == 1 ? Noon : DateTimeOffset.UnixEpoch.AddHours(-1);
        for (var round = 0; round < 40; round++)
        {
            var (first, step) = (start.AddMinutes(random.Next(100)).AddSeconds(random.Next(2)), random.Next(1, 8));
            var runs = Enumerable.Range(0, random.Next(1, 15)).Select(n => Attempt(first.AddMinutes(n * step)));
            await store.WriteAsync([.. runs], [], Cancel);
            Assert.Equal(0, await QueryNumberAsync("any", MismatchesSql));

            var which =
                random.Next(2) == 0 ? $"due / 60 % {random.Next(1, 6)} = 0" : $"due < {first.ToUnixTimeSeconds()}";
            Assert.Equal(
                0,
                await QueryNumberAsync("any", $"DELETE FROM dcron_attempts WHERE {which}; {MismatchesSql}")
            );
        }
    }

    [Theory]
    [InlineData(SqliteHistory.Format4AttemptsPerMinute - 1, true, StoreFormat.V2)]
    [InlineData(SqliteHistory.Format4AttemptsPerMinute, false, StoreFormat.V2)]
    [InlineData(SqliteHistory.Format4AttemptsPerMinute, true, StoreFormat.V4)]
    public async Task Begins_only_on_a_busy_node_that_does_not_hold_it_back(
        int runs,
        bool accepts,
        StoreFormat expected
    )
    {
        await using var store = await CreateStoreAsync("busy");
        await store.WriteAsync([.. Enumerable.Range(0, runs).Select(n => Attempt(Noon.AddSeconds(n)))], [], Cancel);

        var position = await store.ContinueMigrationAsync(CreateGate(store, accepts), Cancel);

        Assert.Equal(expected, await store.ReadFormatAsync(Cancel));
        Assert.Equal(expected == StoreFormat.V4 ? Noon.AddSeconds(Format4Migration.RowsPerStep - 1) : null, position);
        Assert.EndsWith(
            (expected, accepts) switch
            {
                (StoreFormat.V4, _) => "Storage format 4: rollback to 0.4.0 is possible",
                (_, true) => "format 4 begins when it is needed, unless dcron.cluster.allow-rollback prevents it",
                _ => "format 4 is held back by a",
            } + "; format 5 is held back by a",
            await CreateGate(store, accepts).DescribeStoreFormatAsync(Cancel),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Format_5_neither_begins_nor_interrupts_the_migration()
    {
        await using var store = await CreateStoreAsync("later");
        var gate = CreateGate(store, accepts: true);
        await store.RaiseFormatAsync(StoreFormat.V5, Cancel);
        var runs = Enumerable
            .Range(0, SqliteHistory.Format4AttemptsPerMinute)
            .Select(n => Attempt(Noon.AddSeconds(n)))
            .ToList();
        await store.WriteAsync([.. runs.Skip(1)], [], Cancel);
        Assert.Null(await store.ContinueMigrationAsync(gate, Cancel));

        await store.WriteAsync([.. runs], [], Cancel);

        Assert.True(
            await store.ContinueMigrationAsync(gate, Cancel) < await store.ContinueMigrationAsync(gate, Cancel)
        );
        Assert.Equal(StoreFormat.V5, await store.ReadFormatAsync(Cancel));
    }

    [Fact]
    public async Task Needs_free_space_for_a_copy()
    {
        await using var store = await CreateStoreAsync("full");
        await store.WriteAsync([Attempt(Noon, output: new string('x', 3 << 20))], [], Cancel);
        await using var file = new SqliteHistory(Folder("full"));

        await Format4Migration.CheckSpaceAsync(file, 260 << 20, Cancel);
        var error = await Assert.ThrowsAsync<StoreUnavailableException>(() =>
            Format4Migration.CheckSpaceAsync(file, 258 << 20, Cancel)
        );

        Assert.Contains(
            "needs 259 MiB of free space, but its disk has 258 MiB",
            error.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Keeps_the_indexes_and_views_of_users()
    {
        await using var store = await CreateStoreAsync("own");
        await store.WriteAsync([Attempt(Noon)], [], Cancel);
        await QueryNumberAsync(
            "own",
            "CREATE INDEX mine ON dcron_attempts (job); CREATE VIEW runs AS SELECT job FROM dcron_attempts; SELECT 0"
        );

        await MigrateAsync(store);

        Assert.Equal(1, await QueryNumberAsync("own", "SELECT count(*) FROM runs"));
        Assert.Equal(1, await QueryNumberAsync("own", "SELECT count(*) FROM dcron_attempts INDEXED BY mine"));
    }

    // A scan returns the right result too, so this counts SQLite's instructions on the store's one pooled connection.
    [Fact]
    public async Task Reading_and_trimming_one_job_does_not_scan_other_jobs()
    {
        const int others = 5_000;
        await using var store = await MigrateAsync(await CreateStoreAsync("many"));
        var runs = Enumerable.Range(0, others).Select(n => Attempt(Noon.AddSeconds(n), JobId.Parse($"job-{n % 60}")));
        await store.WriteAsync([.. runs, Attempt(Noon), Attempt(Noon.AddMinutes(1))], [], Cancel);
        await using var file = new SqliteHistory(Folder("many"));
        var instructions = 0;
        foreach (var opened in await Task.WhenAll(file.OpenAsync(Cancel), file.OpenForWritingAsync(Cancel)))
            await using (var connection = (SqliteConnection)opened)
                SQLitePCL.raw.sqlite3_progress_handler(connection.Handle, 1, _ => 0 * instructions++, null);

        var (from, to) = (Noon.AddDays(-1), Noon.AddDays(1));
        var query = new ExecutionQuery
        {
            Job = Backup,
            From = from,
            To = to,
        };
        Func<Task>[] operations =
        [
            () => store.ListAsync(Backup, null, 10, Cancel),
            () => store.SearchAsync(query, null, 10, Cancel),
            () => store.SearchAsync(query with { Node = "n1", Outcomes = [Outcome.Succeeded] }, null, 10, Cancel),
            () => store.ReadRangeAsync(Backup, from, to, Cancel),
            () => store.FindAsync(ExecutionId.Scheduled(Backup, Noon), Cancel),
            () => ((IExecutionStore)store).ReadChartAsync(new(from, to, TimeSpan.FromHours(1), Backup), Cancel),
            () => store.ListExecutionIdsAsync([Backup], from.ToUnixTimeSeconds(), to.ToUnixTimeSeconds(), Cancel),
            () => TrimAsync(new HistoryPolicy(1, null)),
            () => TrimAsync(new HistoryPolicy(1, TimeSpan.FromMinutes(1))),
        ];
        await Assert.AllAsync(operations, async operation =>
        {
            instructions = 0;
            await operation();
            Assert.InRange(instructions, 1, others);
        });

        Task TrimAsync(HistoryPolicy keep) =>
            store.TrimAsync(new Dictionary<JobId, HistoryPolicy> { [Backup] = keep }, to, 10, Cancel);
    }

    [Fact]
    public async Task The_archived_history_of_format_3_is_the_same_when_migrated()
    {
        await using var original = await UnpackAsync("original", "3", "sqlite.zip");
        await using var migrated = await MigrateAsync(await UnpackAsync("migrated", "3", "sqlite.zip"));
        var ids = await original.ListExecutionIdsAsync(null, Pack.MinDueTime, Pack.MaxDueTime, Cancel);
        var expected = await ReadAsync(original);

        Assert.NotEmpty(expected);
        Assert.Equal(StoreFormat.V4, await migrated.ReadFormatAsync(Cancel));
        Assert.Equal(expected, await ReadAsync(migrated));

        async Task<List<string>> ReadAsync(SqlExecutionStore store)
        {
            var attempts = new List<string>();
            foreach (var job in ids.Select(id => id.Job).Distinct())
            {
                foreach (var listed in (await store.ListAsync(job, null, 1_000, Cancel)).Items)
                    attempts.AddRange((await store.FindAsync(listed.Id, Cancel))!.Attempts.Select(a => $"{a}"));
            }

            return attempts;
        }
    }

    protected override async Task<IExecutionStore> OpenAsync() =>
        await MigrateAsync(await CreateStoreAsync("contract"));

    private static FormatGate CreateGate(SqlExecutionStore store, bool accepts = true)
    {
        HashSet<string> roles = ["scheduler", "name:a", "setting:formats-3=on", accepts ? "" : "setting:formats-4=off"];
        return new FormatGate(store, () => [roles], NullLogger.Instance, TimeProvider.System);
    }

    private string Folder(string name) => root.CreateSubdirectory(name).FullName;

    private async Task<SqlExecutionStore> CreateStoreAsync(string name)
    {
        var store = SqlExecutionStore.CreateForSqlite(Folder(name));
        await store.InitializeAsync(Cancel);
        return store;
    }

    private async Task<SqlExecutionStore> UnpackAsync(string name, params string[] archive)
    {
        await ZipFile.ExtractToDirectoryAsync(StoredDataMaker.PathOf(archive), Folder(name), Cancel);
        return await CreateStoreAsync(Path.Combine(name, "data"));
    }

    private async Task<long> QueryNumberAsync(string name, string sql)
    {
        await using var file = new SqliteHistory(Folder(name));
        return (await file.QueryAsync(sql, row => row.GetInt64(0), Cancel))[0];
    }
}

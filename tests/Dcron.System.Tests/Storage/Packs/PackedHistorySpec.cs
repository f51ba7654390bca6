using Akka.Configuration;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Storage.Etcd;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;
using Dcron.SystemTests.EndToEnd;
using Microsoft.Extensions.Time.Testing;
using static Dcron.Fixtures.Records;

namespace Dcron.SystemTests.Storage.Packs;

public sealed class PackedHistorySpec(SharedPostgres postgres, EtcdExecutionStoreSpec.EtcdFixture etcd)
    : IClassFixture<EtcdExecutionStoreSpec.EtcdFixture>,
        IAsyncDisposable
{
    public static readonly TheoryData<string> Kinds = ["sqlite", "postgresql", "etcd"];

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("dcron-packs-");
    private readonly FakeTimeProvider clock = new(Noon) { AutoAdvanceAmount = TimeSpan.FromMilliseconds(100) };

    public ValueTask DisposeAsync()
    {
        folder.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData("sqlite", 100)]
    [InlineData("postgresql", 25)]
    [InlineData("etcd", 10)]
    public async Task Returns_the_same_results_as_an_unpacked_history(string kind, int steps)
    {
        for (var seed = 1; seed <= int.Parse(Environment.GetEnvironmentVariable("DCRON_PACK_SEEDS") ?? "1"); seed++)
        {
            await using var rows = await OpenAsync(kind);
            await using var busy = WithPacking(await OpenAsync(kind));
            await new TwinHistories(seed, rows, [busy, new PackedHistory(busy.RowStore, clock)]).RunAsync(steps);
            Assert.NotNull(await busy.RowStore.Packs.ReadDueTimeUpperBoundAsync(default));
        }
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Never_lowers_the_storage_format(string kind)
    {
        await using var rows = await OpenAsync(kind);
        await rows.RaiseFormatAsync(StoreFormat.V2, default);
        Assert.Equal(StoreFormat.V2, await rows.ReadFormatAsync(default));

        await rows.RaiseFormatAsync(StoreFormat.V3, default);
        await rows.RaiseFormatAsync(StoreFormat.V2, default);
        await rows.Packs.RaiseDueTimeUpperBoundAsync(Noon.ToUnixTimeSeconds(), default);
        await rows.InitializeAsync(default);

        Assert.Equal(StoreFormat.V3, await rows.ReadFormatAsync(default));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Loses_no_result_during_concurrent_writes_compaction_and_trimming(string kind)
    {
        await using var one = WithPacking(await OpenAsync(kind));
        var other = WithPacking(one.RowStore);
        var third = WithPacking(one.RowStore);
        var jobs = Enumerable.Range(0, 100).Select(i => JobId.Parse($"job-{i}")).ToArray();
        var keep = new Dictionary<JobId, HistoryPolicy> { [jobs[0]] = new(2, null) };
        for (var second = 1; second <= 4; second++)
        {
            var ends = jobs.Select(job => PackableAttempt(second, job)).ToList();
            await one.WriteAsync(ends, [], default);
            var read = Task.Run(() => third.ListAsync(jobs[1], null, 10, default));
            await Task.WhenAll(
                Task.Run(() => one.RunMaintenanceAsync(default)),
                Task.Run(() => other.RunMaintenanceAsync(default)),
                Task.Run(() => other.WriteAsync(ends, [], default)),
                Task.Run(() => third.TrimAsync(keep, Noon, 10, default))
            );
            Assert.Equal(second, (await read).Items.Length);
        }

        await third.TrimAsync(keep, Noon, 10, default);
        Assert.Equal(
            (99 * 4) + 2,
            (await one.ReadChartAsync(new ReadChart(Noon, Noon.AddHours(1), TimeSpan.FromHours(1), null), default))
                .Steps[0]
                .TotalCount
        );
        Assert.Empty(await one.RowStore.ListExecutionIdsAsync(jobs, Pack.MinDueTime, Pack.MaxDueTime, default));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Does_not_replace_a_pack_that_was_changed_concurrently(string kind)
    {
        await using var rows = await OpenAsync(kind);
        await rows.Packs.ReplaceAsync(
            [],
            [.. Enumerable.Range(0, IPackStore.MaxPacksPerReplace).Select(id => new Pack(7, 1, 2, id, new byte[1]))],
            default
        );
        var read = await ReadPacksAsync(rows, 7);
        Assert.True(await rows.Packs.ReplaceAsync([read[^1]], [read[^1] with { Data = new byte[2] }], default));

        Assert.False(await rows.Packs.ReplaceAsync(read, [], default));

        read = await ReadPacksAsync(rows, 7);
        Assert.Equal(IPackStore.MaxPacksPerReplace + 1, read.Sum(pack => pack.Data.Length));
        Assert.True(await rows.Packs.ReplaceAsync(read, [], default));
        Assert.Empty(await ReadPacksAsync(rows, 7));
    }

    [Fact]
    public async Task Raises_the_schema_version_only_under_load_and_with_all_nodes_upgraded()
    {
        var connection = await postgres.CreateDatabaseAsync();
        var allAreNew = false;
        await using var database = new PostgreSqlHistory(connection);
        await using var history = new PackedHistory(SqlExecutionStore.CreateForPostgreSql(connection), clock);
        history.PackingRule = new PackingRule(1, () => Task.FromResult(allAreNew), clock);

        Assert.Equal((5, 11), await VersionAndRowsAfterAsync(0, ends: 11));
        allAreNew = true;
        Assert.Equal((5, 21), await VersionAndRowsAfterAsync(20, ends: 10));
        Assert.Equal((6, 21), await VersionAndRowsAfterAsync(40, ends: 11));
        Assert.Equal((6, 22), await VersionAndRowsAfterAsync(600, ends: 1));
        Assert.Equal(33, (await history.ListAsync(Backup, null, 100, default)).Items.Length);

        async Task<(int, int)> VersionAndRowsAfterAsync(int second, int ends)
        {
            const string both =
                "SELECT version, (SELECT count(*)::int FROM dcron_attempts) FROM dcron_schema WHERE part = 'history'";
            clock.Advance(TimeSpan.FromSeconds(20));
            await history.InitializeAsync(default);
            await history.WriteAsync([.. Enumerable.Range(second, ends).Select(s => PackableAttempt(s))], [], default);
            return (await database.QueryAsync(both, r => (r.GetInt32(0), r.GetInt32(1)), default))[0];
        }
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Evicts_the_oldest_packed_results_above_half_the_size_limit_but_keeps_the_last_run_of_each_job(
        string kind
    )
    {
        await using var history = WithPacking(await OpenAsync(kind, maxBytes: 10_000));
        var monthly = PackableAttempt(0, JobId.Parse("monthly"));
        await history.WriteAsync(
            [
                Attempt(Noon, JobId.Parse("payroll")),
                monthly,
                .. Enumerable.Range(0, 5_000).Select(s => PackableAttempt(s)),
            ],
            [],
            default
        );

        await history.RunMaintenanceAsync(default);

        await history.InitializeAsync(default);
        var range = await history.ReadRangeAsync(Backup, Noon, Noon.AddDays(1), default);
        Assert.InRange(range.Executions.Length, 256, 4_000);
        Assert.Equal(Noon.AddSeconds(4_999 - range.Executions.Length), range.TrimmedThrough);
        Assert.Null(await history.RowStore.Packs.FindEvictionCutoffAsync(default));
        Assert.Single((await history.ListAsync(JobId.Parse("payroll"), null, 1, default)).Items);
        Assert.Null(await history.RowStore.FindAsync(monthly.Id.Execution, default));
        Assert.NotNull(await history.FindAsync(monthly.Id.Execution, default));
        Assert.Equal("older packed runs", history.LastEviction?.Description);
    }

    [Fact]
    public async Task The_default_ages_keep_the_last_packed_runs_of_an_existing_job()
    {
        await using var history = WithPacking(await OpenAsync("sqlite"));
        await history.WriteAsync([.. Enumerable.Range(1, 15).Select(s => PackableAttempt(s))], [], default);
        var later = Noon.AddYears(1);
        var policies = new Dictionary<JobId, HistoryPolicy> { [Backup] = HistoryPolicy.Default };

        await history.TrimAsync(policies, later, 100, default);
        await history.TrimOlderAsync(later, [Backup], 100, default);
        Assert.Equal(10, (await history.ListAsync(Backup, null, 100, default)).Items.Length);

        await history.TrimOlderAsync(later, [], 100, default);
        Assert.Empty((await history.ListAsync(Backup, null, 100, default)).Items);
    }

    [Fact]
    public async Task A_long_history_takes_few_bytes_per_result_and_is_readable_from_both_ends()
    {
        const int ends = 130_000;
        await using var history = WithPacking(await OpenAsync("sqlite"));
        foreach (var some in Enumerable.Range(1, ends).Select(s => PackableAttempt(s)).Chunk(10_000))
            await history.WriteAsync(some, [], default);

        var folded = await ReadPacksAsync(history.RowStore, PackBuckets.BucketOf(Backup));
        Assert.InRange(folded.Sum(pack => pack.Data.Length), ends / 2, 10 * ends);
        Assert.Equal(PackableAttempt(ends), (await history.ListAsync(Backup, null, 1, default)).Items[0].Attempts[0]);
        var oldest = (await history.ReadRangeAsync(Backup, Noon, Noon.AddHours(4), default)).Executions;
        Assert.Equal((Accounting.MaxEntries + 1, PackableAttempt(1)), (oldest.Length, oldest[0].Attempts[0]));

        await history.TrimAsync(
            new Dictionary<JobId, HistoryPolicy> { [Backup] = HistoryPolicy.Default },
            Noon,
            1,
            default
        );
        Assert.Equal(1_000, (await history.ListAsync(Backup, null, 2_000, default)).Items.Length);
        Assert.True(history.ShouldPostponeTrimming(Backup));
        clock.Advance(TimeSpan.FromMinutes(5));
        Assert.False(history.ShouldPostponeTrimming(Backup));
    }

    // When a field is added, either PackEntry must store it, or PackEntry.IsPackable must return false for results that
    // have it. RecordBatches must serialize the field too.
    [Fact]
    public void Packing_accounts_for_every_record_field() =>
        Assert.Equal(
            (
                "ExitCode ExpectedStartAt FinishedAt Id JobRevision ManualRunRequest Outcome Output PlannedAt "
                + "Reason Result RetentionPolicy StartedAt Trigger TruncatedOutputBytes Usage"
            ).Split(' '),
            typeof(AttemptRecord)
                .GetProperties()
                .Concat(typeof(AttemptResult).GetProperties())
                .Select(p => p.Name)
                .Order(StringComparer.Ordinal)
        );

    private static AttemptRecord PackableAttempt(int second, JobId? job = null) =>
        Attempt(Noon.AddSeconds(second), job, output: "");

    private static async Task<List<Pack>> ReadPacksAsync(IRowStore rows, int bucket)
    {
        var packs = new List<Pack>();
        await foreach (var pack in rows.Packs.ReadAsync(bucket, Pack.MinDueTime, Pack.MaxDueTime, default))
            packs.Add(pack);
        return packs;
    }

    private PackedHistory WithPacking(IRowStore rows) =>
        new(rows, clock) { PackingRule = new PackingRule(0, () => Task.FromResult(true), clock) };

    private async Task<IRowStore> OpenAsync(string kind, long maxBytes = 100_000_000)
    {
        var name = Guid.NewGuid().ToString("n");
        var inEtcd = $"{etcd.Server.EndpointsSetting}\nakka.persistence.etcd.key-prefix = \"{name}/\"";
        IRowStore rows = kind switch
        {
            "sqlite" => SqlExecutionStore.CreateForSqlite(folder.CreateSubdirectory(name).FullName, maxBytes),
            "postgresql" => SqlExecutionStore.CreateForPostgreSql(await postgres.CreateDatabaseAsync(), maxBytes),
            _ => new EtcdExecutionStore(
                EtcdStoreOptions.ReadSettings(ConfigurationFactory.ParseString(inEtcd)),
                maxBytes,
                TimeProvider.System
            ),
        };
        await rows.InitializeAsync(default);
        return rows;
    }
}

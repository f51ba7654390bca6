using System.Collections;
using Dcron.Actors.History.Packs;
using Dcron.Core.Audit;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Node.Configuration;
using Dcron.Runners.Sidecars;
using Dcron.Storage;
using Dcron.Storage.Copy;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Factories;
using Dcron.Storage.Managed;
using Dcron.Storage.Sql;
using Dcron.SystemTests.EndToEnd;
using Dcron.SystemTests.StoredData;
using Microsoft.Data.Sqlite;

namespace Dcron.SystemTests.Storage;

/// <summary>Tests copying the data that a released version had stored when it was killed.</summary>
public sealed class StoreCopySpec(SharedPostgres postgres) : IAsyncLifetime
{
    private static readonly JobId MovedJob = JobId.Parse("moved");
    private static readonly string LongOutput = string.Concat(Enumerable.Repeat("größer 😀\n", 90_000));

    private ArchivedStore source = null!;

    public async ValueTask InitializeAsync()
    {
        source = await ArchivedStore.StartAsync("sqlite", postgres);
        await source.UnpackAsync(Repository.PathOf("tests/Dcron.System.Tests/StoredData/1/sqlite.zip"));
    }

    public async ValueTask DisposeAsync()
    {
        await EtcdProcess.StopOrphanAsync(new StoreFolder(source.DataDir));
        await source.DisposeAsync();
    }

    [Fact]
    public async Task A_node_migrated_to_a_managed_etcd_returns_the_same_responses()
    {
        var ports = FreePorts.Next(4);
        string[] store =
        [
            "dcron.store.etcd.run=on",
            $"dcron.store.etcd.client-port={ports[2]}",
            $"dcron.store.etcd.peer-port={ports[3]}",
        ];
        Assert.Contains(
            "dcron store copy",
            Assert
                .Throws<StartException>(() =>
                    SqliteFolder.EnsureMigrationStateMatchesConfig(LoadConfig(source, store).Storage)
                )
                .Message,
            StringComparison.Ordinal
        );

        var copy = await CliRun.RunAsync([
            "store",
            "copy",
            "--data-dir",
            source.DataDir,
            $"--set=dcron.node.name={StoredJobs.Node}",
            .. store.Select(s => $"--set={s}"),
        ]);

        Assert.True(copy.ExitCode == 0, copy.Error);
        Assert.Contains($"was migrated to etcd at https://127.0.0.1:{ports[2]}", copy.Out, StringComparison.Ordinal);
        await using var node = TestNode.Start(
            StoredJobs.Node,
            ports[0],
            ports[1],
            source.DataDir,
            [.. StoredJobs.Settings, .. store],
            TestNode.ConfigPath("single.conf")
        );
        await node.UntilReadyAsync();
        var stored = await StoredAnswers.ReadAsync(source.ResponsesFile);
        Assert.Empty(stored.FindChanges(await StoredAnswers.FetchAsync(node, stored.Paths)));
        Assert.Contains(
            "cannot tolerate a failure yet",
            $"{await node.GetAsync("/health/ready")}",
            StringComparison.Ordinal
        );
        await AssertFailsAsync("Stop the node", () => CopyAsync(LoadConfig(source, store)));

        await node.SignalAsync("KILL");
        await Until.TrueAsync("the node is dead", () => node.HasExited);
        Assert.NotNull(SidecarProcess.Find(new StoreFolder(source.DataDir).PidFile));
    }

    [Theory]
    [InlineData("etcd")]
    [InlineData("postgresql")]
    public async Task An_interrupted_copy_blocks_node_startup_and_a_retry_copies_everything(string kind)
    {
        await using var server = await ArchivedStore.StartAsync(kind, postgres);
        var to = LoadConfig(server);
        await AddEdgeCasesAsync();

        using var interrupt = new CancellationTokenSource();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            new StoreCopy(to.Storage, new TriggerWriter("Verified the journal", interrupt.Cancel)).RunAsync(
                interrupt.Token
            )
        );
        await AssertFailsAsync("Run 'dcron store copy' on that node again", () =>
            StoreCheck.RunAsync(to.Storage, default)
        );
        await AssertFailsAsync("contains an incomplete copy of", () => CopyAsync(to with { Name = "other" }));
        SqliteFolder.EnsureMigrationStateMatchesConfig(LoadConfig(source).Storage);

        var differs = new TriggerWriter("Verified the journal", () =>
            ExecuteSql("history.db", "UPDATE dcron_attempts SET output = output || '!' WHERE job = 'moved'")
        );
        await AssertFailsAsync("Verification failed: the execution moved", () =>
            new StoreCopy(to.Storage, differs).RunAsync(default)
        );

        Assert.Contains("starting over", await CopyAsync(to), StringComparison.Ordinal);
        await StoreCheck.RunAsync(to.Storage, default);
        await AssertEdgeCasesCopiedAsync(to);
        Assert.Contains(
            "would run twice",
            Assert
                .Throws<StartException>(() =>
                    SqliteFolder.EnsureMigrationStateMatchesConfig(LoadConfig(source).Storage)
                )
                .Message,
            StringComparison.Ordinal
        );
        Assert.StartsWith($"{StoredJobs.Node} was migrated", await CopyAsync(to), StringComparison.Ordinal);

        File.Delete(new SqliteFolder(source.DataDir).MigratedMarkerFile);
        await AssertFailsAsync("is not empty", () => CopyAsync(to));
        await StoreCheck.RunAsync(to.Storage, default);
    }

    [Fact]
    public async Task Reports_failed_preconditions_before_touching_a_store()
    {
        var to = LoadConfig(
            source,
            "dcron.store.etcd.run=on",
            "dcron.history.etcd.max-size=1MiB",
            $"dcron.store.etcd.program={source.Folder}/none"
        );
        await AddEdgeCasesAsync();

        await AssertFailsAsync("do not specify a target store", () => CopyAsync(LoadConfig(source)));
        await AssertFailsAsync("--data-dir", () => CopyAsync(to with { DataDir = source.Folder }));
        using (SqliteFolder.HoldJournalOpen(LoadConfig(source).Storage))
            await AssertFailsAsync("Stop the node", () => CopyAsync(to));
        await AssertFailsAsync("Raise dcron.history.etcd.max-size", () => CopyAsync(to));
        Assert.False(Directory.Exists(new StoreFolder(source.DataDir).Root));

        var run = await CliRun.RunAsync(["store", "copy", "--dcrond", Path.Combine(source.Folder, "none")]);
        Assert.Equal(2, run.ExitCode);
        Assert.Contains("set the path with --dcrond", run.Error, StringComparison.Ordinal);
    }

    private static async Task<string> CopyAsync(NodeConfig to)
    {
        await using var said = new StringWriter();
        await new StoreCopy(to.Storage, said).RunAsync(default);
        return said.ToString();
    }

    private static AttemptRecord PackedAttempt(int second) =>
        Records.Attempt(Records.Noon.AddSeconds(second), JobId.Parse("packed"), output: "");

    private static async Task AssertFailsAsync(string words, Func<Task> act)
    {
        var said = (await Assert.ThrowsAsync<StartException>(act)).Message;
        Assert.True(said.Contains(words, StringComparison.Ordinal), said);
    }

    private static async Task AssertEdgeCasesCopiedAsync(NodeConfig to)
    {
        await using var journal = new TargetJournal(to.Storage);
        var (events, highest) = await journal.ReadEventsAsync("of/a later release", 0, long.MaxValue, default);
        Assert.Equal(Enumerable.Range(51, 450).Select(n => (long)n), events.Select(e => e.SequenceNr));
        Assert.All(events, e => Assert.True(new RawPayload("unknown", [0, 255]).IsSameAs(e.Payload)));
        (events, highest) = await journal.ReadEventsAsync("emptied", 0, long.MaxValue, default);
        Assert.Equal((0, 7), (events.Count, highest));
        Assert.True(
            new RawPayload("large", new byte[2_000_000]).IsSameAs(
                (await journal.LoadSnapshotAsync("emptied", 7, default))?.Snapshot
            )
        );

        var history = HistoryStore.Create(to.Storage);
        await using var opened = (IAsyncDisposable)history;
        Assert.Equal(
            LongOutput + "!",
            (await history.FindAsync(Records.Attempt(Records.Noon, MovedJob).Id.Execution, default))?.Attempts[0].Output
        );
        var packed = await history.ReadRangeAsync(
            JobId.Parse("packed"),
            Records.Noon.AddDays(-1),
            Records.Noon.AddDays(1),
            default
        );
        Assert.Equal([PackedAttempt(1), PackedAttempt(2)], packed.Executions.SelectMany(e => e.Attempts));
        Assert.Equal(Records.Noon, packed.TrimmedThrough);
        var range = await history.ReadRangeAsync(MovedJob, Records.Noon, Records.Noon.AddDays(1), default);
        Assert.Equal(
            ("paused", 1000L),
            (Assert.Single(range.Skips).Reason, range.TrimmedThrough!.Value.ToUnixTimeMilliseconds())
        );

        await using var audit = AuditStore.Create(to.Storage);
        Assert.Equal(60, (await audit.ReadAsync("job/moved", null, 100, default)).Count);
    }

    // Replaces the bulk data, which another test copies, with records that are hard to copy.
    private async Task AddEdgeCasesAsync()
    {
        ExecuteSql(
            "journal.db",
            """
            DELETE FROM journal WHERE persistence_id LIKE 'partition-%';
            DELETE FROM snapshot WHERE persistence_id LIKE 'partition-%';
            WITH RECURSIVE numbers(n) AS (SELECT 50 UNION SELECT n + 1 FROM numbers WHERE n < 500)
            INSERT INTO journal (created, deleted, persistence_id, sequence_number, message, manifest, identifier, writer_uuid)
            SELECT 1, n = 50, 'of/a later release', n, x'00ff', 'unknown', 4707, 'writer' || (n % 2) FROM numbers
            UNION SELECT 1, 1, 'emptied', 7, x'', 'unknown', 4707, 'writer';
            INSERT INTO snapshot VALUES ('emptied', 7, 638844534137181711, zeroblob(2000000), 'large', 4707)
            """
        );

        // Format 4 exists only in SQLite, so the target must not be given it.
        await using var history = await Format4Spec.MigrateAsync(SqlExecutionStore.CreateForSqlite(source.DataDir));
        var skip = Records.Skip(Records.Noon, Records.Noon.AddHours(1), job: MovedJob);
        await history.WriteAsync([Records.Attempt(Records.Noon, MovedJob, output: LongOutput)], [skip], default);
        var packing = new PackedHistory(history, TimeProvider.System)
        {
            PackingRule = new(0, () => Task.FromResult(true), TimeProvider.System),
        };
        await packing.WriteAsync([PackedAttempt(0), PackedAttempt(1)], [], default);
        await packing.RunMaintenanceAsync(default);
        await packing.WriteAsync([PackedAttempt(2)], [], default);
        await packing.TrimAsync(
            new Dictionary<JobId, HistoryPolicy> { [JobId.Parse("packed")] = new(2, null) },
            Records.Noon,
            1,
            default
        );
        ExecuteSql(
            "history.db",
            "INSERT INTO dcron_trimmed VALUES ('moved', 1000); DELETE FROM dcron_attempts WHERE job <> 'moved'"
        );

        await using var audit = AuditStore.Create(LoadConfig(source).Storage);
        var entry = new AuditEntry(new AuditCaller("token", "admin", "", "", "api"), "job.put", "job/moved")
        {
            At = Records.Noon,
        }.WithDoneOutcome();
        await audit.WriteAsync(
            [.. Enumerable.Range(10, 60).Select(n => entry with { Id = $"{AuditEntry.GetIdPrefix(entry.At)}-{n}" })],
            default
        );
    }

    private void ExecuteSql(string file, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Path.Combine(source.DataDir, file)};Pooling=False");
        connection.Open();
        using var command = new SqliteCommand(sql, connection);
        command.ExecuteNonQuery();
    }

    private NodeConfig LoadConfig(ArchivedStore store, params string[] more) =>
        NodeConfig.Load(
            ["single.conf", .. store.Configs],
            [$"dcron.node.name={StoredJobs.Node}", $"dcron.data-dir={source.DataDir}", .. store.Settings, .. more],
            new Hashtable()
        );

    /// <summary>Runs the action when the copy prints a line with this prefix.</summary>
    private sealed class TriggerWriter(string prefix, Action act) : StringWriter
    {
        public override void WriteLine(string? value)
        {
            if (value!.StartsWith(prefix, StringComparison.Ordinal))
                act();
        }
    }
}

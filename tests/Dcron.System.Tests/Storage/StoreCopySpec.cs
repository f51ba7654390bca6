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

/// <summary>Copies the data that a released version had stored when it was killed.</summary>
public sealed class StoreCopySpec(SharedPostgres postgres) : IAsyncLifetime
{
    private static readonly JobId Moved = JobId.Of("moved");
    private static readonly string LongOutput = string.Concat(Enumerable.Repeat("größer 😀\n", 90_000));

    private KeptStore old = null!;

    public async ValueTask InitializeAsync()
    {
        old = await KeptStore.StartAsync("sqlite", postgres);
        await old.UnpackAsync(Repository.PathOf("tests/Dcron.System.Tests/StoredData/1/sqlite.zip"));
    }

    public async ValueTask DisposeAsync()
    {
        await EtcdProcess.StopLeftAsync(new StoreFolder(old.Data));
        await old.DisposeAsync();
    }

    [Fact]
    public async Task A_node_migrated_to_a_managed_etcd_returns_the_same_responses()
    {
        var ports = FreePorts.Next(4);
        string[] store = ["dcron.store.etcd.run=on", $"dcron.store.etcd.client-port={ports[2]}", $"dcron.store.etcd.peer-port={ports[3]}"];
        Assert.Contains("dcron store copy", Assert.Throws<StartException>(() => SqliteFolder.CheckStart(On(old, store).Storage)).Message,
            StringComparison.Ordinal);

        var copy = await CliRun.OfAsync(
            ["store", "copy", "--data-dir", old.Data, $"--set=dcron.node.name={StoredJobs.Node}", .. store.Select(s => $"--set={s}")]);

        Assert.True(copy.ExitCode == 0, copy.Error);
        Assert.Contains($"was migrated to etcd at https://127.0.0.1:{ports[2]}", copy.Out, StringComparison.Ordinal);
        await using var node = TestNode.Start(StoredJobs.Node, ports[0], ports[1], old.Data, [.. StoredJobs.Settings, .. store], TestNode.Conf("single.conf"));
        await node.UntilReadyAsync();
        var stored = await StoredAnswers.ReadAsync(old.Answers);
        Assert.Empty(stored.ChangedIn(await StoredAnswers.AskAsync(node, stored.Paths)));
        Assert.Contains("cannot tolerate a failure yet", $"{await node.GetAsync("/health/ready")}", StringComparison.Ordinal);
        await RefusedAsync("Stop the node", () => CopyAsync(On(old, store)));

        await node.SignalAsync("KILL");
        await Until.TrueAsync("the node is dead", () => node.HasExited);
        Assert.NotNull(SidecarProcess.Find(new StoreFolder(old.Data).Pid));
    }

    [Theory]
    [InlineData("etcd")]
    [InlineData("postgresql")]
    public async Task An_interrupted_copy_blocks_node_startup_and_a_retry_copies_everything(string kind)
    {
        await using var server = await KeptStore.StartAsync(kind, postgres);
        var to = On(server);
        await AddAsync();

        using var interrupt = new CancellationTokenSource();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => new StoreCopy(to.Storage, new At("Verified the journal", interrupt.Cancel)).RunAsync(interrupt.Token));
        await RefusedAsync("Run 'dcron store copy' on that node again", () => StoreCheck.RunAsync(to.Storage, default));
        await RefusedAsync("contains an incomplete copy of", () => CopyAsync(to with { Name = "other" }));
        SqliteFolder.CheckStart(On(old).Storage);

        var differs = new At("Verified the journal", () => Change("history.db", "UPDATE dcron_attempts SET output = output || '!' WHERE job = 'moved'"));
        await RefusedAsync("Verification failed: the execution moved", () => new StoreCopy(to.Storage, differs).RunAsync(default));

        Assert.Contains("starting over", await CopyAsync(to), StringComparison.Ordinal);
        await StoreCheck.RunAsync(to.Storage, default);
        await HoldsWhatWasAddedAsync(to);
        Assert.Contains("would run twice", Assert.Throws<StartException>(() => SqliteFolder.CheckStart(On(old).Storage)).Message, StringComparison.Ordinal);
        Assert.StartsWith($"{StoredJobs.Node} was migrated", await CopyAsync(to), StringComparison.Ordinal);

        File.Delete(new SqliteFolder(old.Data).Moved);
        await RefusedAsync("is not empty", () => CopyAsync(to));
        await StoreCheck.RunAsync(to.Storage, default);
    }

    [Fact]
    public async Task Reports_failed_preconditions_before_touching_a_store()
    {
        var to = On(old, "dcron.store.etcd.run=on", "dcron.history.etcd.max-size=1MiB", $"dcron.store.etcd.program={old.Folder}/none");
        await AddAsync();

        await RefusedAsync("do not specify a target store", () => CopyAsync(On(old)));
        await RefusedAsync("--data-dir", () => CopyAsync(to with { DataDir = old.Folder }));
        using (SqliteFolder.Hold(On(old).Storage)) await RefusedAsync("Stop the node", () => CopyAsync(to));
        await RefusedAsync("Raise dcron.history.etcd.max-size", () => CopyAsync(to));
        Assert.False(Directory.Exists(new StoreFolder(old.Data).Root));

        var run = await CliRun.OfAsync(["store", "copy", "--dcrond", Path.Combine(old.Folder, "none")]);
        Assert.Equal(2, run.ExitCode);
        Assert.Contains("set the path with --dcrond", run.Error, StringComparison.Ordinal);
    }

    private static async Task<string> CopyAsync(NodeConfig to)
    {
        await using var said = new StringWriter();
        await new StoreCopy(to.Storage, said).RunAsync(default);
        return said.ToString();
    }

    private static AttemptRecord Packed(int second) => Records.Attempt(Records.Noon.AddSeconds(second), JobId.Of("packed"), output: "");

    private static async Task RefusedAsync(string words, Func<Task> act)
    {
        var said = (await Assert.ThrowsAsync<StartException>(act)).Message;
        Assert.True(said.Contains(words, StringComparison.Ordinal), said);
    }

    private static async Task HoldsWhatWasAddedAsync(NodeConfig to)
    {
        await using var journal = new TargetJournal(to.Storage);
        var (events, highest) = await journal.ReadAsync("of/a later release", 0, long.MaxValue, default);
        Assert.Equal(Enumerable.Range(51, 450).Select(n => (long)n), events.Select(e => e.SequenceNr));
        Assert.All(events, e => Assert.True(new Stored("unknown", [0, 255]).IsSameAs(e.Payload)));
        (events, highest) = await journal.ReadAsync("emptied", 0, long.MaxValue, default);
        Assert.Equal((0, 7), (events.Count, highest));
        Assert.True(new Stored("large", new byte[2_000_000]).IsSameAs((await journal.LoadAsync("emptied", 7, default))?.Snapshot));

        var history = HistoryStore.Of(to.Storage);
        await using var opened = (IAsyncDisposable)history;
        Assert.Equal(LongOutput + "!", (await history.FindAsync(Records.Attempt(Records.Noon, Moved).Id.Execution, default))?.Attempts[0].Output);
        var packed = await history.ReadRangeAsync(JobId.Of("packed"), Records.Noon.AddDays(-1), Records.Noon.AddDays(1), default);
        Assert.Equal([Packed(1), Packed(2)], packed.Executions.SelectMany(e => e.Attempts));
        Assert.Equal(Records.Noon, packed.TrimmedThrough);
        var range = await history.ReadRangeAsync(Moved, Records.Noon, Records.Noon.AddDays(1), default);
        Assert.Equal(("paused", 1000L), (Assert.Single(range.Skips).Reason, range.TrimmedThrough!.Value.ToUnixTimeMilliseconds()));

        await using var audit = AuditStore.Of(to.Storage);
        Assert.Equal(60, (await audit.ReadAsync("job/moved", null, 100, default)).Count);
    }

    // Replaces the bulk data, which another test copies, with records that are hard to copy.
    private async Task AddAsync()
    {
        Change("journal.db", """
            DELETE FROM journal WHERE persistence_id LIKE 'partition-%';
            DELETE FROM snapshot WHERE persistence_id LIKE 'partition-%';
            WITH RECURSIVE numbers(n) AS (SELECT 50 UNION SELECT n + 1 FROM numbers WHERE n < 500)
            INSERT INTO journal (created, deleted, persistence_id, sequence_number, message, manifest, identifier, writer_uuid)
            SELECT 1, n = 50, 'of/a later release', n, x'00ff', 'unknown', 4707, 'writer' || (n % 2) FROM numbers
            UNION SELECT 1, 1, 'emptied', 7, x'', 'unknown', 4707, 'writer';
            INSERT INTO snapshot VALUES ('emptied', 7, 638844534137181711, zeroblob(2000000), 'large', 4707)
            """);
        await using var history = SqlExecutionStore.OnSqlite(old.Data);
        await history.InitializeAsync(default);
        var skip = Records.Skip(Records.Noon, Records.Noon.AddHours(1), job: Moved);
        await history.WriteAsync([Records.Attempt(Records.Noon, Moved, output: LongOutput)], [skip], default);
        var packing = new PackedHistory(history, TimeProvider.System) { Rule = new(0, () => Task.FromResult(true), TimeProvider.System) };
        await packing.WriteAsync([Packed(0), Packed(1)], [], default);
        await packing.TidyAsync(default);
        await packing.WriteAsync([Packed(2)], [], default);
        await packing.TrimAsync(new Dictionary<JobId, HistoryPolicy> { [JobId.Of("packed")] = new(2, null) }, Records.Noon, 1, default);
        Change("history.db", "INSERT INTO dcron_trimmed VALUES ('moved', 1000); DELETE FROM dcron_attempts WHERE job <> 'moved'");

        await using var audit = AuditStore.Of(On(old).Storage);
        var entry = new AuditEntry(new AuditCaller("token", "admin", "", "", "api"), "job.put", "job/moved") { At = Records.Noon }.Done();
        await audit.WriteAsync([.. Enumerable.Range(10, 60).Select(n => entry with { Id = $"{AuditEntry.IdFrom(entry.At)}-{n}" })], default);
    }

    private void Change(string file, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Path.Combine(old.Data, file)};Pooling=False");
        connection.Open();
        using var command = new SqliteCommand(sql, connection);
        command.ExecuteNonQuery();
    }

    private NodeConfig On(KeptStore store, params string[] more) => NodeConfig.Load(
        ["single.conf", .. store.Configs], [$"dcron.node.name={StoredJobs.Node}", $"dcron.data-dir={old.Data}", .. store.Settings, .. more], new Hashtable());

    /// <summary>Runs the action when the copy prints a line with this prefix.</summary>
    private sealed class At(string words, Action act) : StringWriter
    {
        public override void WriteLine(string? value)
        {
            if (value!.StartsWith(words, StringComparison.Ordinal)) act();
        }
    }
}

using Dcron.Actors.Crontabs;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Crontabs;

public sealed class LocalStoreSpec : IDisposable
{
    private static readonly DateTimeOffset Noon = new(2026, 3, 2, 12, 0, 0, TimeSpan.Zero);
    private static readonly LocalState State = new(Noon, "boot", [], [], []);

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-local-").FullName;
    private readonly List<string> warnings = [];

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void The_next_process_finds_the_state_and_the_unrecorded_results()
    {
        using (var store = Open())
        {
            var head = store.Commit(State, [Result(1)], 0, readsHead: true).Head!;
            store.Commit(null, [Result(2), Result(3)], head.Through, readsHead: false);
            Assert.Throws<IOException>(Open);
        }

        using var next = Open();
        Assert.Equal(Noon, next.State!.Cursor);
        Assert.Equal([2, 3, 4], Numbers(next.Commit(null, [Result(4)], 0, readsHead: true).Head!));
    }

    [Fact]
    public void A_state_that_cannot_be_written_is_removed_and_results_wait_in_memory()
    {
        using var store = Open();
        store.Commit(State, [], 0, readsHead: false);
        var obstacle = Directory.CreateDirectory(store.StateFile + ".new");
        Directory.Delete(Path.Combine(folder, "outbox"));

        var failed = store.Commit(State with { Cursor = Noon.AddHours(1) }, [Result(1)], 0, readsHead: true);

        Assert.StartsWith($"Cannot write {store.StateFile}", failed.Problem);
        Assert.False(File.Exists(store.StateFile));
        Assert.Equal([1], Numbers(failed.Head!));
        obstacle.Delete();
        Assert.Null(store.Commit(null, [], 0, readsHead: false).Problem);
        Assert.True(File.Exists(store.StateFile));
    }

    [Fact]
    public void Corrupt_files_are_named_and_block_nothing()
    {
        using (var store = Open()) store.Commit(State, [Result(1)], 0, readsHead: false);
        foreach (var file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories)) File.WriteAllBytes(file, [0xFF, 0xFF]);

        using var next = Open();

        Assert.Null(next.State);
        Assert.Equal([2], Numbers(next.Commit(null, [Result(2)], 0, readsHead: true).Head!));
        Assert.Equal(2, warnings.Count(warning => warning.StartsWith($"Cannot read {folder}", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_full_outbox_drops_the_oldest_output_before_any_result()
    {
        var outbox = new LocalOutbox(folder, warnings.Add, bound: 20_000);
        for (var i = 1; i <= 3; i++) outbox.Add(Result(i, outputBytes: 10_000));
        Assert.Equal([10_000, 10_000, 0], outbox.ReadHead().Results.Records.Select(record => record.OutputCut));
        Assert.Empty(warnings);

        for (var i = 4; i <= 6; i++) outbox.Add(Result(i));

        Assert.Equal([3, 4, 5, 6], Numbers(outbox.ReadHead()));
        Assert.Equal(4, Directory.GetFiles(folder).Length);
        Assert.Single(warnings);
    }

    [Fact]
    public void A_backlog_is_read_in_parts_that_fit_a_message()
    {
        var outbox = new LocalOutbox(folder, warnings.Add);
        for (var i = 1; i <= 3; i++) outbox.Add(Result(i, outputBytes: 250_000));

        var first = outbox.ReadHead();
        outbox.RemoveThrough(first.Through);

        Assert.Equal([1, 2], Numbers(first));
        Assert.Equal((false, true), (first.IsAll, outbox.ReadHead().IsAll));
    }

    private static IEnumerable<int> Numbers(OutboxHead head) => head.Results.Records.Select(record => record.Id.Number);

    private static LocalResults Result(int number, int outputBytes = 1)
    {
        var (id, result) = (new AttemptId(ExecutionId.Scheduled(JobId.Of("a"), Noon), "n", number), new AttemptResult(Outcome.Succeeded, 0, "", Noon, Noon));
        return new([], [], [new AttemptRecord(id, Trigger.Schedule, 1, result, new string('x', outputBytes), 0, HistoryPolicy.Default)]);
    }

    private LocalStore Open() => new(folder, warnings.Add);
}

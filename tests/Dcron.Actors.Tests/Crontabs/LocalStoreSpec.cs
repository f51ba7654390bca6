using System.Diagnostics;
using System.Runtime.Versioning;
using Dcron.Actors.Crontabs;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Tests.Crontabs;

public sealed class LocalStoreSpec : IDisposable
{
    private static readonly DateTimeOffset Noon = new(2026, 3, 2, 12, 0, 0, TimeSpan.Zero);
    private static readonly LocalState State = new(Noon, "boot", [], [], []);

    private readonly string directory = Directory.CreateTempSubdirectory("dcron-local-").FullName;
    private readonly List<string> warnings = [];

    private string MemoryDirectory => Path.Combine(directory, "memory");

    public void Dispose() => Directory.Delete(directory, recursive: true);

    [Fact]
    public void The_next_process_finds_the_state_and_the_unrecorded_results()
    {
        using (var store = Open())
        {
            var head = store.Commit(State, [Result(1)], 0, readsHead: true).OutboxHead!;
            store.Commit(null, [Result(2), Result(3)], head.LastEntryNumber, readsHead: false);
            Assert.Throws<IOException>(Open);
        }

        using var next = Open();
        Assert.Equal(Noon, next.State!.Cursor);
        Assert.Equal([2, 3, 4], AttemptNumbers(next.Commit(null, [Result(4)], 0, readsHead: true).OutboxHead!));
    }

    [Fact]
    public void Immutable_files_do_not_stop_the_next_process()
    {
        const string Chattr = "/usr/bin/chattr";
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Linux");
        Assert.SkipUnless(Environment.IsPrivilegedProcess && File.Exists(Chattr), "needs root and chattr");
        Directory.CreateDirectory(MemoryDirectory);
        using (var first = Open())
            first.Commit(State, [], 0, readsHead: false);
        try
        {
            Assert.SkipUnless(TrySetAttribute("+i"), "needs a file system with immutable files");
            using (var second = Open())
            {
                Assert.Equal(LocalState.OutdatedBootId, second.State!.Boot);
                Assert.Throws<IOException>(Open);
                second.Commit(State with { Cursor = Noon.AddHours(1) }, [], 0, readsHead: false);
            }

            using var third = Open();
            Assert.Equal(Noon.AddHours(1), third.State!.Cursor);
        }
        finally
        {
            TrySetAttribute("-i");
        }

        bool TrySetAttribute(string change)
        {
            using var process = Process.Start(Chattr, ["-f", change, .. Directory.GetFiles(directory)]);
            process.WaitForExit();
            return process.ExitCode == 0;
        }
    }

    [Fact]
    public void State_and_results_are_saved_to_the_memory_directory_when_the_disk_fails()
    {
        SaveOnFailingDisk();

        using var next = Open();

        Assert.Equal((Noon.AddHours(1), "boot"), (next.State!.Cursor, next.State.Boot));
        Directory.Delete(next.StateFile + ".new");
        var repaired = next.Commit(next.State, [], 0, readsHead: true);
        Assert.Equal([1], AttemptNumbers(repaired.OutboxHead!));
        Assert.Null(repaired.SaveError);
        Assert.Empty(Directory.GetFiles(MemoryDirectory, "*", SearchOption.AllDirectories));
        Assert.Equal([next.StateFile], Directory.GetFiles(directory, "state*"));
    }

    [Theory]
    [InlineData("emptied")]
    [InlineData("unusable")]
    [InlineData("open to others")]
    [UnsupportedOSPlatform("windows")]
    public void After_a_disk_failure_the_state_is_marked_outdated_if_its_memory_copy_is_unusable(string memory)
    {
        if (memory == "unusable")
            File.WriteAllText(MemoryDirectory, "");
        SaveOnFailingDisk();
        if (memory == "emptied")
            Directory.Delete(MemoryDirectory, recursive: true);
        if (memory == "open to others")
            File.SetUnixFileMode(Assert.Single(Directory.GetDirectories(MemoryDirectory)), (UnixFileMode)0b111_111_111);

        using var next = Open();

        Assert.Equal((Noon, LocalState.OutdatedBootId), (next.State!.Cursor, next.State.Boot));
    }

    [Fact]
    public void Corrupt_files_are_logged_and_ignored()
    {
        using (var store = Open())
            store.Commit(State, [Result(1)], 0, readsHead: false);
        foreach (var file in Directory.GetFiles(directory, "*", SearchOption.AllDirectories))
            File.WriteAllBytes(file, [0xFF, 0xFF]);

        using var next = Open();

        Assert.Null(next.State);
        Assert.Equal([2], AttemptNumbers(next.Commit(null, [Result(2)], 0, readsHead: true).OutboxHead!));
        Assert.Equal(
            2,
            warnings.Count(warning => warning.StartsWith($"Cannot read {directory}", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void A_full_outbox_drops_the_oldest_output_before_any_result()
    {
        var outbox = new LocalOutbox(directory, warnings.Add, bound: 20_000);
        for (var i = 1; i <= 3; i++)
            outbox.Add(Result(i, outputBytes: 10_000));
        Assert.Equal(
            [10_000, 10_000, 0],
            outbox.ReadOldestBatch().Results.Records.Select(record => record.TruncatedOutputBytes)
        );
        Assert.Empty(warnings);

        for (var i = 4; i <= 6; i++)
            outbox.Add(Result(i));

        Assert.Equal([3, 4, 5, 6], AttemptNumbers(outbox.ReadOldestBatch()));
        Assert.Equal(4, Directory.GetFiles(directory).Length);
        Assert.Single(warnings);
    }

    [Fact]
    public void A_backlog_is_read_in_parts_that_fit_a_message()
    {
        var outbox = new LocalOutbox(directory, warnings.Add);
        for (var i = 1; i <= 3; i++)
            outbox.Add(Result(i, outputBytes: 250_000));

        var first = outbox.ReadOldestBatch();
        outbox.RemoveEntriesThrough(first.LastEntryNumber);

        Assert.Equal([1, 2], AttemptNumbers(first));
        Assert.Equal((false, true), (first.IncludesAllEntries, outbox.ReadOldestBatch().IncludesAllEntries));
    }

    private void SaveOnFailingDisk()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs Unix");
        using var store = Open();
        store.Commit(State, [], 0, readsHead: false);
        Directory.CreateDirectory(store.StateFile + ".new");
        Directory.Delete(Path.Combine(directory, "outbox"));

        var failed = store.Commit(State with { Cursor = Noon.AddHours(1) }, [Result(1)], 0, readsHead: true);

        Assert.StartsWith($"Cannot write {store.StateFile}. Lines still run", failed.SaveError);
        Assert.Equal([1], AttemptNumbers(failed.OutboxHead!));
        // The stale state file must be deleted, because release 0.3.0 would treat it as current.
        Assert.False(File.Exists(store.StateFile));
    }

    private static IEnumerable<int> AttemptNumbers(OutboxHead head) =>
        head.Results.Records.Select(record => record.Id.Number);

    private static LocalResults Result(int number, int outputBytes = 1)
    {
        var id = new AttemptId(ExecutionId.Scheduled(JobId.Parse("a"), Noon), "n", number);
        var result = new AttemptResult(Outcome.Succeeded, 0, "", Noon, Noon);
        return new(
            [],
            [],
            [new AttemptRecord(id, Trigger.Schedule, 1, result, new string('x', outputBytes), 0, HistoryPolicy.Default)]
        );
    }

    private LocalStore Open() =>
        new(directory, new FallbackFolder(directory) { ParentDirectory = MemoryDirectory }, warnings.Add);
}

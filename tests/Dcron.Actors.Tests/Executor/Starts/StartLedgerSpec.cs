using System.Diagnostics;
using Akka.Event;
using Dcron.Actors.Executor.Starts;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Tests.Executor.Starts;

/// <summary>Each process of a node reads the start ledger that the previous one wrote.</summary>
public sealed class StartLedgerSpec : IDisposable
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly Incarnation First = new(-7);
    private static readonly Incarnation Second = new(8);

    private readonly string directory = Directory.CreateTempSubdirectory("dcron-starts").FullName;
    private readonly List<StartLedger> successors = [];

    private string LedgerPath => Path.Combine(directory, "n1.starts");

    public void Dispose()
    {
        // Windows cannot delete an open file.
        foreach (var ledger in successors)
            ledger.Dispose();
        Directory.Delete(directory, recursive: true);
    }

    [Fact]
    public void The_next_process_recovers_unacknowledged_starts_and_results()
    {
        using var ledger = Open(First);
        ledger.TryRecordStarts([CreateDueStart("a"), CreateDueStart("b"), CreateDueStart("c")]);
        ledger.RecordResult(Attempt("b").Id, Result);
        ledger.RecordResult(Attempt("c").Id, Result);
        ledger.RecordResultAcknowledged(Attempt("c").Id);
        ledger.Flush();

        using var next = OpenAfterSimulatedCrash();

        Assert.Equal([First], next.Predecessors);
        Assert.Equal([Attempt("a"), Attempt("b") with { Result = Result }], next.InheritedUnsettledAttempts);
    }

    [Fact]
    public void The_first_process_has_no_predecessors_or_attempts()
    {
        using var ledger = Open(First);

        Assert.Empty(ledger.Predecessors);
        Assert.Empty(ledger.InheritedUnsettledAttempts);
    }

    [Fact]
    public void Records_an_attempts_process_and_detects_whether_it_is_alive()
    {
        // Either program waits for input until it is killed.
        var program = OperatingSystem.IsWindows() ? "cmd.exe" : "cat";
        using var work = Process.Start(
            new ProcessStartInfo(program)
            {
                UseShellExecute = false,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            }
        )!;
        using var ledger = Open(First);
        ledger.TryRecordStarts([CreateDueStart("a")]);
        ledger.RecordProcess(Attempt("a").Id, work.Id);

        var process = Assert.Single(OpenAfterSimulatedCrash().InheritedUnsettledAttempts).Process;
        Assert.True(process!.Value.IsAlive);
        work.Kill();
        work.WaitForExit();
        Assert.False(process.Value.IsAlive);
        Assert.False((process.Value with { Pid = Environment.ProcessId }).IsAlive);
    }

    [Fact]
    public void Ignores_a_partially_written_start_record()
    {
        using (var ledger = Open(First))
            ledger.TryRecordStarts([CreateDueStart("a")]);
        System.IO.File.AppendAllText(LedgerPath, "S\tb.20261124T120000Z/n1/1\t17");

        Assert.Equal([Attempt("a")], OpenAsSuccessor().InheritedUnsettledAttempts);
    }

    [Fact]
    public void Discards_records_from_an_earlier_boot()
    {
        using (var ledger = Open(First))
            ledger.TryRecordStarts([CreateDueStart("a")]);
        using (var ledger = Open(Second, boot: "another"))
            Assert.Empty(ledger.Predecessors);

        using var third = Open(new Incarnation(9), boot: "another");

        Assert.Equal([Second], third.Predecessors);
        Assert.Empty(third.InheritedUnsettledAttempts);
    }

    [Theory]
    [InlineData("something else\n")]
    [InlineData("N\t7\tboot\nS\tnothing\t1\t1\t1\t1\t-\n")]
    [InlineData("N\t7\tboot\nS\ta.20261124T120000Z/n1/1\tnoon\t1\t1\t1\t-\n")]
    public void Starts_empty_if_the_file_is_corrupt(string text)
    {
        System.IO.File.WriteAllText(LedgerPath, text);

        using var ledger = Open(First);

        Assert.Empty(ledger.Predecessors);
        Assert.Empty(ledger.InheritedUnsettledAttempts);
        ledger.TryRecordStarts([CreateDueStart("a")]);
        ledger.Dispose();
        Assert.Single(OpenAsSuccessor().InheritedUnsettledAttempts);
    }

    [Fact]
    public void Locks_out_a_second_process_of_the_node()
    {
        using var ledger = Open(First);

        var e = Assert.Throws<StartLedgerException>(() => Open(Second));
        Assert.Contains(LedgerPath, e.Message);
        Assert.Contains("already running", e.Message);
    }

    [Fact]
    public void The_file_stays_small_as_attempts_are_settled()
    {
        using var ledger = Open(First);
        for (var i = 0; i < 40_000; i++)
        {
            ledger.TryRecordStarts([CreateDueStart($"a{i}")]);
            if (i < 39_990)
                ledger.RecordResultAcknowledged(Attempt($"a{i}").Id);
            if (i % 1000 == 0)
                ledger.Flush();
        }

        ledger.Flush();
        ledger.Dispose();

        Assert.InRange(new FileInfo(LedgerPath).Length, 1, 4_000_000);
        Assert.Equal(10, OpenAsSuccessor().InheritedUnsettledAttempts.Length);
    }

    [Fact]
    public void Deletes_an_unwritable_file_so_that_no_successor_trusts_it()
    {
        var disk = new MemoryStream();
        using var ledger = StartLedger.Open(LedgerPath, First, "boot", NoLogger.Instance, _ => disk);
        ledger.TryRecordStarts([CreateDueStart("a")]);
        disk.Dispose();

        ledger.TryRecordStarts([CreateDueStart("b")]);

        Assert.True(ledger.MayStartAttempts);
        Assert.False(System.IO.File.Exists(LedgerPath));
        ledger.Dispose();
        Assert.Empty(OpenAsSuccessor().Predecessors);
    }

    [Fact]
    public void Blocks_starts_if_the_file_can_be_neither_written_nor_deleted()
    {
        var disk = new MemoryStream();
        using var ledger = StartLedger.Open(LedgerPath, First, "boot", NoLogger.Instance, _ => disk);
        Assert.True(ledger.TryRecordStarts([CreateDueStart("a")]));
        disk.Dispose();
        System.IO.File.Delete(LedgerPath);
        Directory.CreateDirectory(LedgerPath);

        Assert.False(ledger.TryRecordStarts([CreateDueStart("b")]));
        Assert.False(ledger.MayStartAttempts);
        Assert.False(ledger.TryRecordStarts([CreateDueStart("c")]));
    }

    [Fact]
    public void Records_all_starts_in_the_fallback_directory_until_the_disk_is_repaired()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs Unix");
        var disk = new MemoryStream();
        var fallback = new FallbackFolder(directory) { ParentDirectory = directory };
        using (
            var ledger = StartLedger.Open(
                LedgerPath,
                First,
                "boot",
                NoLogger.Instance,
                to => to == LedgerPath ? disk : new FileStream(to, FileMode.Append),
                fallback
            )
        )
        {
            ledger.TryRecordStarts([CreateDueStart("a")]);
            disk.Dispose();
            Directory.CreateDirectory(LedgerPath + ".new");

            Assert.True(ledger.TryRecordStarts([CreateDueStart("b")]));
            Assert.True(ledger.TryRecordStarts([CreateDueStart("c")]));
            ledger.Flush();
            Assert.False(System.IO.File.Exists(LedgerPath));
        }

        Directory.Delete(LedgerPath + ".new");
        StartLedger.Open(LedgerPath, new Incarnation(9), "boot", NoLogger.Instance, fallback: fallback).Dispose();

        using var next = OpenAsSuccessor();
        Assert.Equal([First, new Incarnation(9)], next.Predecessors);
        Assert.Equal([Attempt("a"), Attempt("b"), Attempt("c")], next.InheritedUnsettledAttempts);
        Assert.Empty(Directory.GetFiles(fallback.GetOrCreatePath()));
    }

    [Fact]
    public void Without_a_file_path_allows_starts_and_records_nothing()
    {
        using var ledger = StartLedger.Open(null, First, "boot", NoLogger.Instance);
        ledger.TryRecordStarts([CreateDueStart("a")]);
        ledger.RecordResult(Attempt("a").Id, Result);
        ledger.RecordResultAcknowledged(Attempt("a").Id);
        ledger.Flush();

        Assert.True(ledger.MayStartAttempts);
        Assert.Empty(ledger.InheritedUnsettledAttempts);
    }

    private static AttemptResult Result => new(Outcome.Failed, 3, "it said:\n\t100 % wrong", Noon, Noon.AddSeconds(2));

    private static StartedAttempt Attempt(string job) =>
        new(
            new AttemptId(new ExecutionId(JobId.Parse(job), Noon, job == "b" ? "m1" : ""), "n1", 2),
            Noon,
            Trigger.CatchUp,
            4,
            new HistoryPolicy(10, TimeSpan.FromDays(2))
        );

    private static DueAttemptStart CreateDueStart(string job) =>
        new(
            new ArmedAttempt(
                Attempt(job).Id,
                Noon,
                Attempt(job).Trigger,
                Attempt(job).JobRevision,
                new NoopWork(),
                null,
                TimeSpan.Zero,
                Attempt(job).Retention
            ),
            Noon
        );

    private StartLedger Open(Incarnation self, string boot = "boot") =>
        StartLedger.Open(LedgerPath, self, boot, NoLogger.Instance);

    private StartLedger OpenAsSuccessor()
    {
        successors.Add(Open(Second));
        return successors[^1];
    }

    // Opens a copy of the ledger file. The copy has the content that a crash would leave behind, and is not locked.
    private StartLedger OpenAfterSimulatedCrash()
    {
        System.IO.File.Copy(LedgerPath, LedgerPath + ".left");
        successors.Add(StartLedger.Open(LedgerPath + ".left", Second, "boot", NoLogger.Instance));
        return successors[^1];
    }
}

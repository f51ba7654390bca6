using System.Runtime.Versioning;
using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Executor;
using Dcron.Actors.Executor.Starts;
using Dcron.Actors.Settings;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim;
using Dcron.Runners.Tests;

namespace Dcron.Actors.Tests.Executor;

/// <summary>An executor with <c>orphans = adopt</c> that finds commands in the shim of an earlier process.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class ExecutorAdoptionSpec(ITestOutputHelper output) : ExecutorTest(output)
{
    private static readonly Incarnation Owner = new(100);
    private static readonly ArmedAttempt NonExclusive = Attempt("free", Noon),
        Exclusive = Attempt("exclusive", Noon) with { Exclusive = true };

    private readonly string directory = System.IO.Directory.CreateTempSubdirectory("dcron-held").FullName;

    [Fact]
    public async Task Reports_the_process_that_started_an_adopted_command_even_after_a_crash_loop()
    {
        var shim = CreateShimWithCommands(NonExclusive);
        for (var i = 1; i <= 60; i++)
            OpenLedger(new Incarnation(Owner.Value + i)).Dispose();
        using (var last = OpenLedger(new Incarnation(Owner.Value + 61)))
            Assert.DoesNotContain(Owner, last.Predecessors);
        var executor = await StartAdoptingExecutorAsync();

        var report = await SendHelloAsync(executor, 1, awaitsReturn: true);

        Assert.Contains(Owner, report.Predecessors);
        Assert.Equal([new LedgerEntry(NonExclusive.Id, LedgerPhase.Running, Noon) { Adopted = true }], report.Entries);
        await AssertRestartStopsNothingAsync(executor, shim);
    }

    [Fact]
    public async Task A_restart_leaves_commands_running_if_the_scheduler_will_wait_for_the_node_to_return()
    {
        var shim = CreateShimWithCommands(NonExclusive, Exclusive);
        var executor = await StartAdoptingExecutorAsync();

        await SendHelloAsync(executor, 1, awaitsReturn: true);

        Assert.Equal(2, await GetAdoptableCountAsync(executor));
        await AssertRestartStopsNothingAsync(executor, shim);
    }

    [Fact]
    public async Task Terminates_adopted_exclusive_commands_under_an_older_scheduler()
    {
        var shim = CreateShimWithCommands(NonExclusive, Exclusive);
        var executor = await StartAdoptingExecutorAsync();

        await SendHelloAsync(executor, 1, awaitsReturn: false);

        var batch = await Scheduler.FishForMessageAsync<ReportBatch>(told =>
            told.Reports.OfType<Report.Finished>().Any()
        );
        var finished = Assert.Single(batch.Reports.OfType<Report.Finished>());
        Assert.Equal((Exclusive.Id, Outcome.Lost), (finished.Attempt, finished.Result.Outcome));
        Assert.Equal([(Exclusive.Id, Outcome.Lost)], shim.Stops);
    }

    [Fact]
    public async Task A_restart_drains_running_attempts_if_the_scheduler_runs_an_older_release()
    {
        var shim = CreateShimWithCommands(NonExclusive);
        var executor = await StartAdoptingExecutorAsync();
        await SendHelloAsync(executor, 1, awaitsReturn: false);
        Assert.Equal(0, await GetAdoptableCountAsync(executor));
        var shutdown = CreateTestProbe();

        executor.Tell(StopWork.ForRestart, shutdown.Ref);
        await WaitUntilIdleAsync(executor);

        await AssertNoMessageAsync(shutdown);
        executor.Tell(EndAll.Instance);
        await Runs.Until(() => shim.Stops.Count > 0, "the command is stopped after the drain timeout");
        Assert.Equal([(NonExclusive.Id, Outcome.Lost)], shim.Stops);
    }

    protected override void AfterAll()
    {
        _ = Shims?.DetachAsync();
        base.AfterAll();
        System.IO.Directory.Delete(directory, recursive: true);
    }

    private ScriptedShim CreateShimWithCommands(params ArmedAttempt[] commands)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs shims");
        // These specs start no command, so the executor's own shim need not work.
        Settings = Settings with
        {
            StartLedgerPath = Path.Combine(directory, "n1.starts"),
            OrphanedCommandPolicy = OrphanPolicy.Adopt,
            ShimCommandLine = ["/usr/bin/false"],
        };
        using var ledger = OpenLedger(Owner);
        ledger.TryRecordStarts([.. commands.Select(command => new DueAttemptStart(command, Noon))]);
        return new ScriptedShim(Settings.ShimFolder!, Owner, commands);
    }

    private StartLedger OpenLedger(Incarnation process) =>
        StartLedger.Open(Settings.StartLedgerPath, process, BootId.GetCurrent(Clock, BootClock), NoLogger.Instance);

    private async Task<IActorRef> StartAdoptingExecutorAsync()
    {
        Shims = new Shims(
            new ShimOptions(Settings.ShimCommandLine, "n1", Self, Settings.ShimFolder, IsAdoptionEnabled: false),
            Clock,
            BootClock,
            _ => { }
        );
        await Shims.OpenAsync().WaitAsync(Patience, TimeProvider.System);
        return Start();
    }

    private async Task<int> GetAdoptableCountAsync(IActorRef executor)
    {
        await AdvanceAsync(executor, TimeSpan.FromSeconds(1));
        return (await Directory.FishForMessageAsync<PulseRequest>(pulse => pulse.Clock > Noon)).Adoptable;
    }

    private async Task AssertRestartStopsNothingAsync(IActorRef executor, ScriptedShim shim)
    {
        await executor.Ask<WorkStopped>(StopWork.ForRestart, Patience);
        await shim.Detached.WaitAsync(Patience, TimeProvider.System);
        Assert.Empty(shim.Stops);
    }
}

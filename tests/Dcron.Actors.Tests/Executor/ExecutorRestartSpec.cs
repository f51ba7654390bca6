using Akka.Actor;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;

namespace Dcron.Actors.Tests.Executor;

/// <summary>An executor's next process after a crash.</summary>
public sealed class ExecutorRestartSpec : ExecutorTest
{
    private static readonly Incarnation Next = new(8);

    private readonly string directory = System.IO.Directory.CreateTempSubdirectory("dcron-restart").FullName;

    public ExecutorRestartSpec(ITestOutputHelper output)
        : base(output) => Settings = Settings with { StartLedgerPath = Path.Combine(directory, "n1.starts") };

    [Fact]
    public async Task The_next_process_reports_only_the_attempts_that_had_started()
    {
        var executor = await StartConnectedAsync();
        var running = Attempt("running", Noon);
        await StartAttemptAsync(executor, running);
        await SendOrdersAsync(executor, new Order.Arm(Attempt("later", Due)));

        var next = await RestartAsync(executor);
        var report = await SendHelloToNextProcessAsync(next);

        Assert.Equal([Self], report.Predecessors);
        Assert.Equal([new LedgerEntry(running.Id, LedgerPhase.Finished, Noon)], report.Entries);
        var result = await ExpectResultAsync();
        Assert.Equal((Outcome.Lost, Noon), (result.Outcome, result.StartedAt));
        Assert.Contains("crashed while it ran", result.Reason);
        var record = Assert.Single((await History.ExpectMsgAsync<RecordAttempts>()).Records);
        Assert.Equal(
            (running.Id, Outcome.Lost, running.Revision, running.History),
            (record.Id, record.Result.Outcome, record.JobRevision, record.RetentionPolicy)
        );
    }

    [Fact]
    public async Task The_next_process_resends_an_unacknowledged_result()
    {
        var executor = await StartConnectedAsync();
        var run = await StartAttemptAsync(executor, Attempt("a", Noon));
        run.Complete(RunEnd.Failed("exit code 3", 3));
        var told = await ExpectResultAsync();

        var next = await RestartAsync(executor);
        await SendHelloToNextProcessAsync(next);

        Assert.Equal(told, await ExpectResultAsync());
    }

    [Fact]
    public async Task The_next_process_forgets_a_fully_acknowledged_attempt()
    {
        var executor = await StartConnectedAsync();
        var attempt = Attempt("a", Noon, new NoopWork());
        await GrantLeaseAsync(executor);
        await SendOrdersAsync(executor, new Order.Arm(attempt));
        await ExpectResultAsync();
        executor.Tell(new AttemptsRecorded(Self, (await History.ExpectMsgAsync<RecordAttempts>()).BatchNumber));
        await SendOrdersAsync(executor, new Order.Acknowledge(attempt.Id));

        var next = await RestartAsync(executor);

        Assert.Empty((await SendHelloToNextProcessAsync(next)).Entries);
    }

    [Fact]
    public async Task The_next_process_does_not_rerun_a_started_attempt_when_rearmed()
    {
        var executor = await StartConnectedAsync();
        var attempt = Attempt("a", Noon);
        await StartAttemptAsync(executor, attempt);

        var next = await RestartAsync(executor);
        await SendHelloToNextProcessAsync(next);
        await ExpectResultAsync();
        next.Tell(new Pulse(1, Next, BootClock.ElapsedMilliseconds));
        next.Tell(new OrderBatch(2, Next, 1, [new Order.Arm(attempt)]), Scheduler.Ref);
        await Scheduler.ExpectMsgAsync<OrdersTaken>();
        await WaitUntilIdleAsync(next);

        Assert.Equal(1, Runner.StartedCount);
    }

    protected override void AfterAll()
    {
        // The executor holds the start ledger open, and Windows cannot delete an open file.
        Shutdown(Sys);
        base.AfterAll();
        System.IO.Directory.Delete(directory, recursive: true);
    }

    private async Task<IActorRef> RestartAsync(IActorRef executor)
    {
        await WatchAsync(executor);
        Sys.Stop(executor);
        await ExpectTerminatedAsync(executor);
        return Start(Next);
    }

    private async Task<LedgerReport> SendHelloToNextProcessAsync(IActorRef executor)
    {
        executor.Tell(new Hello(2, Next, Session: 12), Scheduler.Ref);
        return await Scheduler.ExpectMsgAsync<LedgerReport>();
    }
}

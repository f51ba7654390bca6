using Akka.Actor;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;
using Dcron.Runners.Attempts;

namespace Dcron.Actors.Tests.Executor;

/// <summary>How attempts finish, and which acknowledgements an executor needs before it forgets them.</summary>
public sealed class ExecutorResultsSpec(ITestOutputHelper output) : ExecutorTest(output)
{
    [Fact]
    public async Task Sends_the_result_to_the_scheduler_and_with_output_to_the_history()
    {
        var executor = await StartConnectedAsync();
        var attempt = Attempt("a", Noon);
        var run = await StartAttemptAsync(executor, attempt);
        await AdvanceAsync(executor, TimeSpan.FromMilliseconds(1500));
        run.Run.Output.Append("hello");

        run.Complete(RunEnd.Failed("exit code 3", 3));

        var result = new AttemptResult(Outcome.Failed, 3, "exit code 3", Noon, Noon.AddMilliseconds(1500));
        Assert.Equal(result, await ExpectResultAsync());
        var record = Assert.Single((await History.ExpectMsgAsync<RecordAttempts>()).Records);
        Assert.Equal(
            new AttemptRecord(attempt.Id, attempt.Trigger, attempt.Revision, result, "hello", 0, attempt.History)
            {
                ExpectedStartAt = Noon,
            },
            record
        );
    }

    [Fact]
    public async Task Stops_work_that_runs_longer_than_its_timeout()
    {
        var executor = await StartConnectedAsync();
        var run = await StartAttemptAsync(executor, Attempt("a", Noon, timeout: TimeSpan.FromSeconds(5)));

        await AdvanceAsync(executor, TimeSpan.FromSeconds(5) - TimeSpan.FromMilliseconds(1));
        Assert.False(run.IsStopped());
        await AdvanceAsync(executor, TimeSpan.FromMilliseconds(1));
        await run.WaitForStopRequestAsync();
        run.Complete(RunEnd.Failed("signal 15"));

        var result = await ExpectResultAsync();
        Assert.Equal((Outcome.TimedOut, "it ran longer than its timeout"), (result.Outcome, result.Reason));
    }

    [Fact]
    public async Task Enforces_the_timeout_without_a_lease()
    {
        var executor = await StartConnectedAsync();
        var run = await StartAttemptAsync(executor, Attempt("a", Noon, timeout: TimeSpan.FromMinutes(5)));

        await AdvanceAsync(executor, TimeSpan.FromMinutes(5));

        await run.WaitForStopRequestAsync();
    }

    [Fact]
    public async Task Reports_success_if_the_work_succeeds_after_a_stop_request()
    {
        var executor = await StartConnectedAsync();
        var run = await StartAttemptAsync(executor, Attempt("a", Noon, timeout: TimeSpan.FromSeconds(5)));
        await AdvanceAsync(executor, TimeSpan.FromSeconds(5));
        await run.WaitForStopRequestAsync();

        run.Complete(RunEnd.Succeeded(0));

        Assert.Equal(Outcome.Succeeded, (await ExpectResultAsync()).Outcome);
    }

    [Fact]
    public async Task Stops_running_work_when_it_is_killed()
    {
        var executor = await StartConnectedAsync();
        var attempt = Attempt("a", Noon);
        var run = await StartAttemptAsync(executor, attempt);

        await SendOrdersAsync(executor, new Order.Kill(attempt.Id, "somebody said so"));
        await run.WaitForStopRequestAsync();
        run.Complete(RunEnd.Failed("signal 15"));

        var result = await ExpectResultAsync();
        Assert.Equal((Outcome.Cancelled, "somebody said so"), (result.Outcome, result.Reason));
    }

    [Fact]
    public async Task Never_starts_armed_work_that_is_killed()
    {
        var executor = await StartConnectedAsync();
        var attempt = Attempt("a", Due);
        await SendOrdersAsync(executor, new Order.Arm(attempt));

        await SendOrdersAsync(executor, new Order.Kill(attempt.Id, "somebody said so"));

        var result = await ExpectResultAsync();
        Assert.Equal((Outcome.Cancelled, null), (result.Outcome, result.StartedAt));
        await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(10));
        Assert.Equal(0, Runner.StartedCount);
    }

    [Fact]
    public async Task Resends_a_result_until_the_scheduler_acknowledges_it()
    {
        var executor = await StartConnectedAsync();
        var attempt = Attempt("a", Noon);
        (await StartAttemptAsync(executor, attempt)).Complete(RunEnd.Succeeded(0));
        var result = await ExpectResultAsync();

        await AdvanceAsync(executor, TimeSpan.FromSeconds(3));
        Assert.Equal(result, await ExpectResultAsync());
        await SendOrdersAsync(executor, new Order.Acknowledge(attempt.Id));
        await AdvanceAsync(executor, TimeSpan.FromSeconds(10));

        await AssertNoMessageAsync(Scheduler);
    }

    [Fact]
    public async Task Resends_unacknowledged_results_to_a_new_scheduler()
    {
        var executor = await StartConnectedAsync();
        (await StartAttemptAsync(executor, Attempt("a", Noon))).Complete(RunEnd.Succeeded(0));
        var result = await ExpectResultAsync();

        var ledger = await SendHelloAsync(executor, 2);

        Assert.Equal(LedgerPhase.Finished, Assert.Single(ledger.Entries).Phase);
        Assert.Equal(result, await ExpectResultAsync());
    }

    [Fact]
    public async Task Resends_a_record_until_the_history_acknowledges_it()
    {
        var executor = await StartConnectedAsync();
        var attempt = Attempt("a", Noon);
        (await StartAttemptAsync(executor, attempt)).Complete(RunEnd.Succeeded(0));
        var told = await History.ExpectMsgAsync<RecordAttempts>();

        await AdvanceAsync(executor, TimeSpan.FromSeconds(5));
        Assert.Equal(told.BatchNumber, (await History.ExpectMsgAsync<RecordAttempts>()).BatchNumber);
        executor.Tell(new AttemptsRecorded(Self, told.BatchNumber));
        await WaitUntilIdleAsync(executor);
        await AdvanceAsync(executor, TimeSpan.FromSeconds(30));

        await AssertNoMessageAsync(History);
    }

    [Theory]
    [InlineData(true, false, 1)]
    [InlineData(false, true, 1)]
    [InlineData(true, true, 0)]
    public async Task Forgets_an_attempt_only_after_scheduler_and_history_acknowledge_it(
        bool scheduler,
        bool history,
        int held
    )
    {
        var executor = await StartConnectedAsync();
        var attempt = Attempt("a", Noon);
        (await StartAttemptAsync(executor, attempt)).Complete(RunEnd.Succeeded(0));
        await ExpectResultAsync();
        var told = await History.ExpectMsgAsync<RecordAttempts>();

        if (scheduler)
            await SendOrdersAsync(executor, new Order.Acknowledge(attempt.Id));
        if (history)
            executor.Tell(new AttemptsRecorded(Self, told.BatchNumber));

        Assert.Equal(held, (await SendHelloAsync(executor, 1)).Entries.Length);
    }

    [Fact]
    public async Task Stops_running_attempts_when_the_executor_stops()
    {
        var executor = await StartConnectedAsync();
        var run = await StartAttemptAsync(executor, Attempt("a", Noon));

        Sys.Stop(executor);

        await run.WaitForStopRequestAsync();
    }
}

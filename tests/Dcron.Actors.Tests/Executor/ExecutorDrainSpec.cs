using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Executor;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;
using Dcron.Runners.Attempts;

namespace Dcron.Actors.Tests.Executor;

/// <summary>A stopping node returns its armed attempts to the scheduler, and finishes its running ones.</summary>
public sealed class ExecutorDrainSpec(ITestOutputHelper output) : ExecutorTest(output)
{
    [Fact]
    public async Task An_idle_executor_drains_immediately()
    {
        var executor = await StartConnectedAsync();

        executor.Tell(StopWork.Instance, TestActor);

        await ExpectMsgAsync<WorkStopped>();
        Assert.Equal(new DrainNotice(1, Self), await Scheduler.ExpectMsgAsync<DrainNotice>());
    }

    [Fact]
    public async Task Starts_nothing_while_draining_and_sends_a_notice_every_second()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Noon.AddSeconds(1))));
        executor.Tell(StopWork.Instance, TestActor);
        await Scheduler.ExpectMsgAsync<DrainNotice>();

        await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(1));

        await Scheduler.ExpectMsgAsync<DrainNotice>();
        Assert.Equal(0, Runner.StartedCount);
    }

    [Fact]
    public async Task Returns_its_armed_attempts_before_the_drain_if_told_to_stop_starting()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Noon.AddSeconds(1))));
        executor.Tell(StopStarting.Instance, TestActor);
        await Scheduler.ExpectMsgAsync<DrainNotice>();

        await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(1));

        await Scheduler.ExpectMsgAsync<DrainNotice>();
        Assert.Equal(0, Runner.StartedCount);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_draining_node_keeps_starting_per_node_lines_until_its_attempt_ends_or_the_drain_nearly_times_out(
        bool ends
    )
    {
        IsLocal = true;
        Settings = Settings with { DrainTimeout = TimeSpan.FromMinutes(2) };
        var executor = await StartConnectedAsync();
        var awaited = await StartAttemptAsync(executor, Attempt("long", Noon));

        executor.Tell(new DrainTimeLeft(TimeSpan.FromSeconds(35)));
        executor.Tell(StopWork.Instance, TestActor);
        await StartAttemptAsync(executor, Attempt("next", Noon));

        if (ends)
            awaited.Complete(RunEnd.Succeeded(0));
        else
            await AdvanceAsync(executor, TimeSpan.FromSeconds(5));
        await Scheduler.FishForMessageAsync(message => message is DrainNotice);
        Assert.Equal(2, Runner.StartedCount);
    }

    [Fact]
    public async Task Stops_starting_per_node_lines_at_once_if_cluster_jobs_used_up_the_drain_timeout()
    {
        IsLocal = true;
        Settings = Settings with { DrainTimeout = TimeSpan.FromMinutes(2) };
        var executor = await StartConnectedAsync();
        await StartAttemptAsync(executor, Attempt("long", Noon));

        executor.Tell(new DrainTimeLeft(TimeSpan.FromSeconds(30)));
        executor.Tell(StopWork.Instance, TestActor);

        await Scheduler.ExpectMsgAsync<DrainNotice>();
    }

    [Fact]
    public async Task Sends_a_drain_notice_to_a_new_scheduler()
    {
        var executor = await StartConnectedAsync();
        executor.Tell(StopWork.Instance, TestActor);
        await Scheduler.ExpectMsgAsync<DrainNotice>();

        await SendHelloAsync(executor, 2);

        Assert.Equal(2, (await Scheduler.ExpectMsgAsync<DrainNotice>()).Term);
    }

    [Fact]
    public async Task Finishes_draining_when_its_armed_attempts_are_disarmed()
    {
        var executor = await StartConnectedAsync();
        var attempt = Attempt("a", Due);
        await SendOrdersAsync(executor, new Order.Arm(attempt));
        executor.Tell(StopWork.Instance, TestActor);
        await Scheduler.ExpectMsgAsync<DrainNotice>();
        await AssertNoMessageAsync();

        await SendOrdersAsync(executor, new Order.Disarm(attempt.Id, 1));

        await ExpectMsgAsync<WorkStopped>();
    }

    [Fact]
    public async Task Waits_only_three_seconds_for_the_scheduler_to_disarm_attempts()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Due)));
        executor.Tell(StopWork.Instance, TestActor);
        await WaitUntilIdleAsync(executor);

        await AdvanceAsync(executor, TimeSpan.FromSeconds(2));
        await AssertNoMessageAsync();
        await AdvanceAsync(executor, TimeSpan.FromSeconds(1));

        await ExpectMsgAsync<WorkStopped>();
    }

    [Fact]
    public async Task Finishes_draining_when_scheduler_and_history_acknowledge_the_result()
    {
        var executor = await StartConnectedAsync();
        var attempt = Attempt("a", Noon);
        var run = await StartAttemptAsync(executor, attempt);
        executor.Tell(StopWork.Instance, TestActor);
        await Scheduler.ExpectMsgAsync<DrainNotice>();

        run.Complete(RunEnd.Succeeded(0));
        await ExpectResultAsync();
        await SendOrdersAsync(executor, new Order.Acknowledge(attempt.Id));
        await WaitUntilIdleAsync(executor);
        await AssertNoMessageAsync();
        executor.Tell(new AttemptsRecorded(Self, (await History.ExpectMsgAsync<RecordAttempts>()).BatchNumber));

        await ExpectMsgAsync<WorkStopped>();
    }

    [Fact]
    public async Task A_downed_node_waits_for_running_attempts_but_not_for_acknowledgements()
    {
        var executor = await StartConnectedAsync();
        var run = await StartAttemptAsync(executor, Attempt("a", Noon));
        await SendOrdersAsync(executor, new Order.Arm(Attempt("b", Due)));
        executor.Tell(StopWork.AfterDowning, TestActor);
        await Scheduler.ExpectMsgAsync<DrainNotice>();
        await AssertNoMessageAsync();

        run.Complete(RunEnd.Succeeded(0));

        await ExpectMsgAsync<WorkStopped>();
    }

    [Theory]
    [InlineData(true, "This node is no longer in the cluster: terminating its 1 running attempt.")]
    [InlineData(false, "Draining: waiting for 1 running attempt to finish")]
    public async Task Logs_whether_running_attempts_may_finish(bool downed, string line)
    {
        var log = CreateTestProbe();
        Sys.EventStream.SetLogLevel(LogLevel.InfoLevel);
        Sys.EventStream.Subscribe(log, typeof(Info));
        var executor = await StartConnectedAsync();
        await StartAttemptAsync(executor, Attempt("a", Noon));

        executor.Tell(downed ? StopWork.AfterDowning : StopWork.Instance, TestActor);

        var logged = await log.FishForMessageAsync<Info>(info =>
            $"{info.Message}".Contains(" running attempt", StringComparison.Ordinal)
        );
        Assert.StartsWith(line, $"{logged.Message}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_attempt_terminated_by_shutdown_is_reported_as_lost()
    {
        var executor = await StartConnectedAsync();
        var run = await StartAttemptAsync(executor, Attempt("a", Noon));

        executor.Tell(EndAll.Instance);
        await run.WaitForStopRequestAsync();
        run.Complete(RunEnd.Failed("signal 15"));

        var result = await ExpectResultAsync();
        Assert.Equal((Outcome.Lost, "node n1 was stopped while it ran"), (result.Outcome, result.Reason));
    }

    private async Task AssertNoMessageAsync()
    {
        var fence = new object();
        TestActor.Tell(fence);
        Assert.Same(fence, await ReceiveOneAsync(TimeSpan.FromSeconds(60), CancellationToken.None));
    }
}

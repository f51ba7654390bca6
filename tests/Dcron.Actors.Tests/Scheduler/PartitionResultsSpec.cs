using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>How a partition handles results, and the attempts of executors that are lost.</summary>
public sealed class PartitionResultsSpec(ITestOutputHelper output) : PartitionTest(output)
{
    private static readonly RetryPolicy TwoAttempts = new(2, TimeSpan.FromSeconds(10), 2.0, TimeSpan.FromHours(1));

    [Fact]
    public async Task Acknowledges_a_result_only_after_persisting_it()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        Journal.Hold();

        SendReports(partition, Finished(armed.Id, Outcome.Succeeded, Due));
        await Journal.WaitForHeldWriteAsync();
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(Link1);

        Journal.ReleaseWrites();
        Assert.Equal(armed.Id, (await ExpectOrderAsync<Order.Acknowledge>(Link1)).Attempt);
        Assert.Equal(Outcome.Succeeded, (await FindAsync(partition, "a"))!.LastOutcomes[0].Outcome);
    }

    [Fact]
    public async Task Acknowledges_a_repeated_result_and_changes_nothing()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        SendReports(partition, Finished(armed.Id, Outcome.Succeeded, Due));
        await ExpectOrderAsync<Order.Acknowledge>(Link1);
        var before = Entries.Length;

        SendReports(partition, Finished(armed.Id, Outcome.Failed, Due));

        Assert.Equal(armed.Id, (await ExpectOrderAsync<Order.Acknowledge>(Link1)).Attempt);
        Assert.Equal(before, Entries.Length);
        Assert.Equal(Outcome.Succeeded, Assert.Single((await FindAsync(partition, "a"))!.LastOutcomes).Outcome);
    }

    [Fact]
    public async Task Acknowledges_a_result_for_an_unknown_job()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);

        SendReports(partition, Finished(AttemptIdFor("gone"), Outcome.Succeeded, Due));

        Assert.Equal(AttemptIdFor("gone"), (await ExpectOrderAsync<Order.Acknowledge>(Link1)).Attempt);
    }

    [Theory]
    [InlineData(Outcome.Failed)]
    [InlineData(Outcome.TimedOut)]
    public async Task Arms_a_delayed_retry_after_a_failure(Outcome outcome)
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a") with { Retry = TwoAttempts });
        await AdvanceToAsync(partition, Due.AddSeconds(2));

        SendReports(partition, Finished(armed.Id, outcome, Due));

        var orders = (await Link1.ExpectMsgAsync<SendOrders>()).Orders;
        var retry = Assert.Single(orders.OfType<Order.Arm>()).Attempt;
        Assert.Single(orders.OfType<Order.Acknowledge>());
        Assert.Equal((AttemptIdFor("a", number: 2), Due.AddSeconds(12)), (retry.Id, retry.StartAt));
        SendReports(partition, Finished(retry.Id, outcome, Due.AddSeconds(12)));
        await ExpectOrderAsync<Order.Acknowledge>(Link1);
        Assert.Equal(outcome, Assert.Single((await FindAsync(partition, "a"))!.LastOutcomes).Outcome);
    }

    [Fact]
    public async Task Moves_a_pending_attempt_off_a_lost_node()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        ConnectNode2(partition);

        partition.Tell(new NodeGone(N1.Incarnation));

        var moved = (await ExpectOrderAsync<Order.Arm>(Link2)).Attempt;
        Assert.Equal((AttemptIdFor("a", "n2"), armed.StartAt), (moved.Id, moved.StartAt));
    }

    [Theory]
    [InlineData(Outcome.Skipped)]
    [InlineData(Outcome.Cancelled)]
    [InlineData(Outcome.Failed)]
    public async Task Records_an_attempt_that_its_executor_ended_without_starting_it(Outcome outcome)
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        var result = new AttemptResult(outcome, null, "not started", null, Due);

        SendReports(partition, new Report.Finished(armed.Id, result));
        await ExpectOrderAsync<Order.Acknowledge>(Link1);

        var record = Assert.Single((await History.ExpectMsgAsync<RecordFromScheduler>()).Attempts);
        Assert.Equal((armed.Id, result), (record.Id, record.Result));
    }

    [Fact]
    public async Task Writes_no_history_record_for_a_started_attempt_because_its_executor_does()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));

        SendReports(partition, Finished(armed.Id, Outcome.Failed, Due));
        await ExpectOrderAsync<Order.Acknowledge>(Link1);
        await DrainMailboxAsync(partition);

        await AssertNoMessageAsync(History);
    }

    [Fact]
    public async Task Records_a_possibly_started_attempt_as_lost_after_the_grace_period()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        ConnectNode2(partition);
        await AdvanceToAsync(partition, Due);

        partition.Tell(new NodeGone(N1.Incarnation));
        Assert.Equal(
            armed.Id,
            Assert.Single(Assert.Single((await FindAsync(partition, "a"))!.OpenExecutions).Attempts).Id
        );
        await AdvanceToAsync(partition, Due + Settings.UnconfirmedAttemptGrace);

        var told = Assert.Single((await History.ExpectMsgAsync<RecordFromScheduler>()).Attempts);
        Assert.Equal((armed.Id, Outcome.Lost), (told.Id, told.Result.Outcome));
        Assert.Equal(Outcome.Lost, (await FindAsync(partition, "a"))!.LastOutcomes[0].Outcome);
        await AssertNoMessageAsync(Link2);
    }

    [Fact]
    public async Task Rearms_an_attempt_that_a_returning_node_had_not_started()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        await AdvanceToAsync(partition, Due);
        partition.Tell(new NodeGone(N1.Incarnation));

        partition.Tell(new NodeReady(N2, Link2.Ref, [], 0, Session, [N1.Incarnation]));

        var again = (await ExpectOrderAsync<Order.Arm>(Link2)).Attempt;
        Assert.Equal((armed.Id.Execution, armed.StartAt), (again.Id.Execution, again.StartAt));
    }

    [Fact]
    public async Task Keeps_an_attempt_that_a_returning_node_reports_as_started()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        await AdvanceToAsync(partition, Due);
        partition.Tell(new NodeGone(N1.Incarnation));

        partition.Tell(
            new NodeReady(
                N2,
                Link2.Ref,
                [new LedgerEntry(armed.Id, LedgerPhase.Finished, Due)],
                0,
                Session,
                [N1.Incarnation]
            )
        );
        await AdvanceToAsync(partition, Due + Settings.UnconfirmedAttemptGrace);
        Assert.Single((await FindAsync(partition, "a"))!.OpenExecutions);
        partition.Tell(
            new NodeReports(
                N2.Incarnation,
                [new Report.Finished(armed.Id, new AttemptResult(Outcome.Succeeded, 0, "", Due, Due.AddSeconds(1)))]
            )
        );

        Assert.Equal(Outcome.Succeeded, (await FindAsync(partition, "a"))!.LastOutcomes[0].Outcome);
    }

    [Fact]
    public async Task Immediately_moves_an_attempt_due_after_its_node_certainly_stopped()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        ConnectNode2(partition);
        await AdvanceToAsync(partition, Due.AddSeconds(1));

        partition.Tell(new NodeGone(N1.Incarnation, Due.AddMilliseconds(-1)));

        var moved = (await ExpectOrderAsync<Order.Arm>(Link2)).Attempt;
        Assert.Equal((AttemptIdFor("a", "n2"), armed.StartAt), (moved.Id, moved.StartAt));
    }

    [Fact]
    public async Task Reruns_a_lost_attempt_elsewhere_if_the_policy_is_rerun()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a") with { OnLost = OnLost.Rerun });
        SendReports(partition, new Report.Started(armed.Id, Due));
        ConnectNode2(partition);
        await AdvanceToAsync(partition, Due.AddSeconds(5));

        partition.Tell(new NodeGone(N1.Incarnation));

        Assert.Equal(AttemptIdFor("a", "n2", 2), (await ExpectOrderAsync<Order.Arm>(Link2)).Attempt.Id);
    }

    [Fact]
    public async Task Revokes_and_then_moves_an_attempt_armed_on_a_leaving_node()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        ConnectNode2(partition);

        partition.Tell(new NodeLeaving(N1.Incarnation));
        var disarm = await ExpectOrderAsync<Order.Disarm>(Link1);
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(Link2);
        SendReports(partition, new Report.Disarmed(armed.Id, disarm.RevocationId));

        Assert.Equal(AttemptIdFor("a", "n2"), (await ExpectOrderAsync<Order.Arm>(Link2)).Attempt.Id);
    }

    [Fact]
    public async Task Does_not_move_an_attempt_that_was_due_by_the_clock_of_a_lost_node()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        ConnectNode2(partition);
        Options.ClockLeads.Record(N1.Incarnation, armed.StartAt - Clock.GetUtcNow());

        partition.Tell(new NodeGone(N1.Incarnation));

        var open = Assert.Single((await FindAsync(partition, "a"))!.OpenExecutions);
        Assert.Equal(armed.Id, Assert.Single(open.Attempts).Id);
    }
}

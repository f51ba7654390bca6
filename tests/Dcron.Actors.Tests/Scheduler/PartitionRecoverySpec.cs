using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Partition recovery after a failed write, in a new term, and from a snapshot.</summary>
public sealed class PartitionRecoverySpec(ITestOutputHelper output) : PartitionTest(output)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Recovers_all_earlier_changes_after_a_failed_write(bool rejected)
    {
        var partition = await StartSupervisedAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("a"));
        if (rejected)
            Journal.RejectNext();
        else
            Journal.FailNext();

        var asker = SendCommand(partition, new JobCommand.Put(Job("b")));
        Assert.False((await ExpectPartitionUpAsync()).IsFirstStart);

        Assert.Null(await FindAsync(partition, "b"));
        Assert.NotNull(await FindAsync(partition, "a"));
        await AssertNoMessageAsync(asker);
        await PutAsync(partition, Job("b"));
    }

    [Fact]
    public async Task Uses_a_ledger_that_arrived_before_its_first_start_completed()
    {
        Journal.Hold();
        var partition = Sys.ActorOf(PartitionProps(1));
        ConnectNode1(partition);
        await Journal.WaitForHeldWriteAsync();
        Journal.ReleaseWrites();

        Assert.True((await ExpectPartitionUpAsync()).IsFirstStart);
        await PutAsync(partition, Job("a"));
        await AdvanceToAsync(partition, Due.AddSeconds(-15));
        Assert.Equal(AttemptIdFor("a"), (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt.Id);
    }

    [Fact]
    public async Task Plans_again_after_failing_to_persist_a_plan()
    {
        var partition = await StartSupervisedAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("a"));
        Journal.FailNext();

        await DrainMailboxAsync(
            await Sys.ActorSelection(partition.Path / "actor").ResolveOne(TimeSpan.FromSeconds(60))
        );
        Clock.Advance(Due.AddSeconds(-15) - Noon);
        await ExpectPartitionUpAsync();
        await AssertNoMessageAsync(Link1);
        ConnectNode1(partition);

        Assert.Equal(AttemptIdFor("a"), (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt.Id);
        Assert.Single(Events.OfType<JobEvent.ExecutionPlanned>());
    }

    [Fact]
    public async Task Cannot_write_once_a_later_term_has_begun()
    {
        var old = await StartAsync(1);
        ConnectNode1(old);
        await PutAsync(old, Job("a"));
        var young = await StartAsync(2);
        await WatchAsync(old);

        var asker = SendCommand(old, new JobCommand.Put(Job("b")));
        await ExpectTerminatedAsync(old);

        await AssertNoMessageAsync(asker);
        await AssertNoMessageAsync(Link1);
        await PutAsync(young, Job("c"));
        Assert.Null(await FindAsync(young, "b"));
    }

    [Fact]
    public async Task Does_not_start_with_a_stale_term()
    {
        var young = await StartAsync(2);
        await PutAsync(young, Job("a"));

        var old = Sys.ActorOf(PartitionProps(1));
        await WatchAsync(old);

        await ExpectTerminatedAsync(old);
        await AssertNoMessageAsync(Owner);
        Assert.DoesNotContain(new TermEntered(1), Entries);
    }

    // Recovery starts at the snapshot, so it never replays the entry that began the later term.
    [Fact]
    public async Task Does_not_start_from_the_snapshot_of_a_later_term()
    {
        Settings = Settings with { SnapshotAfterEvents = 10 };
        var young = await StartAsync(2);
        for (var i = 1; i <= 15; i++)
            await PutAsync(young, Job("a") with { Description = $"{i}" });
        await AwaitAssertAsync(() => Assert.NotEmpty(Journal.Snapshots("partition-0")), TimeSpan.FromSeconds(60));

        var old = Sys.ActorOf(PartitionProps(1));
        await WatchAsync(old);

        await ExpectTerminatedAsync(old);
        Assert.DoesNotContain(new TermEntered(1), Entries);
    }

    [Fact]
    public async Task Adopts_a_planned_attempt_that_is_in_the_executor_ledger()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        partition = await FailOverAsync(partition);
        await AdvanceToAsync(partition, Due.AddSeconds(1));

        ConnectNode1(partition, new LedgerEntry(armed.Id, LedgerPhase.Running, Due));
        var open = Assert.Single((await FindAsync(partition, "a"))!.OpenExecutions);

        Assert.Equal(Due, Assert.Single(open.Attempts).StartedAt);
        await AssertNoMessageAsync(Link1);
        SendReports(partition, Finished(armed.Id, Outcome.Succeeded, Due));
        await ExpectOrderAsync<Order.Acknowledge>(Link1);
    }

    [Fact]
    public async Task Rearms_a_planned_attempt_that_is_missing_from_the_executor_ledger()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        partition = await FailOverAsync(partition);

        ConnectNode1(partition);

        Assert.Equal(armed, (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt);
        Assert.Single(Events.OfType<JobEvent.ExecutionPlanned>());
    }

    [Fact]
    public async Task Disarms_a_ledger_entry_that_belongs_to_no_open_execution()
    {
        var partition = await StartAsync();

        ConnectNode1(partition, new LedgerEntry(AttemptIdFor("gone"), LedgerPhase.Armed, null));

        Assert.Equal(AttemptIdFor("gone"), (await ExpectOrderAsync<Order.Disarm>(Link1)).Attempt);
    }

    [Fact]
    public async Task Moves_a_pending_attempt_off_a_node_that_left_the_cluster()
    {
        var partition = await StartAsync();
        await PutAndArmAsync(partition, Job("a"));
        partition = await FailOverAsync(partition);
        ConnectNode2(partition);

        partition.Tell(new NodesKnown([N2.Incarnation]));

        Assert.Equal(AttemptIdFor("a", "n2"), (await ExpectOrderAsync<Order.Arm>(Link2)).Attempt.Id);
    }

    [Fact]
    public async Task Marks_a_possibly_started_attempt_lost_if_its_node_left_the_cluster()
    {
        var partition = await StartAsync();
        await PutAndArmAsync(partition, Job("a"));
        partition = await FailOverAsync(partition);
        await AdvanceToAsync(partition, Due);

        partition.Tell(new NodesKnown(ImmutableHashSet<Incarnation>.Empty));
        await AdvanceToAsync(partition, Due + Settings.UnconfirmedAttemptGrace);

        Assert.Equal(Outcome.Lost, (await FindAsync(partition, "a"))!.LastOutcomes[0].Outcome);
    }

    [Fact]
    public async Task Keeps_an_attempt_armed_on_a_node_that_is_still_a_member()
    {
        var partition = await StartAsync();
        await PutAndArmAsync(partition, Job("a"));
        partition = await FailOverAsync(partition);
        ConnectNode2(partition);

        partition.Tell(new NodesKnown([N1.Incarnation, N2.Incarnation]));

        Assert.Single((await FindAsync(partition, "a"))!.OpenExecutions);
        await AssertNoMessageAsync(Link2);
    }

    [Fact]
    public async Task Resends_an_unconfirmed_revocation_after_a_failover()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        SendCommand(partition, new JobCommand.Pause(JobId.Parse("a"), ""));
        await ExpectOrderAsync<Order.Disarm>(Link1);
        partition = await FailOverAsync(partition);

        ConnectNode1(partition, new LedgerEntry(armed.Id, LedgerPhase.Armed, null));

        var disarm = await ExpectOrderAsync<Order.Disarm>(Link1);
        SendReports(partition, new Report.Disarmed(armed.Id, disarm.RevocationId));
        Assert.Empty((await FindAsync(partition, "a"))!.OpenExecutions);
    }

    [Fact]
    public async Task Runs_the_latest_due_time_of_an_outage_and_skips_the_others()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("a", "0 */10 * * * *"));
        Clock.Advance(TimeSpan.FromMinutes(45));
        partition = await FailOverAsync(partition);

        ConnectNode1(partition);

        var caughtUp = (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt;
        Assert.Equal((Noon.AddMinutes(40), Trigger.CatchUp), (caughtUp.Id.Execution.Due, caughtUp.Trigger));
        Assert.Equal(Noon.AddMinutes(40).AddSeconds(-1), Events.OfType<JobEvent.DueTimesSkipped>().Single().Through);
    }

    [Fact]
    public async Task Recovers_from_a_snapshot_and_retains_two_snapshots()
    {
        Settings = Settings with { SnapshotAfterEvents = 10 };
        var partition = await StartAsync();
        for (var i = 1; i <= 45; i++)
            await PutAsync(partition, Job("a") with { Description = $"{i}" });
        await AwaitAssertAsync(
            () => Assert.Equal(2, Journal.Snapshots("partition-0").Length),
            TimeSpan.FromSeconds(60)
        );
        await PutAsync(partition, Job("b"));

        partition = await FailOverAsync(partition);

        Assert.Equal("45", (await FindAsync(partition, "a"))!.Definition.Description);
        Assert.NotNull(await FindAsync(partition, "b"));
        Assert.True(
            Journal.GetReplayCount("partition-0") < 20,
            $"{Journal.GetReplayCount("partition-0")} entries were replayed"
        );
    }

    [Fact]
    public async Task Snapshots_include_records_that_the_history_has_not_acknowledged()
    {
        Settings = Settings with { SnapshotAfterEvents = 10 };
        var partition = await StartAsync();
        await PutAsync(partition, Job("a"));
        await AdvanceToAsync(partition, Due + Settings.NoEligibleNodeGrace);
        var told = await History.ExpectMsgAsync<RecordFromScheduler>();
        for (var i = 1; i <= 15; i++)
            await PutAsync(partition, Job("b") with { Description = $"{i}" });
        await AwaitAssertAsync(() => Assert.NotEmpty(Journal.Snapshots("partition-0")), TimeSpan.FromSeconds(60));

        await FailOverAsync(partition);

        Assert.Equal(told.Skips, (await History.ExpectMsgAsync<RecordFromScheduler>()).Skips);
    }
}

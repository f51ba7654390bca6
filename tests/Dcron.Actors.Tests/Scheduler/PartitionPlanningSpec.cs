using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Updates;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>A partition plans attempts before their due time, and persists each plan before arming it.</summary>
public sealed class PartitionPlanningSpec(ITestOutputHelper output) : PartitionTest(output)
{
    [Fact]
    public async Task Arms_an_attempt_at_the_arm_ahead_time_and_no_earlier()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("a"));

        // Planning runs half a second early, so that it does not delay work that starts on the whole second.
        await AdvanceToAsync(partition, Due.AddSeconds(-15).AddMilliseconds(-501));
        await AssertNoMessageAsync(Link1);
        await AdvanceToAsync(partition, Due.AddSeconds(-15).AddMilliseconds(-500));

        var sent = await Link1.ExpectMsgAsync<SendOrders>();
        var armed = Assert.IsType<Order.Arm>(Assert.Single(sent.Orders)).Attempt;
        Assert.Equal((AttemptIdFor("a"), Due, Session), (armed.Id, armed.StartAt, sent.Session));
    }

    [Fact]
    public async Task Sends_no_order_until_the_plan_is_persisted()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("a"));
        Journal.Hold();

        await AdvanceToAsync(partition, Due.AddSeconds(-15));
        await Journal.WaitForHeldWriteAsync();
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(Link1);

        Journal.ReleaseWrites();
        await ExpectOrderAsync<Order.Arm>(Link1);
        Assert.Single(Events.OfType<JobEvent.ExecutionPlanned>());
    }

    [Fact]
    public async Task Neither_replies_nor_publishes_until_a_change_is_persisted()
    {
        var partition = await StartAsync();
        Journal.Hold();

        var asker = SendCommand(partition, new JobCommand.Put(Job("a")));
        await Journal.WaitForHeldWriteAsync();
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(asker);
        await AssertNoMessageAsync(Watchers);

        Journal.ReleaseWrites();
        await asker.ExpectMsgAsync<JobReply.Accepted>();
        var published = (UpdateBatch)(await Watchers.ExpectMsgAsync<Publish>()).Message;
        Assert.IsType<Update.JobChanged>(Assert.Single(published.Updates));
    }

    [Fact]
    public async Task Delays_queries_until_pending_changes_are_persisted()
    {
        var partition = await StartAsync();
        Journal.Hold();
        SendCommand(partition, new JobCommand.Put(Job("a")));
        await Journal.WaitForHeldWriteAsync();

        var found = FindAsync(partition, "a");
        await DrainMailboxAsync(partition);
        Assert.False(found.IsCompleted);

        Journal.ReleaseWrites();
        Assert.NotNull(await found);
    }

    [Fact]
    public async Task Writes_jobs_that_are_due_together_as_one_entry()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        for (var i = 0; i < 100; i++)
            await PutAsync(partition, Job($"a{i}"));
        var before = Entries.Length;

        await AdvanceToAsync(partition, Due.AddSeconds(-15));

        var orders = (await Link1.ExpectMsgAsync<SendOrders>()).Orders;
        Assert.Equal(100, orders.OfType<Order.Arm>().Count());
        Assert.Equal(before + 1, Entries.Length);
    }

    [Fact]
    public async Task Batches_commands_that_arrive_during_a_write_into_the_next_write()
    {
        var partition = await StartAsync();
        var before = Entries.Length;
        Journal.Hold();
        var first = SendCommand(partition, new JobCommand.Put(Job("a")));
        await Journal.WaitForHeldWriteAsync();

        var further = Enumerable
            .Range(0, 50)
            .Select(i => SendCommand(partition, new JobCommand.Put(Job($"b{i}"))))
            .ToList();
        await DrainMailboxAsync(partition);
        Journal.ReleaseWrites();

        await first.ExpectMsgAsync<JobReply.Accepted>();
        foreach (var asker in further)
            await asker.ExpectMsgAsync<JobReply.Accepted>();
        Assert.Equal(before + 2, Entries.Length);
    }

    [Fact]
    public async Task Skips_a_due_time_without_a_node_and_resends_the_record_until_acknowledged()
    {
        var partition = await StartAsync();
        await PutAsync(partition, Job("a"));

        await AdvanceToAsync(partition, Due + Settings.NoEligibleNodeGrace);

        var told = await History.ExpectMsgAsync<RecordFromScheduler>();
        Assert.Equal("no eligible node: no executor is up", Assert.Single(told.Skips).Reason);
        await AdvanceToAsync(partition, Clock.GetUtcNow().AddSeconds(5));
        Assert.Equal(told.BatchNumber, (await History.ExpectMsgAsync<RecordFromScheduler>()).BatchNumber);
        partition.Tell(new SchedulerRecorded(told.BatchNumber));
        await AdvanceToAsync(partition, Clock.GetUtcNow().AddSeconds(30));
        await AssertNoMessageAsync(History);
    }

    [Fact]
    public async Task Arms_a_waiting_job_as_soon_as_a_node_comes_up()
    {
        var partition = await StartAsync();
        await PutAsync(partition, Job("a"));
        await AdvanceToAsync(partition, Due.AddSeconds(3));

        ConnectNode1(partition);

        Assert.Equal(AttemptIdFor("a"), (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt.Id);
    }

    [Fact]
    public async Task Plans_nothing_on_an_unreachable_node()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        ConnectNode2(partition);
        partition.Tell(new NodeUnavailable(N1.Incarnation));
        for (var i = 0; i < 20; i++)
            await PutAsync(partition, Job($"a{i}"));

        await AdvanceToAsync(partition, Due.AddSeconds(-15));

        Assert.Equal(20, (await Link2.ExpectMsgAsync<SendOrders>()).Orders.Length);
        await AssertNoMessageAsync(Link1);
    }

    [Fact]
    public async Task Runs_only_reboot_jobs_when_the_cluster_starts()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("boot", "@reboot"));
        await PutAsync(partition, Job("a"));

        partition.Tell(new ClusterStarted());

        Assert.Equal(
            new ExecutionId(JobId.Parse("boot"), Noon, ""),
            (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt.Id.Execution
        );
    }
}

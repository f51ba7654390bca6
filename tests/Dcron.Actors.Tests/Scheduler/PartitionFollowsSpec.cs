using System.Collections.Immutable;
using Akka.Actor;
using Akka.TestKit;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Definitions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Delivery of upstream results to dependent jobs, on both the sending and the receiving partition.</summary>
public sealed class PartitionFollowsSpec(ITestOutputHelper output) : PartitionTest(output)
{
    private static readonly JobId A = JobId.Of("a");
    private static readonly JobId X = JobId.Of("x");

    [Fact]
    public async Task Resends_the_upstream_result_until_the_dependent_job_acknowledges_it()
    {
        var partition = await EndedAsync();

        var told = await Owner.ExpectMsgAsync<ParentEnds>();
        Assert.Equal((X, A, Due, Outcome.Succeeded), (told.Follower, told.Parent, Assert.Single(told.Ends).Due, told.Ends[0].Outcome));
        await AdvanceToAsync(partition, Clock.GetUtcNow().AddSeconds(2));
        await Owner.ExpectMsgAsync<ParentEnds>();

        partition.Tell(new EndsHeard(A, X, told.Epoch, told.Ends[^1].Number));
        await AdvanceToAsync(partition, Clock.GetUtcNow().AddSeconds(10));
        await NothingCameAsync(Owner);
    }

    [Fact]
    public async Task Resends_the_upstream_result_after_a_failover()
    {
        var partition = await EndedAsync();
        var told = await Owner.ExpectMsgAsync<ParentEnds>();

        await TakeOverAsync(partition);

        var again = await Owner.ExpectMsgAsync<ParentEnds>();
        Assert.Equal((told.Epoch, told.Ends[0].Number), (again.Epoch, Assert.Single(again.Ends).Number));
    }

    [Fact]
    public async Task Sends_an_upstream_result_only_after_persisting_it()
    {
        Followers = Followers.Add(A, [X]);
        var partition = await StartAsync();
        var attempt = await ArmedAsync(partition, Job("a"));
        await AdvanceToAsync(partition, Due);
        Journal.Hold();

        Report(partition, Finished(attempt.Id, Outcome.Succeeded, Due));
        await Journal.HeldAsync();
        await NothingCameAsync(Owner);
        Journal.LetGo();

        await Owner.ExpectMsgAsync<ParentEnds>();
    }

    [Fact]
    public async Task Acknowledges_an_upstream_result_only_after_persisting_it()
    {
        var partition = await FollowingAsync();
        Journal.Hold();

        partition.Tell(End(1));
        await Journal.HeldAsync();
        await NothingCameAsync(Owner);
        await NothingCameAsync(Link1);
        Journal.LetGo();

        Assert.Equal(1, (await Owner.ExpectMsgAsync<EndsHeard>()).Number);
        var armed = (await OrderAsync<Order.Arm>(Link1)).Attempt;
        Assert.Equal((Due, Trigger.After), (armed.Id.Execution.Due, armed.Trigger));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Runs_once_if_the_partition_stops_while_persisting_an_upstream_result(bool written)
    {
        var partition = await FollowingAsync();
        Journal.Hold();
        partition.Tell(End(1));
        await Journal.HeldAsync();
        await WatchAsync(partition);
        Sys.Stop(partition);
        await ExpectTerminatedAsync(partition);
        if (written) Journal.LetGo();
        else Journal.FailHeld();
        if (written) await AwaitAssertAsync(() => Assert.Single(Events.OfType<JobEvent.ParentEnded>()));

        partition = await StartAsync(2);
        Ready(partition);
        partition.Tell(End(1));
        partition.Tell(End(1));

        await Owner.ExpectMsgAsync<EndsHeard>();
        await Owner.ExpectMsgAsync<EndsHeard>();
        Assert.Single(Events.OfType<JobEvent.ExecutionPlanned>());
        Assert.Single(Events.OfType<JobEvent.ParentEnded>());
    }

    [Fact]
    public async Task Recovers_the_results_of_a_lost_message_from_the_next_one()
    {
        var partition = await FollowingAsync();
        await AdvanceToAsync(partition, Due.AddSeconds(1));

        partition.Tell(End(1, 2));
        Assert.Equal(2, (await Owner.ExpectMsgAsync<EndsHeard>()).Number);

        Assert.Equal(2, Events.OfType<JobEvent.ExecutionPlanned>().Count());
    }

    // The parent ran manually in the same second as its due time, and the history must show both outcomes.
    [Fact]
    public async Task Records_a_skipped_dependent_execution_under_its_suffix()
    {
        var partition = await StartAsync();
        Ready(partition);
        await PutAsync(partition, Follower() with { Overlap = OverlapPolicy.Skip });
        await AdvanceToAsync(partition, Due);

        partition.Tell(End(1) with { Ends = [new UndeliveredEnd(1, Due, "", Outcome.Succeeded, Due, [X]), new UndeliveredEnd(2, Due, "m1", Outcome.Succeeded, Due, [X])] });

        var skip = Assert.Single((await History.ExpectMsgAsync<RecordFromScheduler>()).Attempts);
        Assert.Equal((new ExecutionId(X, Due, "m1"), Outcome.Skipped), (skip.Id.Execution, skip.Result.Outcome));
        Assert.Contains("overlap", skip.Result.Reason);
        Assert.Equal("", Assert.Single(Events.OfType<JobEvent.ExecutionPlanned>()).Execution.Suffix);
    }

    [Fact]
    public async Task Inquires_about_an_awaited_parent_and_skips_if_it_does_not_exist()
    {
        var partition = await StartAsync();
        Ready(partition);
        await PutAsync(partition, Follower() with { Schedule = new AfterSchedule([A, JobId.Of("gone")], AfterOn.Success, AfterJoin.All) });
        await Owner.ExpectMsgAsync<ParentsSaved>();
        await AdvanceToAsync(partition, Due);
        partition.Tell(End(1));
        await Owner.ExpectMsgAsync<EndsHeard>();

        await AdvanceToAsync(partition, Due.AddSeconds(3));
        var asked = await Owner.ExpectMsgAsync<Inquiry>();
        Assert.Equal((JobId.Of("gone"), X), (asked.Next, asked.Follower));
        // Route the inquiry back as the scheduler would. All three job names belong to this partition.
        partition.Tell(asked);
        partition.Tell(await Owner.ExpectMsgAsync<Inquiry>());

        var skip = Assert.Single((await History.ExpectMsgAsync<RecordFromScheduler>()).Attempts);
        Assert.Equal("after: there is no job 'gone', so 'x' did not run", skip.Result.Reason);
    }

    [Fact]
    public async Task Acknowledges_an_upstream_result_for_a_deleted_job()
    {
        var partition = await StartAsync();

        partition.Tell(End(1));

        await Owner.ExpectMsgAsync<EndsHeard>();
        Assert.Empty(Events);
    }

    [Fact]
    public async Task Handles_no_commands_until_it_knows_the_dependent_jobs()
    {
        Owner.SetAutoPilot(new DelegateAutoPilot((_, _) => AutoPilot.KeepRunning));
        var partition = await StartAsync();

        var asker = Ask(partition, new JobCommand.Put(Job("a")));
        await SettledAsync(partition);
        await NothingCameAsync(asker);
        partition.Tell(new DependentsKnown(Followers));

        await asker.ExpectMsgAsync<JobReply.Accepted>();
    }

    [Fact]
    public async Task Reports_the_parents_of_its_jobs_to_the_scheduler()
    {
        var partition = await FollowingAsync();

        await ReplyAsync<JobReply.Accepted>(partition, new JobCommand.Delete(X));
        Assert.Empty((await Owner.ExpectMsgAsync<ParentsSaved>()).Parents);

        await PutAsync(partition, Follower());
        Assert.Equal([A], (await Owner.ExpectMsgAsync<ParentsSaved>()).Parents);
        await WatchAsync(partition);
        Sys.Stop(partition);
        await ExpectTerminatedAsync(partition);
        Sys.ActorOf(PropsOf(2));
        Assert.Equal([A], (await Owner.ExpectMsgAsync<PartitionUp>()).Parents[X]);
    }

    [Fact]
    public async Task Confirms_a_reservation_even_if_the_job_is_unchanged()
    {
        var partition = await FollowingAsync();

        partition.Tell(new Asked(new JobCommand.Put(Follower()), CreateTestProbe().Ref, 7));

        Assert.Equal(7, (await Owner.ExpectMsgAsync<ParentsSaved>()).Reservation);
    }

    /// <summary>Starts a partition with job a, which has finished an execution and has the dependent job x.</summary>
    private async Task<IActorRef> EndedAsync()
    {
        Followers = Followers.Add(A, [X]);
        var partition = await StartAsync();
        var attempt = await ArmedAsync(partition, Job("a"));
        await AdvanceToAsync(partition, Due);
        Report(partition, Finished(attempt.Id, Outcome.Succeeded, Due));
        return partition;
    }

    /// <summary>Starts a partition with job x, which depends on job a.</summary>
    private async Task<IActorRef> FollowingAsync()
    {
        var partition = await StartAsync();
        Ready(partition);
        await PutAsync(partition, Follower());
        await Owner.ExpectMsgAsync<ParentsSaved>();
        await AdvanceToAsync(partition, Due);
        return partition;
    }

    private static JobDefinition Follower() => Job("x") with { Schedule = new AfterSchedule([A], AfterOn.Success, AfterJoin.All) };

    private static ParentEnds End(params long[] numbers) =>
        new(X, A, 5, [.. numbers.Select(n => new UndeliveredEnd(n, Due.AddSeconds(n - 1), "", Outcome.Succeeded, Due, [X]))]);
}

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
public sealed class PartitionDependenciesSpec(ITestOutputHelper output) : PartitionTest(output)
{
    private static readonly JobId A = JobId.Parse("a");
    private static readonly JobId X = JobId.Parse("x");

    [Fact]
    public async Task Resends_the_upstream_result_until_the_dependent_job_acknowledges_it()
    {
        var partition = await StartWithFinishedParentAsync();

        var told = await Owner.ExpectMsgAsync<ParentResults>();
        Assert.Equal(
            (X, A, Due, Outcome.Succeeded),
            (
                told.Dependent,
                told.Parent,
                Assert.Single(told.UnacknowledgedResults).Due,
                told.UnacknowledgedResults[0].Outcome
            )
        );
        await AdvanceToAsync(partition, Clock.GetUtcNow().AddSeconds(2));
        await Owner.ExpectMsgAsync<ParentResults>();

        partition.Tell(new ParentResultsAcknowledged(A, X, told.Epoch, told.UnacknowledgedResults[^1].Number));
        await AdvanceToAsync(partition, Clock.GetUtcNow().AddSeconds(10));
        await AssertNoMessageAsync(Owner);
    }

    [Fact]
    public async Task Resends_the_upstream_result_after_a_failover()
    {
        var partition = await StartWithFinishedParentAsync();
        var told = await Owner.ExpectMsgAsync<ParentResults>();

        await FailOverAsync(partition);

        var again = await Owner.ExpectMsgAsync<ParentResults>();
        Assert.Equal(
            (told.Epoch, told.UnacknowledgedResults[0].Number),
            (again.Epoch, Assert.Single(again.UnacknowledgedResults).Number)
        );
    }

    [Fact]
    public async Task Sends_an_upstream_result_only_after_persisting_it()
    {
        Dependents = Dependents.Add(A, [X]);
        var partition = await StartAsync();
        var attempt = await PutAndArmAsync(partition, Job("a"));
        await AdvanceToAsync(partition, Due);
        Journal.Hold();

        SendReports(partition, Finished(attempt.Id, Outcome.Succeeded, Due));
        await Journal.WaitForHeldWriteAsync();
        await AssertNoMessageAsync(Owner);
        Journal.ReleaseWrites();

        await Owner.ExpectMsgAsync<ParentResults>();
    }

    [Fact]
    public async Task Acknowledges_an_upstream_result_only_after_persisting_it()
    {
        var partition = await StartWithDependentAsync();
        Journal.Hold();

        partition.Tell(UpstreamResults(1));
        await Journal.WaitForHeldWriteAsync();
        await AssertNoMessageAsync(Owner);
        await AssertNoMessageAsync(Link1);
        Journal.ReleaseWrites();

        Assert.Equal(1, (await Owner.ExpectMsgAsync<ParentResultsAcknowledged>()).LastResultNumber);
        var armed = (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt;
        Assert.Equal((Due, Trigger.After), (armed.Id.Execution.Due, armed.Trigger));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Runs_once_if_the_partition_stops_while_persisting_an_upstream_result(bool written)
    {
        var partition = await StartWithDependentAsync();
        Journal.Hold();
        partition.Tell(UpstreamResults(1));
        await Journal.WaitForHeldWriteAsync();
        await WatchAsync(partition);
        Sys.Stop(partition);
        await ExpectTerminatedAsync(partition);
        if (written)
            Journal.ReleaseWrites();
        else
            Journal.FailHeld();
        if (written)
            await AwaitAssertAsync(() => Assert.Single(Events.OfType<JobEvent.ParentEnded>()));

        partition = await StartAsync(2);
        ConnectNode1(partition);
        partition.Tell(UpstreamResults(1));
        partition.Tell(UpstreamResults(1));

        await Owner.ExpectMsgAsync<ParentResultsAcknowledged>();
        await Owner.ExpectMsgAsync<ParentResultsAcknowledged>();
        Assert.Single(Events.OfType<JobEvent.ExecutionPlanned>());
        Assert.Single(Events.OfType<JobEvent.ParentEnded>());
    }

    [Fact]
    public async Task Processes_every_upstream_result_in_a_message_that_repeats_lost_ones()
    {
        var partition = await StartWithDependentAsync();
        await AdvanceToAsync(partition, Due.AddSeconds(1));

        partition.Tell(UpstreamResults(1, 2));
        Assert.Equal(2, (await Owner.ExpectMsgAsync<ParentResultsAcknowledged>()).LastResultNumber);

        Assert.Equal(2, Events.OfType<JobEvent.ExecutionPlanned>().Count());
    }

    // The parent ran manually in the same second as its due time, and the history must show both outcomes.
    [Fact]
    public async Task Records_a_skipped_dependent_execution_with_the_ID_suffix_of_the_manual_upstream_run()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, DependentJob() with { Overlap = OverlapPolicy.Skip });
        await AdvanceToAsync(partition, Due);

        partition.Tell(
            UpstreamResults(1) with
            {
                UnacknowledgedResults =
                [
                    new UndeliveredEnd(1, Due, "", Outcome.Succeeded, Due, [X]),
                    new UndeliveredEnd(2, Due, "m1", Outcome.Succeeded, Due, [X]),
                ],
            }
        );

        var skip = Assert.Single((await History.ExpectMsgAsync<RecordFromScheduler>()).Attempts);
        Assert.Equal((new ExecutionId(X, Due, "m1"), Outcome.Skipped), (skip.Id.Execution, skip.Result.Outcome));
        Assert.Contains("overlap", skip.Result.Reason);
        Assert.Equal("", Assert.Single(Events.OfType<JobEvent.ExecutionPlanned>()).Execution.Suffix);
    }

    [Fact]
    public async Task Queries_a_parent_whose_result_is_missing_and_records_a_skip_if_it_does_not_exist()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(
            partition,
            DependentJob() with
            {
                Schedule = new AfterSchedule([A, JobId.Parse("gone")], AfterOn.Success, AfterJoin.All),
            }
        );
        await Owner.ExpectMsgAsync<ParentsSaved>();
        await AdvanceToAsync(partition, Due);
        partition.Tell(UpstreamResults(1));
        await Owner.ExpectMsgAsync<ParentResultsAcknowledged>();

        await AdvanceToAsync(partition, Due.AddSeconds(3));
        var asked = await Owner.ExpectMsgAsync<UpstreamProbe>();
        Assert.Equal((JobId.Parse("gone"), X), (asked.NextJobToCheck, asked.Dependent));
        // An unanswered probe is repeated ever more rarely.
        for (var second = 5; second <= 123; second += 2)
            await AdvanceToAsync(partition, Due.AddSeconds(second));
        await FindAsync(partition, "x");
        var repeats = 0;
        for (; Owner.HasMessages; repeats++)
            await Owner.ExpectMsgAsync<UpstreamProbe>();
        Assert.InRange(repeats, 4, 7);

        // Route the upstream probe back to the partition, as the scheduler would. All three job names belong to this
        // partition.
        partition.Tell(asked);
        partition.Tell(await Owner.ExpectMsgAsync<UpstreamProbe>());

        var skip = Assert.Single((await History.ExpectMsgAsync<RecordFromScheduler>()).Attempts);
        Assert.Equal("after: there is no job 'gone', so 'x' did not run", skip.Result.Reason);
    }

    [Fact]
    public async Task Acknowledges_an_upstream_result_for_a_deleted_job()
    {
        var partition = await StartAsync();

        partition.Tell(UpstreamResults(1));

        await Owner.ExpectMsgAsync<ParentResultsAcknowledged>();
        Assert.Empty(Events);
    }

    [Fact]
    public async Task Handles_no_commands_until_it_knows_the_dependent_jobs()
    {
        Owner.SetAutoPilot(new DelegateAutoPilot((_, _) => AutoPilot.KeepRunning));
        var partition = await StartAsync();

        var asker = SendCommand(partition, new JobCommand.Put(Job("a")));
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(asker);
        partition.Tell(new DependentsKnown(Dependents));

        await asker.ExpectMsgAsync<JobReply.Accepted>();
    }

    [Fact]
    public async Task Reports_the_parents_of_its_jobs_to_the_scheduler()
    {
        var partition = await StartWithDependentAsync();

        await AskAndExpectAsync<JobReply.Accepted>(partition, new JobCommand.Delete(X));
        Assert.Empty((await Owner.ExpectMsgAsync<ParentsSaved>()).Parents);

        await PutAsync(partition, DependentJob());
        Assert.Equal([A], (await Owner.ExpectMsgAsync<ParentsSaved>()).Parents);
        await WatchAsync(partition);
        Sys.Stop(partition);
        await ExpectTerminatedAsync(partition);
        Sys.ActorOf(PartitionProps(2));
        Assert.Equal([A], (await Owner.ExpectMsgAsync<PartitionUp>()).ParentsByJob[X]);
    }

    [Fact]
    public async Task Confirms_saved_dependencies_to_the_scheduler_even_if_the_job_is_unchanged()
    {
        var partition = await StartWithDependentAsync();

        partition.Tell(new RoutedCommand(new JobCommand.Put(DependentJob()), CreateTestProbe().Ref, 7));

        Assert.Equal(7, (await Owner.ExpectMsgAsync<ParentsSaved>()).ReservationNumber);
    }

    /// <summary>Starts a partition with job a, which has finished an execution and has the dependent job x.</summary>
    private async Task<IActorRef> StartWithFinishedParentAsync()
    {
        Dependents = Dependents.Add(A, [X]);
        var partition = await StartAsync();
        var attempt = await PutAndArmAsync(partition, Job("a"));
        await AdvanceToAsync(partition, Due);
        SendReports(partition, Finished(attempt.Id, Outcome.Succeeded, Due));
        return partition;
    }

    /// <summary>Starts a partition with job x, which depends on job a.</summary>
    private async Task<IActorRef> StartWithDependentAsync()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, DependentJob());
        await Owner.ExpectMsgAsync<ParentsSaved>();
        await AdvanceToAsync(partition, Due);
        return partition;
    }

    private static JobDefinition DependentJob() =>
        Job("x") with
        {
            Schedule = new AfterSchedule([A], AfterOn.Success, AfterJoin.All),
        };

    private static ParentResults UpstreamResults(params long[] numbers) =>
        new(
            X,
            A,
            5,
            [.. numbers.Select(n => new UndeliveredEnd(n, Due.AddSeconds(n - 1), "", Outcome.Succeeded, Due, [X]))]
        );
}

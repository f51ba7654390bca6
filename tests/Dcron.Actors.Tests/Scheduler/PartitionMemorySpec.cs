using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>A partition retains deleted jobs, their running attempts and recently finished executions, even across a
/// failover.</summary>
public sealed class PartitionMemorySpec(ITestOutputHelper output) : PartitionTest(output)
{
    [Fact]
    public async Task Retains_a_deleted_job_and_its_running_execution_across_a_failover()
    {
        var partition = await StartAsync();
        var attempt = await PutAndArmAsync(partition, Job("a"));
        SendReports(partition, new Report.Started(attempt.Id, Due));
        await AskAndExpectAsync<JobReply.Accepted>(partition, new JobCommand.Delete(JobId.Parse("a")));

        for (var takeovers = 0; takeovers < 2; takeovers++)
        {
            var listed = await AskAsync<JobsListed>(partition, new ListJobs(null, 10) { Deleted = true }.Evaluate);
            var found = await AskAsync<JobFound>(
                partition,
                new FindJob(JobId.Parse("a")) { WithRuns = true, WithDeleted = true }.Evaluate
            );

            Assert.Equal("a", Assert.Single(listed.Deleted).Name.Value);
            Assert.Null(found.Job);
            Assert.Equal(
                (1L, attempt.Id.Execution),
                (found.Deleted!.Definitions[0].Revision, Assert.Single(found.Left).Id)
            );
            if (takeovers == 0)
                partition = await FailOverAsync(partition);
        }
    }

    [Fact]
    public async Task Briefly_retains_the_attempts_of_a_finished_execution_across_a_failover()
    {
        var partition = await StartAsync();
        var attempt = await PutAndArmAsync(partition, Job("a"));
        SendReports(partition, Finished(attempt.Id, Outcome.Failed, Due));
        await DrainMailboxAsync(partition);

        var closed = (await AskAsync<OpenFound>(partition, new AskOpen(attempt.Id.Execution).Evaluate)).Closed;
        partition = await FailOverAsync(partition);
        var after = await AskAsync<JobFound>(partition, new FindJob(JobId.Parse("a")) { WithRuns = true }.Evaluate);

        Assert.Equal(Outcome.Failed, Assert.Single(closed!.Attempts).Result!.Outcome);
        Assert.Equal(attempt.Id, Assert.Single(Assert.Single(after.Closed).Attempts).Id);
        Clock.Advance(ExecutionMerger.RecordingGracePeriod + TimeSpan.FromMinutes(1));
        Assert.Null((await AskAsync<OpenFound>(partition, new AskOpen(attempt.Id.Execution).Evaluate)).Closed);
    }

    // Simulates a history outage: at first the history has only the first attempt, and it gets the second attempt
    // later.
    [Fact]
    public async Task Retains_the_attempts_of_a_retried_execution_until_the_history_has_them()
    {
        var partition = await StartAsync();
        var first = await PutAndArmAsync(partition, Job("a") with { Retry = RetryPolicy.None with { Attempts = 2 } });
        SendReports(partition, Finished(first.Id, Outcome.Failed, Due));
        var second = (await Link1.ExpectMsgAsync<SendOrders>()).Orders.OfType<Order.Arm>().Single().Attempt;
        SendReports(partition, Finished(second.Id, Outcome.Succeeded, Due));
        await DrainMailboxAsync(partition);
        partition = await FailOverAsync(partition);

        foreach (var recorded in new[] { new[] { first }, [first, second] })
        {
            await AdvanceToAsync(partition, Clock.GetUtcNow().AddMinutes(2));
            Assert.Equal(
                2,
                (await AskAsync<OpenFound>(partition, new AskOpen(first.Id.Execution).Evaluate)).Closed!.Attempts.Length
            );
            Assert.Equal(first.Id.Execution, Assert.Single((await ReadFeedAsync()).Unrecorded));
            await History.FishForMessageAsync(m => m is ReadRange { Through: var due } && due == Due);
            History.Reply(
                new RangeRead(
                    new RecordedRange([new RecordedExecution(first.Id.Execution, [.. recorded.Select(Record)])], [])
                )
            );
        }

        // Poll, because the partition may receive the history's reply after the test's next message.
        await AwaitConditionAsync(async () => (await ReadFeedAsync()).Unrecorded.IsEmpty);
        Assert.Null((await AskAsync<OpenFound>(partition, new AskOpen(first.Id.Execution).Evaluate)).Closed);

        async Task<JobsUpdate> ReadFeedAsync()
        {
            var projection = CreateTestProbe();
            partition.Tell(new ProjectionSubscribed(projection.Ref, 8, NeedsFullReload: true, 0));
            return (JobsUpdate)await projection.FishForMessageAsync(m => m is JobsUpdate { Whole: true });
        }

        AttemptRecord Record(ArmedAttempt a) =>
            new(a.Id, a.Trigger, 1, new AttemptResult(Outcome.Failed, 1, "", Due, Due), "", 0, HistoryPolicy.Default);
    }

    [Fact]
    public async Task A_finished_execution_shows_the_start_time_after_its_overlap_wait()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("a", "*/10 * * * * *") with { Overlap = OverlapPolicy.Queue });
        await AdvanceToAsync(partition, Noon.AddSeconds(25));
        var ids = new[] { 10, 20 }
            .Select(s => new AttemptId(ExecutionId.Scheduled(JobId.Parse("a"), Noon.AddSeconds(s)), "n1", 1))
            .ToArray();
        SendReports(
            partition,
            new Report.Finished(
                ids[0],
                new AttemptResult(Outcome.Succeeded, 0, "", Noon.AddSeconds(10), Noon.AddSeconds(25))
            )
        );
        await AdvanceToAsync(partition, Noon.AddSeconds(26));
        SendReports(
            partition,
            new Report.Finished(
                ids[1],
                new AttemptResult(Outcome.Succeeded, 0, "", Noon.AddSeconds(25), Noon.AddSeconds(26))
            )
        );
        await DrainMailboxAsync(partition);

        var closed = (await AskAsync<OpenFound>(partition, new AskOpen(ids[1].Execution).Evaluate)).Closed;

        Assert.Equal(Noon.AddSeconds(25), Assert.Single(closed!.Attempts).PlannedStartAt);
    }

    private async Task<T> AskAsync<T>(IActorRef partition, Func<Partition, DateTimeOffset, object> query)
    {
        var asker = CreateTestProbe();
        partition.Tell(new PartitionQuery(query, asker.Ref));
        return await asker.ExpectMsgAsync<T>();
    }

    [Theory]
    [InlineData(2, 2, 1)]
    [InlineData(20, 19, 1)]
    [InlineData(20, 20, 0)]
    public void Releases_a_large_execution_soon_after_the_history_has_it(int nodes, int recorded, int retained)
    {
        var id = ExecutionId.Scheduled(JobId.Parse("a"), Due);
        var result = new AttemptResult(Outcome.Succeeded, 0, "", Due, Due);
        var attempts = Enumerable
            .Range(0, nodes)
            .Select(i => new OpenAttempt(new(id, $"n{i}", 1), new(i), Due, AttemptPhase.Ended, result))
            .ToList();
        var records = attempts
            .Take(recorded)
            .Select(a => new AttemptRecord(a.Id, Trigger.Schedule, 1, result, "", 0, HistoryPolicy.Default));
        var closed = new ClosedExecutions();
        closed.Add(new OpenExecution(id, Trigger.Schedule, 1, [.. attempts]), Due);

        closed.ConfirmRecorded(id, new([new(id, [.. records])], []), Due);

        Assert.Single(closed.GetForJob(id.Job, Due.AddSeconds(9)));
        Assert.Equal(retained, closed.GetForJob(id.Job, Due.AddSeconds(10)).Count());
    }

    [Fact]
    public void An_expired_execution_is_dropped_before_the_cache_is_full()
    {
        var closed = new ClosedExecutions();
        var job = JobId.Parse("backup");
        DateTimeOffset[] ends = [Due, Due.AddMinutes(5), Due.AddMinutes(5).AddSeconds(1)];

        foreach (var end in ends)
            closed.Add(new OpenExecution(ExecutionId.Scheduled(job, end), Trigger.Schedule, 1, []), end);

        // At the earlier time, none of the stored executions would be hidden as expired.
        Assert.Equal(ends[1..], closed.GetForJob(job, Due).Select(run => run.Due).Order());
    }
}

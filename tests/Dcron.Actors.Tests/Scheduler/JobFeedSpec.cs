using Akka.Actor;
using Akka.TestKit;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>The job updates that a partition sends to the read models of API nodes.</summary>
public sealed class JobFeedSpec(ITestOutputHelper output) : PartitionTest(output)
{
    [Fact]
    public async Task Sends_all_jobs_to_a_new_subscriber_in_numbered_parts()
    {
        const int count = JobFeed.MaxJobsPerMessage + 20;
        var partition = await StartAsync();
        for (var i = 0; i < count - 1; i++)
            SendCommand(partition, new JobCommand.Put(Job($"j{i:000}", "@manually")));
        // Wait for the last save, because a job that is saved after the subscription arrives as a change.
        await PutAsync(partition, Job($"j{count - 1:000}", "@manually"));
        var projection = Subscribe(partition);

        var told = new List<JobsUpdate>();
        do told.Add(await projection.ExpectMsgAsync<JobsUpdate>());
        while (!told[^1].Whole);

        Assert.Equal(Enumerable.Range(1, told.Count).Select(n => (long)n), told.Select(t => t.Number));
        Assert.All(told, t => Assert.True(t.Jobs.Length <= JobFeed.MaxJobsPerMessage));
        Assert.Equal(
            Enumerable.Range(0, count).Select(i => $"j{i:000}"),
            told.SelectMany(t => t.Jobs).Select(j => j.Definition.Name.Value)
        );
        Assert.All(told, t => Assert.Equal((1L, 0, 8), (t.Term, t.Partition, t.Partitions)));
    }

    [Fact]
    public async Task Coalesces_frequent_changes_of_a_job()
    {
        var partition = await StartAsync();
        var projection = await SubscribeAndSyncAsync(partition);

        for (var i = 0; i < 20; i++)
            await PutAsync(partition, Job("a", "@manually") with { Description = $"{i}" });

        Assert.Equal("0", Assert.Single((await projection.ExpectMsgAsync<JobsUpdate>()).Jobs).Definition.Description);
        await AssertNoMessageAsync(projection);
        await AdvanceToAsync(partition, Noon + JobFeed.BatchInterval);
        Assert.Equal("19", Assert.Single((await projection.ExpectMsgAsync<JobsUpdate>()).Jobs).Definition.Description);
        await AssertNoMessageAsync(projection);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Waits_longer_after_a_large_batch_unless_a_reader_is_waiting(bool isReaderWaiting)
    {
        var partition = await StartAsync();
        for (var i = 0; i < 40; i++)
            await PutAsync(partition, Job($"j{i}", "1-15 0 12 * * *"));
        var projection = await SubscribeAndSyncAsync(partition);
        ConnectNode1(partition);
        Assert.Equal(600, (await ExpectChangesAsync(projection)).Jobs.Sum(job => job.OpenExecutions.Length));

        await PutAsync(partition, Job("a", "@manually"));
        await AdvanceToAsync(partition, Noon + (599 * JobFeed.IntervalPerOpenExecution));
        await AssertNoMessageAsync(projection);
        if (isReaderWaiting)
            partition.Tell(new ProjectionSubscribed(projection.Ref, 8, NeedsFullReload: false, 1));
        else
            await AdvanceToAsync(partition, Noon + (600 * JobFeed.IntervalPerOpenExecution));

        Assert.Equal("a", Assert.Single((await ExpectChangesAsync(projection)).Jobs).Definition.Name.Value);
    }

    [Fact]
    public async Task Publishes_starts_results_and_deletions()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        var projection = Subscribe(partition);
        Assert.Equal("active", Assert.Single((await ExpectChangesAsync(projection)).Jobs).State);

        SendReports(partition, new Report.Started(armed.Id, Due));
        Assert.Equal("running", Assert.Single((await ExpectChangesAsync(projection)).Jobs).State);

        await AdvanceToAsync(partition, Clock.GetUtcNow() + JobFeed.BatchInterval);
        SendReports(partition, Finished(armed.Id, Outcome.Failed, Due));
        Assert.Equal(
            Outcome.Failed,
            Assert.Single(Assert.Single((await ExpectChangesAsync(projection)).Jobs).RecentOutcomes)
        );

        await AdvanceToAsync(partition, Clock.GetUtcNow() + JobFeed.BatchInterval);
        await AskAndExpectAsync<JobReply.Accepted>(partition, new JobCommand.Delete(JobId.Parse("a")));
        Assert.Equal(JobId.Parse("a"), Assert.Single((await ExpectChangesAsync(projection)).Gone));
    }

    [Fact]
    public async Task Publishes_the_running_executions_of_a_deleted_job_until_they_end()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        SendReports(partition, new Report.Started(armed.Id, Due));
        await DrainMailboxAsync(partition);
        var dependent = await SubscribeAndSyncAsync(partition);
        await AskAndExpectAsync<JobReply.Accepted>(partition, new JobCommand.Delete(JobId.Parse("a")));

        foreach (var projection in (TestProbe[])[dependent, Subscribe(partition)])
        {
            var told = await ExpectChangesAsync(projection);
            Assert.Equal(
                (JobId.Parse("a"), armed.Id.Execution),
                (Assert.Single(told.Gone), Assert.Single(told.Left).Id)
            );
        }

        await AdvanceToAsync(partition, Clock.GetUtcNow() + JobFeed.BatchInterval);
        SendReports(partition, Finished(armed.Id, Outcome.Succeeded, Due));
        var last = await ExpectChangesAsync(dependent);
        Assert.Equal((1, 0), (last.Gone.Length, last.Left.Length));
    }

    [Fact]
    public async Task Publishes_new_dependents_only_for_its_own_jobs()
    {
        var partition = await StartAsync();
        await PutAsync(partition, Job("a"));
        var projection = await SubscribeAndSyncAsync(partition);
        var a = JobId.Parse("a");
        var x = JobId.Parse("x");

        partition.Tell(new DependentsKnown(Dependents.Add(a, [x]).Add(JobId.Parse("of-another-partition"), [x])));

        var told = await ExpectChangesAsync(projection);
        Assert.Equal([x], Assert.Single(told.Jobs).Dependents);
        Assert.Empty(told.Gone);
    }

    [Fact]
    public async Task Publishes_only_persisted_changes()
    {
        var partition = await StartAsync();
        var projection = await SubscribeAndSyncAsync(partition);

        Journal.Hold();
        var answer = SendCommand(partition, new JobCommand.Put(Job("a")));
        await Journal.WaitForHeldWriteAsync();
        partition.Tell(new ProjectionSubscribed(projection.Ref, 8, NeedsFullReload: true, 0));
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(projection);

        Journal.ReleaseWrites();
        await answer.ExpectMsgAsync<JobReply.Accepted>();
        Assert.Single((await ExpectChangesAsync(projection)).Jobs);
    }

    [Fact]
    public async Task Echoes_a_sync_marker_with_the_changes_that_preceded_it()
    {
        var partition = await StartAsync();
        var projection = await SubscribeAndSyncAsync(partition);
        await PutAsync(partition, Job("a"));
        await PutAsync(partition, Job("b"));
        Assert.Equal("a", Assert.Single((await ExpectChangesAsync(projection)).Jobs).Definition.Name.Value);

        partition.Tell(new ProjectionSubscribed(projection.Ref, 8, NeedsFullReload: false, 7));

        var told = await projection.ExpectMsgAsync<JobsUpdate>();
        Assert.Equal(("b", 7L), (Assert.Single(told.Jobs).Definition.Name.Value, told.Mark));
    }

    [Fact]
    public async Task Restarts_the_feed_for_a_subscriber_that_missed_an_update()
    {
        var partition = await StartAsync();
        await PutAsync(partition, Job("a"));
        var projection = await SubscribeAndSyncAsync(partition);

        partition.Tell(new ProjectionSubscribed(projection.Ref, 8, NeedsFullReload: true, 0));

        Assert.Equal(1, (await projection.ExpectMsgAsync<JobsUpdate>()).Number);
    }

    [Fact]
    public async Task Drops_a_subscriber_that_does_not_renew_its_subscription()
    {
        var partition = await StartAsync();
        var stays = await SubscribeAndSyncAsync(partition);
        var leaves = await SubscribeAndSyncAsync(partition);
        await AdvanceToAsync(partition, Noon + JobFeed.SubscriptionTimeout - TimeSpan.FromSeconds(1));
        partition.Tell(new ProjectionSubscribed(stays.Ref, 8, NeedsFullReload: false, 0));
        await stays.ExpectMsgAsync<JobsUpdate>();

        await AdvanceToAsync(partition, Noon + JobFeed.SubscriptionTimeout);
        await PutAsync(partition, Job("a"));

        Assert.Single((await ExpectChangesAsync(stays)).Jobs);
        await AssertNoMessageAsync(leaves);
    }

    private TestProbe Subscribe(IActorRef partition)
    {
        var projection = CreateTestProbe();
        partition.Tell(new ProjectionSubscribed(projection.Ref, 8, NeedsFullReload: false, 0));
        return projection;
    }

    /// <summary>Returns a subscriber that has received all jobs.</summary>
    private async Task<TestProbe> SubscribeAndSyncAsync(IActorRef partition)
    {
        var projection = Subscribe(partition);
        await projection.FishForMessageAsync(m => m is JobsUpdate { Whole: true });
        return projection;
    }

    private static async Task<JobsUpdate> ExpectChangesAsync(TestProbe projection) =>
        (JobsUpdate)
            await projection.FishForMessageAsync(m =>
                m is JobsUpdate told && !(told.Jobs.IsEmpty && told.Gone.IsEmpty)
            );
}

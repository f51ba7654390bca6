using Akka.Actor;
using Akka.TestKit;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Definitions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>The partition's fast path for jobs that run every second.</summary>
public sealed class PartitionSteadySpec(ITestOutputHelper output) : PartitionTest(output)
{
    private static readonly DateTimeOffset First = Noon.AddSeconds(1);

    [Fact]
    public async Task The_fast_path_arms_the_same_attempt_as_the_general_rules()
    {
        await SteadyAsync(1);

        var ruled = Assert.IsType<Order.Arm>((await Link1.ExpectMsgAsync<SendOrders>()).Orders[^1]).Attempt;
        var steady = (await OrderAsync<Order.Arm>(Link1)).Attempt;

        var due = ruled.StartAt.AddSeconds(1);
        Assert.Equal(ruled with { Id = Attempt(due), StartAt = due, StartBy = ruled.StartBy?.AddSeconds(1), PlannedAt = First }, steady);
    }

    [Fact]
    public async Task A_duplicate_success_counts_once_and_survives_a_failover()
    {
        var partition = await SteadyAsync(1);
        Report(partition, Finished(Attempt(First), Outcome.Succeeded, First), Finished(Attempt(First), Outcome.Succeeded, First));
        var before = (await FindAsync(partition, "j0"))!;

        var after = (await FindAsync(await TakeOverAsync(partition), "j0"))!;

        Assert.Equal(new Counters(1, 0, First, null) { Durations = new(TimeSpan.Zero, TimeSpan.Zero, 1) }, before.Counters);
        Assert.Equal((before.Counters, before.Cursor, before.Last.Single()), (after.Counters, after.Cursor, after.Last.Single()));
        Assert.Equal(before.Open.Select(o => o.Id), after.Open.Select(o => o.Id));
    }

    [Fact]
    public async Task With_many_jobs_publishes_failures_immediately_and_successes_on_request()
    {
        var partition = await SteadyAsync(JobFeed.MaxSteady + 2);
        var projection = CreateTestProbe();
        partition.Tell(new ProjectionFollows(projection.Ref, 8, Anew: false, 0));
        Assert.Equal(JobFeed.MaxSteady + 2, (await NewsAsync(projection)).Withheld);

        Report(partition, Finished(Attempt(First), Outcome.Succeeded, First), Finished(Attempt(First, "j1"), Outcome.Failed, First));
        Assert.Equal("j1", Assert.Single((await NewsAsync(projection)).Jobs).Definition.Name.Value);

        partition.Tell(new ProjectionFollows(projection.Ref, 8, Anew: false, 1));
        var told = await NewsAsync(projection);
        Assert.Equal((1, 1), (told.Mark, told.Jobs.Single(job => job.Definition.Name.Value == "j0").Counters.Succeeded));
    }

    private static AttemptId Attempt(DateTimeOffset due, string job = "j0") => new(ExecutionId.Scheduled(JobId.Of(job), due), "n1", 1);

    private static async Task<JobsUpdate> NewsAsync(TestProbe projection) =>
        (JobsUpdate)await projection.FishForMessageAsync(m => m is JobsUpdate { Jobs.IsEmpty: false });

    private async Task<IActorRef> SteadyAsync(int jobs)
    {
        var partition = await StartAsync();
        Ready(partition);
        for (var i = 0; i < jobs; i++) await PutAsync(partition, Job($"j{i}", "* * * * * *") with { Overlap = OverlapPolicy.Skip });
        await AdvanceToAsync(partition, First);
        Assert.Equal(First.AddSeconds(15), (await FindAsync(partition, "j0"))!.Cursor);
        return partition;
    }
}

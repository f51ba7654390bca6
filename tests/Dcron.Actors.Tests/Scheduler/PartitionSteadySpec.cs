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
    private static readonly DateTimeOffset FirstDue = Noon.AddSeconds(1);

    [Fact]
    public async Task The_fast_path_arms_the_same_attempt_as_the_general_rules()
    {
        await StartWithSteadyJobsAsync(1);

        var ruled = Assert.IsType<Order.Arm>((await Link1.ExpectMsgAsync<SendOrders>()).Orders[^1]).Attempt;
        var steady = (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt;

        var due = ruled.StartAt.AddSeconds(1);
        Assert.Equal(
            ruled with
            {
                Id = Attempt(due),
                StartAt = due,
                StartBy = ruled.StartBy?.AddSeconds(1),
                PlannedAt = FirstDue,
            },
            steady
        );
    }

    [Fact]
    public async Task A_duplicate_success_counts_once_and_survives_a_failover()
    {
        var partition = await StartWithSteadyJobsAsync(1);
        SendReports(
            partition,
            Finished(Attempt(FirstDue), Outcome.Succeeded, FirstDue),
            Finished(Attempt(FirstDue), Outcome.Succeeded, FirstDue)
        );
        var before = (await FindAsync(partition, "j0"))!;

        var after = (await FindAsync(await FailOverAsync(partition), "j0"))!;

        Assert.Equal(
            new Counters(1, 0, FirstDue, null) { Durations = new(TimeSpan.Zero, TimeSpan.Zero, 1) },
            before.Counters
        );
        Assert.Equal(
            (before.Counters, before.ScheduleCursor, before.LastOutcomes.Single()),
            (after.Counters, after.ScheduleCursor, after.LastOutcomes.Single())
        );
        Assert.Equal(before.OpenExecutions.Select(o => o.Id), after.OpenExecutions.Select(o => o.Id));
    }

    [Fact]
    public async Task With_many_jobs_publishes_failures_immediately_and_successes_on_request()
    {
        var partition = await StartWithSteadyJobsAsync(JobFeed.MaxStreamedFastPathJobs + 2);
        var projection = CreateTestProbe();
        partition.Tell(new ProjectionSubscribed(projection.Ref, 8, NeedsFullReload: false, 0));
        Assert.Equal(JobFeed.MaxStreamedFastPathJobs + 2, (await ExpectChangesAsync(projection)).Withheld);

        SendReports(
            partition,
            Finished(Attempt(FirstDue), Outcome.Succeeded, FirstDue),
            Finished(Attempt(FirstDue, "j1"), Outcome.Failed, FirstDue)
        );
        Assert.Equal("j1", Assert.Single((await ExpectChangesAsync(projection)).Jobs).Definition.Name.Value);

        partition.Tell(new ProjectionSubscribed(projection.Ref, 8, NeedsFullReload: false, 1));
        var told = await ExpectChangesAsync(projection);
        Assert.Equal(
            (1, 1),
            (told.Mark, told.Jobs.Single(job => job.Definition.Name.Value == "j0").Counters.Succeeded)
        );
    }

    private static AttemptId Attempt(DateTimeOffset due, string job = "j0") =>
        new(ExecutionId.Scheduled(JobId.Parse(job), due), "n1", 1);

    private static async Task<JobsUpdate> ExpectChangesAsync(TestProbe projection) =>
        (JobsUpdate)await projection.FishForMessageAsync(m => m is JobsUpdate { Jobs.IsEmpty: false });

    private async Task<IActorRef> StartWithSteadyJobsAsync(int jobs)
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        for (var i = 0; i < jobs; i++)
            await PutAsync(partition, Job($"j{i}", "* * * * * *") with { Overlap = OverlapPolicy.Skip });
        await AdvanceToAsync(partition, FirstDue);
        Assert.Equal(FirstDue.AddSeconds(15), (await FindAsync(partition, "j0"))!.ScheduleCursor);
        return partition;
    }
}

using System.Collections.Immutable;
using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Actors.Tests.Scheduler;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Microsoft.Extensions.Time.Testing;
using static Dcron.Actors.Tests.Projection.SampleJobViews;

namespace Dcron.Actors.Tests.Projection;

/// <summary>Tests an API node's read model. The test itself acts as the partitions.</summary>
public sealed class ProjectionActorSpec : TestKit
{
    private readonly FakeTimeProvider clock = new(Noon);
    private readonly JobProjection projection;
    private readonly TestProbe scheduler;
    private readonly IActorRef actor;
    private long updateNumber;

    public ProjectionActorSpec(ITestOutputHelper output)
        : base(Store.Settings, "projection", output)
    {
        projection = new JobProjection(TimeSpan.FromSeconds(10), clock);
        scheduler = CreateTestProbe();
        var shown = projection;
        var told = scheduler.Ref;
        var time = clock;
        actor = Sys.ActorOf(Props.Create(() => new ProjectionActor(shown, told, time)));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Is_complete_once_every_partition_has_sent_all_its_jobs()
    {
        var first = JobsInPartition(0);
        var second = JobsInPartition(1);
        SendUpdate(1, second, partition: 1, partitions: 2);
        await AwaitReadModelAsync(p => p.Count == second.Length && !p.IsFullyLoaded);
        SendUpdate(1, first[..1], partition: 0, partitions: 2, whole: false);
        SendUpdate(2, first[1..], partition: 0, partitions: 2);

        Assert.Equal("a b c d e f", Names((await AwaitReadModelAsync(p => p.IsFullyLoaded)).Jobs));

        static JobView[] JobsInPartition(int partition) =>
            [.. "abcdef".Select(c => Job($"{c}")).Where(j => j.Definition.Name.GetPartition(2) == partition)];
    }

    [Fact]
    public async Task Applies_updates_and_deletions()
    {
        await LoadJobsAsync(Job("a"), Job("b"), Job("c"));

        SendUpdate(++updateNumber, [Job("b").Paused(), Job("d")], gone: ["a"]);

        var readModel = await AwaitReadModelAsync(p => p.Find(JobId.Parse("d")) is not null);
        Assert.Equal("b c d", Names(readModel.Jobs));
        Assert.Equal("paused", readModel.Find(JobId.Parse("b"))!.State);
    }

    [Fact]
    public async Task Keeps_a_deleted_jobs_open_executions_until_an_update_clears_them()
    {
        await LoadJobsAsync(Job("a").WithAttemptOn("n1", AttemptState.Running), Job("b"));
        var open = projection.Current.Find(JobId.Parse("a"))!.OpenExecutions;

        SendUpdate(++updateNumber, [], gone: ["a"], left: open);
        Assert.Equal(open, (await AwaitReadModelAsync(p => p.Count == 1)).OpenExecutions);
        Assert.True(projection.Current.IsExecutionOpen(open[0].Id));
        SendUpdate(1, [Job("b")]);

        Assert.Empty((await AwaitReadModelAsync(p => !p.IsExecutionOpen(open[0].Id))).OpenExecutions);
    }

    [Fact]
    public async Task Tracks_finished_executions_that_may_not_be_fully_recorded()
    {
        await LoadJobsAsync(Job("a"));
        var a = ExecutionId.Scheduled(JobId.Parse("a"), Noon);
        var gone = ExecutionId.Scheduled(JobId.Parse("gone"), Noon);

        actor.Tell(
            new JobsUpdate(3, 0, 1, ++updateNumber, [Job("a")], [gone.Job]) { Whole = true, Unrecorded = [a, gone] },
            TestActor
        );
        Assert.True((await AwaitReadModelAsync(p => p.IsOpenOrUnrecorded(a))).IsOpenOrUnrecorded(gone));
        SendUpdate(++updateNumber, [Job("a")], gone: ["gone"]);

        Assert.False((await AwaitReadModelAsync(p => !p.IsOpenOrUnrecorded(a))).IsOpenOrUnrecorded(gone));
    }

    [Fact]
    public async Task A_partition_can_delete_only_its_own_jobs()
    {
        var mine = Job("a");
        var others = Job("b");
        Assert.NotEqual(PartitionOf(mine), PartitionOf(others));
        SendUpdate(1, [mine], partition: PartitionOf(mine), partitions: 2);
        SendUpdate(1, [others], partition: PartitionOf(others), partitions: 2);
        await AwaitReadModelAsync(p => p is { IsFullyLoaded: true, Count: 2 });

        SendUpdate(2, [], gone: ["a", "b"], partition: PartitionOf(mine), partitions: 2);

        Assert.Equal("b", Names((await AwaitReadModelAsync(p => p.Count < 2)).Jobs));

        static int PartitionOf(JobView job) => job.Definition.Name.GetPartition(2);
    }

    [Fact]
    public async Task Reloads_after_a_missed_update_and_drops_jobs_that_are_not_resent()
    {
        await LoadJobsAsync(Job("a"), Job("b"));
        await scheduler.FishForMessageAsync(m => m is FollowJobs { Anew.IsEmpty: true });

        SendUpdate(updateNumber + 2, [Job("x")]);
        await scheduler.FishForMessageAsync(m => m is FollowJobs { Anew: [0] });
        SendUpdate(updateNumber + 3, [Job("y")]);
        SendUpdate(1, [Job("b")], whole: false);
        SendUpdate(2, [Job("c")]);

        Assert.Equal(
            "b c",
            Names((await AwaitReadModelAsync(p => p.Find(JobId.Parse("c")) is not null && p.Count == 2)).Jobs)
        );
    }

    [Fact]
    public async Task Ignores_updates_from_an_earlier_term()
    {
        await LoadJobsAsync(Job("a"));
        SendUpdate(1, [Job("b")], term: 4);
        SendUpdate(2, [Job("old")]);
        SendUpdate(2, [Job("c")], term: 4);

        Assert.Equal("b c", Names((await AwaitReadModelAsync(p => p.Find(JobId.Parse("c")) is not null)).Jobs));
    }

    [Fact]
    public async Task Reports_the_time_at_which_the_read_model_became_stale()
    {
        await LoadJobsAsync(Job("a"));

        var stale = await AwaitReadModelAsync(p => p.StaleSince is not null);
        Assert.Equal((Noon, "a"), (stale.StaleSince, Names(stale.Jobs)));
        Assert.Same(projection.Current, await projection.GetWithLocalChangesAsync(Cancel));

        SendUpdate(++updateNumber, []);
        await AwaitReadModelAsync(p => p.StaleSince is null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Stays_live_for_one_partition_while_another_is_silent(bool hasOtherLoaded)
    {
        var job = Job("a") with { NextDueTimes = [Noon.AddSeconds(8), Noon.AddHours(1)] };
        var own = job.Definition.Name.GetPartition(2);
        if (hasOtherLoaded)
            SendUpdate(1, [], partition: 1 - own, partitions: 2);
        SendUpdate(1, [job], partition: own, partitions: 2);
        await AwaitReadModelAsync(p => p.StaleSince is not null);

        SendUpdate(2, [], partition: own, partitions: 2);

        var model = await AwaitReadModelAsync(p => p.Jobs[0].NextDueTimes.Length == 1);
        Assert.Equal((hasOtherLoaded, hasOtherLoaded), (model.IsFullyLoaded, model.StaleSince is not null));
    }

    [Fact]
    public async Task Drops_next_due_times_that_have_passed()
    {
        await LoadJobsAsync(Job("a") with { NextDueTimes = [Noon.AddSeconds(2), Noon.AddSeconds(4)] });

        await AwaitReadModelAsync(p => p.Jobs[0].NextDueTimes[0] == Noon.AddSeconds(4));
        Assert.Single(projection.Current.Jobs[0].NextDueTimes);
    }

    [Fact]
    public async Task A_read_waits_for_changes_made_through_this_node()
    {
        await LoadJobsAsync(Job("a"));
        projection.RecordLocalChange();

        var reading = projection.GetWithLocalChangesAsync(Cancel);
        await scheduler.FishForMessageAsync(m => m is FollowJobs { Mark: 1 });
        Assert.False(reading.IsCompleted);
        SendUpdate(++updateNumber, [Job("b")], mark: 1);

        Assert.Equal("a b", Names((await reading).Jobs));
        Assert.True(projection.GetWithLocalChangesAsync(Cancel).IsCompleted);
    }

    [Fact]
    public async Task A_read_times_out_with_an_error_or_the_previous_data()
    {
        var first = projection.GetWithLocalChangesAsync(Cancel);
        clock.Advance(TimeSpan.FromSeconds(11));
        await Assert.ThrowsAsync<SchedulerUnavailableException>(() => first);

        await LoadJobsAsync(Job("a"));
        projection.RecordLocalChange();
        var reading = projection.GetWithLocalChangesAsync(Cancel);
        clock.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal("a", Names((await reading).Jobs));
    }

    [Fact]
    public async Task A_read_fetches_deferred_updates_but_an_immediate_second_read_does_not()
    {
        await LoadJobsAsync(Job("a"));
        actor.Tell(new JobsUpdate(3, 0, 1, ++updateNumber, [], []) { Whole = true, Withheld = 100 }, TestActor);
        await actor.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(60));

        var reading = projection.GetWithLocalChangesAsync(Cancel);
        await scheduler.FishForMessageAsync(m => m is FollowJobs { Mark: 1 });
        actor.Tell(
            new JobsUpdate(3, 0, 1, ++updateNumber, [Job("b")], [])
            {
                Whole = true,
                Withheld = 100,
                Mark = 1,
            },
            TestActor
        );

        Assert.Equal("a b", Names((await reading).Jobs));
        Assert.True(projection.GetWithLocalChangesAsync(Cancel).IsCompleted);
    }

    [Fact]
    public async Task Completes_a_read_that_began_before_the_actor_started()
    {
        var early = new JobProjection(TimeSpan.FromSeconds(10), clock);
        var partition = CreateTestProbe();
        var time = clock;
        var reading = early.GetSyncedWithSchedulerAsync(Cancel);

        var late = Sys.ActorOf(Props.Create(() => new ProjectionActor(early, partition.Ref, time)));

        Assert.Equal(1, (await partition.ExpectMsgAsync<FollowJobs>(cancellationToken: Cancel)).Mark);
        late.Tell(new JobsUpdate(3, 0, 1, 1, [Job("a")], []) { Whole = true, Mark = 1 }, TestActor);
        Assert.Equal("a", Names((await reading).Jobs));
    }

    private void SendUpdate(
        long count,
        JobView[] jobs,
        string[]? gone = null,
        int partition = 0,
        int partitions = 1,
        long term = 3,
        bool whole = true,
        long mark = 0,
        ImmutableArray<ExecutionView>? left = null
    )
    {
        var update = new JobsUpdate(
            term,
            partition,
            partitions,
            count,
            [.. jobs],
            [.. (gone ?? []).Select(JobId.Parse)]
        );
        actor.Tell(update with { Whole = whole, Mark = mark, Left = left ?? [] }, TestActor);
    }

    private async Task LoadJobsAsync(params JobView[] jobs)
    {
        SendUpdate(updateNumber = 1, jobs);
        await AwaitReadModelAsync(p => p.IsFullyLoaded && p.Count == jobs.Length);
    }

    /// <summary>Advances the clock until the read model satisfies the condition.</summary>
    private async Task<JobReadModel> AwaitReadModelAsync(Func<JobReadModel, bool> condition)
    {
        for (var steps = 0; !condition(projection.Current); steps++)
        {
            Assert.True(steps < 100, "No such picture came.");
            await actor.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(60));
            if (condition(projection.Current))
                break;
            clock.Advance(TimeSpan.FromMilliseconds(250));
        }

        return projection.Current;
    }
}

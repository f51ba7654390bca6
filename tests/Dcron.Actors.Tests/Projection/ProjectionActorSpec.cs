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
using static Dcron.Actors.Tests.Projection.SomeJobs;

namespace Dcron.Actors.Tests.Projection;

/// <summary>An API node's read model, with the test acting as the partitions.</summary>
public sealed class ProjectionActorSpec : TestKit
{
    private readonly FakeTimeProvider clock = new(Noon);
    private readonly JobProjection projection;
    private readonly TestProbe scheduler;
    private readonly IActorRef actor;
    private long number;

    public ProjectionActorSpec(ITestOutputHelper output) : base(Store.Settings, "projection", output)
    {
        projection = new JobProjection(TimeSpan.FromSeconds(10), clock);
        scheduler = CreateTestProbe();
        var (shown, told, time) = (projection, scheduler.Ref, clock);
        actor = Sys.ActorOf(Props.Create(() => new ProjectionActor(shown, told, time)));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Is_complete_when_every_partition_has_told_all()
    {
        var (first, second) = (Of(0), Of(1));
        Tell(1, second, partition: 1, partitions: 2);
        await ShownAsync(p => p.Count == second.Length && !p.Complete);
        Tell(1, first[..1], partition: 0, partitions: 2, whole: false);
        Tell(2, first[1..], partition: 0, partitions: 2);

        Assert.Equal("a b c d e f", Names((await ShownAsync(p => p.Complete)).Jobs));

        static JobView[] Of(int partition) => [.. "abcdef".Select(c => Job($"{c}")).Where(j => j.Definition.Name.PartitionOf(2) == partition)];
    }

    [Fact]
    public async Task Shows_what_changes_and_what_is_gone()
    {
        await KnowsAsync(Job("a"), Job("b"), Job("c"));

        Tell(++number, [Job("b").Paused(), Job("d")], gone: ["a"]);

        var picture = await ShownAsync(p => p.Find(JobId.Of("d")) is not null);
        Assert.Equal("b c d", Names(picture.Jobs));
        Assert.Equal("paused", picture.Find(JobId.Of("b"))!.State);
    }

    [Fact]
    public async Task Shows_what_a_deleted_job_still_runs_until_it_hears_otherwise()
    {
        await KnowsAsync(Job("a").On("n1", AttemptState.Running), Job("b"));
        var open = projection.Current.Find(JobId.Of("a"))!.Open;

        Tell(++number, [], gone: ["a"], left: open);
        Assert.Equal(open, (await ShownAsync(p => p.Count == 1)).Open);
        Assert.True(projection.Current.IsOpen(open[0].Id));
        Tell(1, [Job("b")]);

        Assert.Empty((await ShownAsync(p => !p.IsOpen(open[0].Id))).Open);
    }

    [Fact]
    public async Task Knows_what_is_over_and_may_be_recorded_in_part_only()
    {
        await KnowsAsync(Job("a"));
        var (a, gone) = (ExecutionId.Scheduled(JobId.Of("a"), Noon), ExecutionId.Scheduled(JobId.Of("gone"), Noon));

        actor.Tell(new JobsUpdate(3, 0, 1, ++number, [Job("a")], [gone.Job]) { Whole = true, Unrecorded = [a, gone] }, TestActor);
        Assert.True((await ShownAsync(p => p.IsUnsettled(a))).IsUnsettled(gone));
        Tell(++number, [Job("a")], gone: ["gone"]);

        Assert.False((await ShownAsync(p => !p.IsUnsettled(a))).IsUnsettled(gone));
    }

    [Fact]
    public async Task Believes_a_partition_that_says_a_job_is_gone_only_of_its_own_jobs()
    {
        var (mine, others) = (Job("a"), Job("b"));
        Assert.NotEqual(PartitionOf(mine), PartitionOf(others));
        Tell(1, [mine], partition: PartitionOf(mine), partitions: 2);
        Tell(1, [others], partition: PartitionOf(others), partitions: 2);
        await ShownAsync(p => p is { Complete: true, Count: 2 });

        Tell(2, [], gone: ["a", "b"], partition: PartitionOf(mine), partitions: 2);

        Assert.Equal("b", Names((await ShownAsync(p => p.Count < 2)).Jobs));

        static int PartitionOf(JobView job) => job.Definition.Name.PartitionOf(2);
    }

    [Fact]
    public async Task Asks_anew_after_a_gap_and_forgets_what_it_is_not_told_again()
    {
        await KnowsAsync(Job("a"), Job("b"));
        await scheduler.FishForMessageAsync(m => m is FollowJobs { Anew.IsEmpty: true });

        Tell(number + 2, [Job("x")]);
        await scheduler.FishForMessageAsync(m => m is FollowJobs { Anew: [0] });
        Tell(number + 3, [Job("y")]);
        Tell(1, [Job("b")], whole: false);
        Tell(2, [Job("c")]);

        Assert.Equal("b c", Names((await ShownAsync(p => p.Find(JobId.Of("c")) is not null && p.Count == 2)).Jobs));
    }

    [Fact]
    public async Task Takes_nothing_from_a_scheduler_that_has_been_replaced()
    {
        await KnowsAsync(Job("a"));
        Tell(1, [Job("b")], term: 4);
        Tell(2, [Job("old")]);
        Tell(2, [Job("c")], term: 4);

        Assert.Equal("b c", Names((await ShownAsync(p => p.Find(JobId.Of("c")) is not null)).Jobs));
    }

    [Fact]
    public async Task Says_since_when_no_scheduler_tells_it_anything()
    {
        await KnowsAsync(Job("a"));

        var stale = await ShownAsync(p => p.StaleSince is not null);
        Assert.Equal((Noon, "a"), (stale.StaleSince, Names(stale.Jobs)));
        Assert.Same(projection.Current, await projection.FreshAsync(Cancel));

        Tell(++number, []);
        await ShownAsync(p => p.StaleSince is null);
    }

    [Fact]
    public async Task Shows_the_next_due_time_that_lies_ahead()
    {
        await KnowsAsync(Job("a") with { Next = [Noon.AddSeconds(2), Noon.AddSeconds(4)] });

        await ShownAsync(p => p.Jobs[0].Next[0] == Noon.AddSeconds(4));
        Assert.Single(projection.Current.Jobs[0].Next);
    }

    [Fact]
    public async Task Has_what_was_changed_here_before_it_is_read()
    {
        await KnowsAsync(Job("a"));
        projection.NoteChange();

        var reading = projection.FreshAsync(Cancel);
        await scheduler.FishForMessageAsync(m => m is FollowJobs { Mark: 1 });
        Assert.False(reading.IsCompleted);
        Tell(++number, [Job("b")], mark: 1);

        Assert.Equal("a b", Names((await reading).Jobs));
        Assert.True(projection.FreshAsync(Cancel).IsCompleted);
    }

    [Fact]
    public async Task Does_not_keep_a_reader_for_long()
    {
        var first = projection.FreshAsync(Cancel);
        clock.Advance(TimeSpan.FromSeconds(11));
        await Assert.ThrowsAsync<SchedulerUnavailableException>(() => first);

        await KnowsAsync(Job("a"));
        projection.NoteChange();
        var reading = projection.FreshAsync(Cancel);
        clock.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal("a", Names((await reading).Jobs));
    }

    [Fact]
    public async Task Asks_for_what_is_withheld_when_somebody_looks_and_not_for_each_look()
    {
        await KnowsAsync(Job("a"));
        actor.Tell(new JobsUpdate(3, 0, 1, ++number, [], []) { Whole = true, Withheld = 100 }, TestActor);
        await actor.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(60));

        var reading = projection.FreshAsync(Cancel);
        await scheduler.FishForMessageAsync(m => m is FollowJobs { Mark: 1 });
        actor.Tell(new JobsUpdate(3, 0, 1, ++number, [Job("b")], []) { Whole = true, Withheld = 100, Mark = 1 }, TestActor);

        Assert.Equal("a b", Names((await reading).Jobs));
        Assert.True(projection.FreshAsync(Cancel).IsCompleted);
    }

    [Fact]
    public async Task Serves_a_reader_that_waited_before_the_actor_started()
    {
        var (early, partition, time) = (new JobProjection(TimeSpan.FromSeconds(10), clock), CreateTestProbe(), clock);
        var reading = early.LatestAsync(Cancel);

        var late = Sys.ActorOf(Props.Create(() => new ProjectionActor(early, partition.Ref, time)));

        Assert.Equal(1, (await partition.ExpectMsgAsync<FollowJobs>(cancellationToken: Cancel)).Mark);
        late.Tell(new JobsUpdate(3, 0, 1, 1, [Job("a")], []) { Whole = true, Mark = 1 }, TestActor);
        Assert.Equal("a", Names((await reading).Jobs));
    }

    private void Tell(
        long count, JobView[] jobs, string[]? gone = null, int partition = 0, int partitions = 1, long term = 3, bool whole = true, long mark = 0,
        ImmutableArray<ExecutionView>? left = null)
    {
        var told = new JobsUpdate(term, partition, partitions, count, [.. jobs], [.. (gone ?? []).Select(JobId.Of)]);
        actor.Tell(told with { Whole = whole, Mark = mark, Left = left ?? [] }, TestActor);
    }

    private async Task KnowsAsync(params JobView[] jobs)
    {
        Tell(number = 1, jobs);
        await ShownAsync(p => p.Complete && p.Count == jobs.Length);
    }

    /// <summary>Advances the clock until the read model satisfies the condition.</summary>
    private async Task<JobReadModel> ShownAsync(Func<JobReadModel, bool> isSo)
    {
        for (var steps = 0; !isSo(projection.Current); steps++)
        {
            Assert.True(steps < 100, "No such picture came.");
            await actor.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(60));
            if (isSo(projection.Current)) break;
            clock.Advance(TimeSpan.FromMilliseconds(250));
        }

        return projection.Current;
    }
}

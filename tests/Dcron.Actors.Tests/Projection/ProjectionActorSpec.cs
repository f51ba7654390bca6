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
    public async Task Is_complete_once_every_partition_has_sent_all_its_jobs()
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
    public async Task Applies_updates_and_deletions()
    {
        await KnowsAsync(Job("a"), Job("b"), Job("c"));

        Tell(++number, [Job("b").Paused(), Job("d")], gone: ["a"]);

        var picture = await ShownAsync(p => p.Find(JobId.Of("d")) is not null);
        Assert.Equal("b c d", Names(picture.Jobs));
        Assert.Equal("paused", picture.Find(JobId.Of("b"))!.State);
    }

    [Fact]
    public async Task Keeps_a_deleted_jobs_open_executions_until_an_update_clears_them()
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
    public async Task Tracks_finished_executions_that_may_not_be_fully_recorded()
    {
        await KnowsAsync(Job("a"));
        var (a, gone) = (ExecutionId.Scheduled(JobId.Of("a"), Noon), ExecutionId.Scheduled(JobId.Of("gone"), Noon));

        actor.Tell(new JobsUpdate(3, 0, 1, ++number, [Job("a")], [gone.Job]) { Whole = true, Unrecorded = [a, gone] }, TestActor);
        Assert.True((await ShownAsync(p => p.IsUnsettled(a))).IsUnsettled(gone));
        Tell(++number, [Job("a")], gone: ["gone"]);

        Assert.False((await ShownAsync(p => !p.IsUnsettled(a))).IsUnsettled(gone));
    }

    [Fact]
    public async Task A_partition_can_delete_only_its_own_jobs()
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
    public async Task Reloads_after_a_gap_and_drops_jobs_that_are_not_resent()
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
    public async Task Ignores_updates_from_an_earlier_term()
    {
        await KnowsAsync(Job("a"));
        Tell(1, [Job("b")], term: 4);
        Tell(2, [Job("old")]);
        Tell(2, [Job("c")], term: 4);

        Assert.Equal("b c", Names((await ShownAsync(p => p.Find(JobId.Of("c")) is not null)).Jobs));
    }

    [Fact]
    public async Task Reports_since_when_it_is_stale()
    {
        await KnowsAsync(Job("a"));

        var stale = await ShownAsync(p => p.StaleSince is not null);
        Assert.Equal((Noon, "a"), (stale.StaleSince, Names(stale.Jobs)));
        Assert.Same(projection.Current, await projection.FreshAsync(Cancel));

        Tell(++number, []);
        await ShownAsync(p => p.StaleSince is null);
    }

    [Fact]
    public async Task Drops_next_due_times_that_have_passed()
    {
        await KnowsAsync(Job("a") with { Next = [Noon.AddSeconds(2), Noon.AddSeconds(4)] });

        await ShownAsync(p => p.Jobs[0].Next[0] == Noon.AddSeconds(4));
        Assert.Single(projection.Current.Jobs[0].Next);
    }

    [Fact]
    public async Task A_read_waits_for_changes_made_through_this_node()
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
    public async Task A_read_times_out_with_an_error_or_the_previous_data()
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
    public async Task Requests_withheld_updates_on_a_read_but_not_on_every_read()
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

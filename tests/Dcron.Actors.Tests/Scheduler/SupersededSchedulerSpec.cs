using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Persistence;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Stores;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>A scheduler whose node stays a member while a node that gossip has not shown begins terms.</summary>
public sealed class SupersededSchedulerSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    [Fact]
    public async Task Restarts_and_begins_a_new_term_although_no_node_reports_the_later_one()
    {
        var scheduler = await StartAsMemberAsync("the store is new");
        var stopped = scheduler.WatchAsync(TestContext.Current.CancellationToken);

        var rival = Sys.ActorOf(Props.Create(() => new RivalScheduler(StoredStreams.Scheduler)));
        await rival.Ask<TermBegan>(new TermBegan(2, "n2", Clock.GetUtcNow()), Patience);
        await Until.TrueAsync("the scheduler stops", () =>
        {
            Clock.Advance(TimeSpan.FromSeconds(1));
            return stopped.IsCompleted;
        });

        Assert.Equal(3, (await GetSchedulerStatusAsync(StartScheduler())).Term);
    }

    [Fact]
    public async Task Restarts_if_only_a_partition_shows_the_later_term()
    {
        var scheduler = await StartAsMemberAsync("the store is new");
        await scheduler.Ask<JobsListed>(new ListJobs(null, 1), Patience);
        await StopAsync(scheduler);
        var rival = Sys.ActorOf(Props.Create(() => new RivalScheduler("partition-0")));
        await rival.Ask<TermEntered>(new TermEntered(3), Patience);

        await StartScheduler()
            .WatchAsync(TestContext.Current.CancellationToken)
            .WaitAsync(Patience, TimeProvider.System);

        Assert.Equal(3, (await GetSchedulerStatusAsync(StartScheduler())).Term);
    }

    [Fact]
    public async Task Moves_the_attempts_of_an_unknown_executor_only_after_an_unseen_node_has_left_the_table()
    {
        Settings = Settings with { ArmAhead = TimeSpan.FromHours(1) };
        var unseen = new ListedNode(new Incarnation(2), "n2", "127.0.0.1:4054");
        var scheduler = await StartAsMemberAsync("the store is new", unseen);
        var executor = new NodeInfo("e", new Incarnation(3), ImmutableSortedDictionary<string, string>.Empty);
        await scheduler.Ask<JobsListed>(new ListJobs(null, 1), Patience);
        Sys.ActorSelection(scheduler.Path / "partition-*")
            .Tell(new NodeReady(executor, CreateTestProbe(), [], 0, 1, []));
        await PutAsync(scheduler, Job("a", "30 12 * * *"));
        await AdvanceUntilAsync(scheduler, IsArmedOnExecutorAsync, "the attempt is armed");
        await StopAsync(scheduler);
        scheduler = StartScheduler();
        var table = (await GetSchedulerStatusAsync(scheduler)).Members!;

        await AdvanceAsync(scheduler, 3 * Settings.LeaseDuration);
        Assert.True(await IsArmedOnExecutorAsync());

        Sys.EventStream.Publish(table.WithChange(new("2", ListChangeKind.Left, "n2", "", default, [unseen])));
        await AdvanceAsync(scheduler, Settings.LeaseDuration - TimeSpan.FromMilliseconds(200));
        Assert.True(await IsArmedOnExecutorAsync());
        await AdvanceUntilAsync(scheduler, async () => !await IsArmedOnExecutorAsync(), "the attempt moves");
        Assert.Empty((await FindAsync(scheduler, "a"))!.LastOutcomes);

        async Task<bool> IsArmedOnExecutorAsync() =>
            (await FindAsync(scheduler, "a"))!.OpenExecutions.Any(open =>
                open.Attempts.Any(attempt => attempt is { Id.Node: "e", State: AttemptState.Armed })
            );
    }

    [Fact]
    public async Task Does_not_take_its_own_unacknowledged_write_for_a_later_term()
    {
        var scheduler = await StartAsMemberAsync("the store is new");
        var parent = Job("parent", "@manually");
        var after = new AfterSchedule([parent.Name], AfterOn.Success, AfterJoin.All);
        await PutAsync(scheduler, parent);
        Journal.Hold(StoredStreams.Scheduler);
        var put = PutAsync(scheduler, parent with { Name = JobId.Parse("child"), Schedule = after });
        await Journal.WaitForHeldWriteAsync();

        scheduler.Tell(new StreamEndRead(Journal.Entries(StoredStreams.Scheduler).Length + 1), TestActor);
        await GetSchedulerStatusAsync(scheduler);
        Journal.ReleaseWrites();
        await put;
        Assert.Equal(1, (await GetSchedulerStatusAsync(scheduler)).Term);

        await WatchAsync(scheduler);
        scheduler.Tell(new StreamEndRead(Journal.Entries(StoredStreams.Scheduler).Length + 1), TestActor);
        await ExpectTerminatedAsync(scheduler, Patience, cancellationToken: TestContext.Current.CancellationToken);
    }

    // The table may still list a node that the majority rule has downed, whose restart would fence its successor.
    [Fact]
    public async Task Does_not_restart_beside_a_release_without_a_membership_table()
    {
        var scheduler = await StartAsMemberAsync(MemberList.MixedReleasesReason);

        scheduler.Tell(new StreamEndRead(Journal.Entries(StoredStreams.Scheduler).Length + 1), TestActor);

        Assert.Equal(1, (await GetSchedulerStatusAsync(scheduler)).Term);
    }

    private static JobDefinition Job(string name, string schedule) =>
        new()
        {
            Name = JobId.Parse(name),
            Schedule = ScheduleParser.Parse(schedule, null, JobId.Parse(name)),
            Work = new NoopWork(),
        };

    private async Task<IActorRef> StartAsMemberAsync(string foundingReason, params ListedNode[] others)
    {
        await JoinAsync();
        await StartDirectoryAsync();
        var self = new ListedNode(new Incarnation(Cluster.Get(Sys).SelfUniqueAddress.Uid), "n1", "127.0.0.1:4053");
        var founded = new ListChange(
            "1",
            ListChangeKind.Founded,
            "n1",
            foundingReason,
            Clock.GetUtcNow(),
            [self, .. others]
        );
        var table = MemberList.CreateInitial("id", "dcron", founded with { Free = true });
        Sys.ActorOf(Props.Create(() => new ListedMembership(table)), ClusterPeers.MembershipName);
        Settings = Settings with { UsesMembershipTable = true };
        Features.Add(StoreMonitor.CreateFeature(() => Task.CompletedTask));
        var scheduler = StartScheduler();
        Assert.Equal(1, (await GetSchedulerStatusAsync(scheduler)).Term);
        return scheduler;
    }

    private sealed class ListedMembership : ReceiveActor
    {
        public ListedMembership(MemberList table) =>
            Receive<VerifyMembership>(_ => Sender.Tell(new MembershipVerified(table)));
    }

    /// <summary>Writes to a stream without this node's knowledge, as another node does.</summary>
    private sealed class RivalScheduler : ReceivePersistentActor
    {
        public RivalScheduler(string stream)
        {
            PersistenceId = stream;
            RecoverAny(_ => { });
            Command<object>(
                entry => entry is TermBegan or TermEntered,
                entry => Persist(entry, stored => Sender.Tell(stored))
            );
        }

        public override string PersistenceId { get; }
    }
}

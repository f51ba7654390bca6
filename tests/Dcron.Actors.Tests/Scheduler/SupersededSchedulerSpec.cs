using Akka.Actor;
using Akka.Persistence;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Stores;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>A scheduler whose node stays a member while another node begins a term and disappears.</summary>
public sealed class SupersededSchedulerSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    [Fact]
    public async Task Restarts_and_begins_a_new_term_although_no_node_reports_the_later_one()
    {
        var scheduler = await StartAsMemberAsync("the store is new");
        var stopped = scheduler.WatchAsync(TestContext.Current.CancellationToken);

        var rival = Sys.ActorOf(Props.Create(() => new RivalScheduler()));
        await rival.Ask<TermBegan>(new TermBegan(2, "n2", Clock.GetUtcNow()), Patience);
        await Until.TrueAsync("the scheduler stops", () =>
        {
            Clock.Advance(TimeSpan.FromSeconds(1));
            return stopped.IsCompleted;
        });

        Assert.Equal(3, (await GetSchedulerStatusAsync(StartScheduler())).Term);
    }

    [Fact]
    public async Task Does_not_take_its_own_unacknowledged_write_for_a_later_term()
    {
        var scheduler = await StartAsMemberAsync("the store is new");
        var parent = new JobDefinition
        {
            Name = JobId.Parse("parent"),
            Schedule = ScheduleParser.Parse("@manually", null, JobId.Parse("parent")),
            Work = new NoopWork(),
        };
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
    }

    // The table may still list a node that the majority rule has downed, whose restart would fence its successor.
    [Fact]
    public async Task Does_not_restart_beside_a_release_without_a_membership_table()
    {
        var scheduler = await StartAsMemberAsync(MemberList.MixedReleasesReason);

        scheduler.Tell(new StreamEndRead(Journal.Entries(StoredStreams.Scheduler).Length + 1), TestActor);

        Assert.Equal(1, (await GetSchedulerStatusAsync(scheduler)).Term);
    }

    private async Task<IActorRef> StartAsMemberAsync(string foundingReason)
    {
        await JoinAsync();
        await StartDirectoryAsync();
        var self = new ListedNode(new Incarnation(1), "n1", "127.0.0.1:4053");
        var founded = new ListChange("1", ListChangeKind.Founded, "n1", foundingReason, Clock.GetUtcNow(), [self]);
        var table = MemberList.CreateInitial("id", "dcron", founded);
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

    /// <summary>Writes to the scheduler's stream without this node's knowledge, as another node does.</summary>
    private sealed class RivalScheduler : ReceivePersistentActor
    {
        public RivalScheduler()
        {
            RecoverAny(_ => { });
            Command<TermBegan>(began => Persist(began, stored => Sender.Tell(stored)));
        }

        public override string PersistenceId => StoredStreams.Scheduler;
    }
}

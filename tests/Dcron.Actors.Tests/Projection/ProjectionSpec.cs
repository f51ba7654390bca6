using Akka.Actor;
using Dcron.Actors.Client;
using Dcron.Actors.Nodes;
using Dcron.Actors.Projection;
using Dcron.Actors.Tests.Scheduler;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using static Dcron.Actors.Tests.Projection.SampleJobViews;

namespace Dcron.Actors.Tests.Projection;

/// <summary>Tests an API node's read model against a real scheduler.</summary>
public sealed class ProjectionSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Reads_its_own_writes_and_follows_the_scheduler_through_a_failover()
    {
        await JoinAsync();
        await StartDirectoryAsync();
        var scheduler = StartScheduler();
        await GetSchedulerStatusAsync(scheduler);
        var projection = new JobProjection(TimeSpan.FromSeconds(60), Clock);
        var clock = Clock;
        var proxy = Sys.ActorOf(Props.Create(() => new Proxy(scheduler)));
        Sys.ActorOf(Props.Create(() => new ProjectionActor(projection, proxy, clock)));
        var client = new DcronClient(
            proxy,
            ActorRefs.Nobody,
            new ClusterPeers(Sys),
            TimeSpan.FromSeconds(60),
            Clock,
            projection
        );

        for (var i = 0; i < 10; i++)
        {
            Assert.IsType<JobReply.Accepted>(await client.SendAsync(new JobCommand.Put(Definition($"j{i}")), Cancel));
            Assert.Equal(i + 1, (await projection.GetWithLocalChangesAsync(Cancel)).Count);
        }

        await StopAsync(scheduler);
        scheduler = StartScheduler();
        proxy.Tell(scheduler);
        Assert.IsType<JobReply.Accepted>(await client.SendAsync(new JobCommand.Delete(JobId.Parse("j3")), Cancel));
        await AdvanceUntilAsync(
            scheduler,
            () => Task.FromResult(projection.Current is { IsFullyLoaded: true, StaleSince: null, Count: 9 }),
            "the picture is that of the new term"
        );
        Assert.Equal("j0 j1 j2 j4 j5 j6 j7 j8 j9", Names(projection.Current.Jobs));
    }

    private static JobDefinition Definition(string name) =>
        new()
        {
            Name = JobId.Parse(name),
            Schedule = ScheduleParser.Parse("@manually", null, JobId.Parse(name)),
            Work = new NoopWork(),
        };

    /// <summary>Forwards to the current scheduler, like the singleton proxy.</summary>
    private sealed class Proxy : ReceiveActor
    {
        public Proxy(IActorRef scheduler)
        {
            Receive<IActorRef>(next => scheduler = next);
            ReceiveAny(m => scheduler.Forward(m));
        }
    }
}

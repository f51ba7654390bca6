using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Remote;
using Akka.TestKit.Xunit;
using Dcron.Actors.Membership;
using Dcron.Actors.Tests.Wire;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Membership;

/// <summary>An executor node in a cluster whose only scheduler node is the spec's own actor system.</summary>
public sealed class EvictionDetectorSpec(ITestOutputHelper output)
    : TestKit(StrictNode.Settings("cluster"), "outsider", output)
{
    private readonly ActorSystem executor = ActorSystem.Create(
        "outsider",
        ConfigurationFactory
            .ParseString("akka.cluster.roles = [executor]\nakka.loglevel = OFF")
            .WithFallback(StrictNode.Settings("cluster"))
    );

    [Fact]
    public async Task Terminates_a_member_that_the_scheduler_nodes_have_quarantined()
    {
        using var timeout = new CancellationTokenSource(Patience);
        var scheduler = Cluster.Get(Sys).SelfAddress;
        var cluster = Cluster.Get(executor);
        var clock = new FakeTimeProvider();
        await Cluster.Get(Sys).JoinAsync(scheduler, timeout.Token);
        await cluster.JoinAsync(scheduler, timeout.Token);
        await AwaitAssertAsync(() => Assert.Equal(2, cluster.State.Members.Count), Patience);
        Func<IEnumerable<string>> noSeeds = () => [];
        var watch = executor.ActorOf(Props.Create(() => new EvictionDetector(noSeeds, clock)));
        await watch.Ask<ActorIdentity>(new Identify(null), Patience);

        executor.EventStream.Publish(new ThisActorSystemQuarantinedEvent(cluster.SelfAddress, scheduler));

        await AwaitAssertAsync(
            () =>
            {
                clock.Advance(TimeSpan.FromSeconds(1));
                Assert.True(cluster.IsTerminated);
            },
            Patience
        );
    }

    protected override void AfterAll()
    {
        Shutdown(executor);
        base.AfterAll();
    }
}

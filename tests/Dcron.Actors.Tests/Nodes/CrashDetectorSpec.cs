using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Remote;
using Akka.TestKit.Xunit;
using Dcron.Actors.Nodes;
using Dcron.Actors.Tests.Wire;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Nodes;

/// <summary>A scheduler node gets a simulated disassociation from an executor node. Nothing else downs that
/// node.</summary>
public sealed class CrashDetectorSpec(ITestOutputHelper output)
    : TestKit(StrictNode.Settings("cluster"), "crash", output)
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly ActorSystem other = ActorSystem.Create(
        "crash",
        ConfigurationFactory.ParseString("akka.cluster.roles = [executor]").WithFallback(StrictNode.Settings("cluster"))
    );

    private Incarnation OtherIncarnation => new(Cluster.Get(other).SelfUniqueAddress.Uid);

    [Fact]
    public async Task Removes_a_node_with_a_closed_port_and_publishes_and_records_the_crash()
    {
        var watch = await StartAsync(new FakePortProbe(refusedSince: Noon));
        Sys.EventStream.Subscribe(TestActor, typeof(NodeDied));

        // The last heartbeat showed the node's clock a minute ahead, with a 3 ms round trip.
        Sys.EventStream.Publish(
            new ClockOffsetMeasured(OtherIncarnation, TimeSpan.FromMinutes(1), TimeSpan.FromMilliseconds(3))
        );
        PublishDisassociation();

        var died = new NodeDied(OtherIncarnation, Noon + TimeSpan.FromMinutes(1) + TimeSpan.FromMilliseconds(8));
        Assert.Equal(died, await ExpectMsgAsync<NodeDied>(Patience));
        await AwaitAssertAsync(
            () => Assert.Equal([Cluster.Get(Sys).SelfAddress], Cluster.Get(Sys).State.Members.Select(m => m.Address)),
            Patience
        );
        // The later expiry of its lease is neither published nor recorded.
        watch.Tell(died with { StoppedNoLaterThan = Noon.AddHours(1) });
        watch.Tell(new AskDead(), TestActor);
        Assert.Equal(died, await ExpectMsgAsync<NodeDied>(Patience));
    }

    [Fact]
    public async Task Delayed_heartbeats_do_not_make_the_reported_crash_time_earlier()
    {
        await StartAsync(new FakePortProbe(refusedSince: Noon));
        Sys.EventStream.Subscribe(TestActor, typeof(NodeDied));

        Sys.EventStream.Publish(new ClockOffsetMeasured(OtherIncarnation, TimeSpan.FromSeconds(-9), RoundTrip: null));
        PublishDisassociation();

        Assert.Equal(
            Noon + TimeSpan.FromMilliseconds(105),
            (await ExpectMsgAsync<NodeDied>(Patience)).StoppedNoLaterThan
        );
    }

    [Fact]
    public async Task Keeps_a_node_whose_port_does_not_refuse_connections()
    {
        var probe = new FakePortProbe(refusedSince: null);
        var watch = await StartAsync(probe);

        PublishDisassociation();
        await probe.Probed.WaitAsync(Patience, TimeProvider.System);
        for (var i = 0; i < 3; i++)
            await watch.Ask<ActorIdentity>(new Identify(null), Patience);

        Assert.All(Cluster.Get(Sys).State.Members, m => Assert.Equal(MemberStatus.Up, m.Status));
        Assert.Equal(2, Cluster.Get(Sys).State.Members.Count);
    }

    protected override void AfterAll()
    {
        Shutdown(other);
        base.AfterAll();
    }

    private async Task<IActorRef> StartAsync(IPortProbe probe)
    {
        using var timeout = new CancellationTokenSource(Patience);
        var seed = Cluster.Get(Sys).SelfAddress;
        await Cluster.Get(Sys).JoinAsync(seed, timeout.Token);
        await Cluster.Get(other).JoinAsync(seed, timeout.Token);
        await AwaitAssertAsync(
            () => Assert.Equal(2, Cluster.Get(Sys).State.Members.Count(m => m.Status == MemberStatus.Up)),
            Patience
        );
        var watch = Sys.ActorOf(
            Props.Create(() => new CrashDetector(probe, TimeProvider.System)),
            ClusterPeers.CrashDetectorName
        );
        await watch.Ask<ActorIdentity>(new Identify(null), Patience);
        return watch;
    }

    private void PublishDisassociation() =>
        Sys.EventStream.Publish(
            new DisassociatedEvent(Cluster.Get(Sys).SelfAddress, Cluster.Get(other).SelfAddress, false)
        );
}

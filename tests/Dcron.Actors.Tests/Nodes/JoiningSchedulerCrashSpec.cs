using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Remote;
using Akka.TestKit.Xunit;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Tests.Wire;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Nodes;

/// <summary>Two scheduler nodes stay in the joining state, because the cluster waits for a third.</summary>
public sealed class JoiningSchedulerCrashSpec(ITestOutputHelper output) : TestKit(Settings, "joining", output)
{
    private static readonly Config Settings = ConfigurationFactory
        .ParseString("akka.cluster { min-nr-of-members = 3, allow-weakly-up-members = off }")
        .WithFallback(StrictNode.Settings("cluster"));

    private readonly ActorSystem other = ActorSystem.Create("joining", Settings);

    [Fact]
    public async Task Reports_the_closed_port_of_a_joining_scheduler_node_to_the_membership_table()
    {
        var (own, joining) = (Cluster.Get(Sys), Cluster.Get(other));
        own.Join(own.SelfAddress);
        await AwaitAssertAsync(() => Assert.Single(own.State.Members), Patience);
        joining.Join(own.SelfAddress);
        await AwaitAssertAsync(
            () => Assert.Equal(2, own.State.Members.Count(m => m.Status == MemberStatus.Joining)),
            Patience
        );
        var probe = new FakePortProbe(refusedSince: DateTimeOffset.UnixEpoch);
        var detector = Sys.ActorOf(Props.Create(() => new CrashDetector(probe, TimeProvider.System)));
        await detector.Ask<ActorIdentity>(new Identify(null), Patience);
        Sys.EventStream.Subscribe(TestActor, typeof(SchedulerPortClosed));

        Sys.EventStream.Publish(new MembershipMode(IsTableAuthoritative: true));
        Sys.EventStream.Publish(new DisassociatedEvent(own.SelfAddress, joining.SelfAddress, false));

        var closed = await ExpectMsgAsync<SchedulerPortClosed>(Patience);
        Assert.Equal(new Incarnation(joining.SelfUniqueAddress.Uid), closed.Node);
        Assert.False(closed.IsConfirmedByMajority);
    }

    protected override void AfterAll()
    {
        Shutdown(other);
        base.AfterAll();
    }
}

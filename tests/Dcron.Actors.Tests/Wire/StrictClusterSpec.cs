using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Cluster.Tools.Singleton;
using Akka.TestKit.Xunit;
using Dcron.Actors.Protocol;
using Dcron.Core.Updates;

namespace Dcron.Actors.Tests.Wire;

/// <summary>Strict serialization still allows Akka's own messages: gossip, singleton, pub-sub and death
/// watch.</summary>
public sealed class StrictClusterSpec(ITestOutputHelper output)
    : TestKit(StrictNode.Settings("cluster"), "strict", output)
{
    private readonly ActorSystem first = ActorSystem.Create("strict", StrictNode.Settings("cluster"));

    [Fact]
    public async Task Clustering_pubsub_and_singleton_handover_work_with_strict_serialization()
    {
        var proxy = await JoinAsync();
        await WaitForSingletonOnAsync(proxy, first);
        await PublishAcrossAsync();

        // Leaving hands the singleton over, and notifies the watchers of the leaving node's actors.
        var remote = await Sys.ActorSelection($"{Cluster.Get(first).SelfAddress}/user/scheduler").ResolveOne(Patience);
        Watch(remote);
        await CoordinatedShutdown.Get(first).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);
        await FishForMessageAsync<Terminated>(gone => gone.ActorRef.Equals(remote), Patience);
        await WaitForSingletonOnAsync(proxy, Sys);
    }

    protected override void AfterAll()
    {
        Shutdown(first);
        base.AfterAll();
    }

    private async Task<IActorRef> JoinAsync()
    {
        using var timeout = new CancellationTokenSource(Patience);
        var seed = Cluster.Get(first).SelfAddress;
        await Cluster.Get(first).JoinAsync(seed, timeout.Token);
        StartSingleton(first);
        await Cluster.Get(Sys).JoinAsync(seed, timeout.Token);
        return StartSingleton(Sys);
    }

    private Task WaitForSingletonOnAsync(IActorRef proxy, ActorSystem home) =>
        AwaitAssertAsync(
            async () =>
                Assert.Equal(
                    StatusFor(Cluster.Get(home).SelfAddress),
                    await proxy.Ask<SchedulerShown>(new ShowScheduler(), TimeSpan.FromSeconds(1))
                ),
            Patience
        );

    private async Task PublishAcrossAsync()
    {
        DistributedPubSub.Get(Sys).Mediator.Tell(new Subscribe("updates", TestActor));
        await ExpectMsgAsync<SubscribeAck>(Patience);
        var update = new UpdateBatch([new Update.NodeUp(default, "node-1", "127.0.0.1:1")]);
        await AwaitAssertAsync(
            async () =>
            {
                DistributedPubSub.Get(first).Mediator.Tell(new Publish("updates", update));
                Assert.Equal(
                    Shape.Describe(update),
                    Shape.Describe(await ExpectMsgAsync<UpdateBatch>(TimeSpan.FromSeconds(1)))
                );
            },
            Patience
        );
    }

    private static SchedulerShown StatusFor(Address address) =>
        new("", address.ToString(), 1, DateTimeOffset.UnixEpoch, 8);

    private static IActorRef StartSingleton(ActorSystem system)
    {
        system.ActorOf(
            ClusterSingletonManager.Props(
                Props.Create<AddressReporter>(),
                PoisonPill.Instance,
                ClusterSingletonManagerSettings.Create(system)
            ),
            "scheduler"
        );
        return system.ActorOf(
            ClusterSingletonProxy.Props("/user/scheduler", ClusterSingletonProxySettings.Create(system)),
            "proxy"
        );
    }

    /// <summary>Replies with the address of its node.</summary>
    private sealed class AddressReporter : ReceiveActor
    {
        public AddressReporter() =>
            Receive<ShowScheduler>(_ => Sender.Tell(StatusFor(Cluster.Get(Context.System).SelfAddress)));
    }
}

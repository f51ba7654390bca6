using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.TestKit.TestActors;
using Akka.TestKit.Xunit;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Protocol;
using Dcron.Actors.Tests.Wire;

namespace Dcron.Actors.Tests.AkkaInternals;

/// <summary>The spec's own actor system is the younger of two scheduler nodes. A third node is an executor.</summary>
public sealed class SingletonFailoverSpec(ITestOutputHelper output)
    : TestKit(Settings("scheduler"), "succession", output)
{
    private readonly ActorSystem oldest = ActorSystem.Create("succession", Settings("scheduler"));
    private readonly ActorSystem executor = ActorSystem.Create("succession", Settings("executor"));

    [Fact]
    public async Task Fails_over_while_an_unreachable_executor_blocks_removal_of_the_downed_node()
    {
        using var timeout = new CancellationTokenSource(Patience);
        var first = Cluster.Get(oldest).SelfAddress;
        var cluster = Cluster.Get(Sys);
        var settings = ClusterSingletonManagerSettings.Create(Sys).WithRole("scheduler");
        Sys.ActorOf(ClusterSingletonManager.Props(SimpleEchoActor.Props(), PoisonPill.Instance, settings), "scheduler");
        var proxy = Sys.ActorOf(
            ClusterSingletonProxy.Props(
                "/user/scheduler",
                ClusterSingletonProxySettings.Create(Sys).WithRole("scheduler")
            ),
            "proxy"
        );
        Sys.ActorOf(Props.Create(() => new SingletonFailover("/user/scheduler", "/user/proxy")))
            .Tell(new MembershipMode(true));
        foreach (var system in new[] { oldest, Sys, executor })
            await Cluster.Get(system).JoinAsync(first, timeout.Token);
        await AwaitAssertAsync(
            () => Assert.Equal(3, cluster.State.Members.Count(m => m.Status == MemberStatus.Up)),
            Patience
        );
        // The singleton manager tracks members through a child, which it creates once its own node is up.
        await AwaitAssertAsync(
            () => Sys.ActorSelection("/user/scheduler/*").ResolveOne(TimeSpan.FromSeconds(1), timeout.Token),
            Patience
        );
        await Task.WhenAll(oldest.Terminate(), executor.Terminate());

        cluster.Down(first);

        Assert.Equal("there?", await proxy.Ask<string>("there?", Patience));
        await AwaitAssertAsync(
            () => Assert.Equal(MemberStatus.Down, cluster.State.Members.Single(m => m.Address == first).Status),
            Patience
        );
    }

    protected override void AfterAll()
    {
        Shutdown(oldest);
        Shutdown(executor);
        base.AfterAll();
    }

    private static Config Settings(string role) =>
        ConfigurationFactory
            .ParseString(
                $"akka.cluster {{ roles = [{role}], downing-provider-class = \"\", down-removal-margin = 200ms }}\nakka.loglevel = OFF"
            )
            .WithFallback(StrictNode.Settings("cluster"));
}

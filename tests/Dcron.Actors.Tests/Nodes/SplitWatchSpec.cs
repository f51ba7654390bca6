using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Remote;
using Akka.Remote.Transport;
using Dcron.Actors.Tests.Wire;

namespace Dcron.Actors.Tests.Nodes;

/// <summary>Real nodes on a network that the test can break, one link at a time.</summary>
[SystemTest]
public sealed class SplitWatchSpec : IAsyncLifetime
{
    private readonly Dictionary<string, ActorSystem> nodes = new[] { "s1", "s2", "s3", "e1", "e2" }.ToDictionary(
        n => n,
        Start
    );

    public async ValueTask InitializeAsync()
    {
        using var timeout = new CancellationTokenSource(Patience);
        foreach (var node in nodes.Values)
            await Cluster.Get(node).JoinAsync(Cluster.Get(nodes["s1"]).SelfAddress, timeout.Token);
        foreach (var node in nodes.Values)
            await UntilAsync(
                () => Cluster.Get(node).State.Members.Count(m => m.Status == MemberStatus.Up) == nodes.Count,
                "all know all"
            );
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes.Values)
            await node.Terminate();
    }

    // Akka's own resolver would down every node with a broken link: here s1, s2 and e2 too.
    [Fact]
    public async Task Downs_only_the_node_that_several_others_cannot_reach()
    {
        foreach (var deaf in new[] { "s1", "s2", "e2" })
            await BreakLinkAsync("e1", deaf);

        await UntilAsync(() => Cluster.Get(nodes["e1"]).IsTerminated, "the node that they do not hear has ended");
        foreach (var name in new[] { "s1", "s2", "s3", "e2" })
        {
            await UntilAsync(() => GetMemberNames(name) == "e2 s1 s2 s3", $"{name} lives on with the others");
            Assert.False(Cluster.Get(nodes[name]).IsTerminated);
        }
    }

    private static ActorSystem Start(string name) =>
        ActorSystem.Create(
            "split",
            ConfigurationFactory
                .ParseString(
                    $$"""
                    akka { loglevel = WARNING, loggers = [] }
                    akka.remote.dot-netty.tcp.applied-adapters = [trttl]
                    akka.cluster {
                      roles = [{{(name[0] == 's' ? "scheduler" : "executor")}}, "name:{{name}}"]
                      downing-provider-class = "Dcron.Actors.Nodes.SplitWatchProvider, Dcron.Actors"
                      split-brain-resolver { active-strategy = keep-majority, stable-after = 2s }
                      failure-detector { heartbeat-interval = 500ms, acceptable-heartbeat-pause = 4s }
                    }
                    """
                )
                .WithFallback(StrictNode.Settings("cluster"))
        );

    private async Task BreakLinkAsync(string one, string other)
    {
        var transport = ((IRemoteActorRefProvider)((ExtendedActorSystem)nodes[one]).Provider).Transport;
        Assert.True(
            await transport.ManagementCommand(
                new SetThrottle(
                    Cluster.Get(nodes[other]).SelfAddress,
                    ThrottleTransportAdapter.Direction.Both,
                    Blackhole.Instance
                )
            )
        );
    }

    private string GetMemberNames(string node) =>
        string.Join(
            ' ',
            Cluster
                .Get(nodes[node])
                .State.Members.Select(m =>
                    m.Roles.Single(r => r.StartsWith("name:", StringComparison.Ordinal))["name:".Length..]
                )
                .Order(StringComparer.Ordinal)
        );

    private static Task UntilAsync(Func<bool> isTrue, string what) => Until.TrueAsync(what, isTrue);
}

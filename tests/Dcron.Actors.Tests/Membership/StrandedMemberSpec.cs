using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Remote;
using Akka.Remote.Transport;
using Dcron.Actors.Membership;
using Dcron.Actors.Nodes;
using Dcron.Actors.Tests.Wire;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Tests.Membership;

/// <summary>Real nodes. The executor knows only scheduler node s1, which admits s2 and dies before the executor learns
/// of it.</summary>
[SystemTest]
public sealed class StrandedMemberSpec : IAsyncDisposable
{
    private readonly ActorSystem s1 = Start("s1", NodeRoles.Scheduler);
    private readonly ActorSystem s2 = Start("s2", NodeRoles.Scheduler);
    private readonly ActorSystem executor = Start("e", NodeRoles.Executor);
    private readonly InMemoryMemberStore store = new();

    [Fact]
    public async Task An_executor_that_knows_only_a_dead_scheduler_terminates_so_that_the_new_one_can_come_up()
    {
        var first = Cluster.Get(s1);
        var second = Cluster.Get(s2);
        var stranded = Cluster.Get(executor);
        // A long timeout, so that s1 never downs the executor on a slow machine.
        StartMembership(s1, "s1", stableAfter: TimeSpan.FromHours(1));
        await UntilAsync("s1 is up", () => first.SelfMember.Status == MemberStatus.Up);
        stranded.Join(first.SelfAddress);
        await UntilAsync("the executor is up", () => stranded.SelfMember.Status == MemberStatus.Up);

        var transport = ((IRemoteActorRefProvider)((ExtendedActorSystem)executor).Provider).Transport;
        Assert.True(
            await transport.ManagementCommand(
                new SetThrottle(first.SelfAddress, ThrottleTransportAdapter.Direction.Both, Blackhole.Instance)
            )
        );
        await UntilAsync("the executor misses s1", () => stranded.State.Unreachable.Count == 1);
        second.Join(first.SelfAddress);
        await UntilAsync("s2 is admitted", () => second.State.Members.Count == 3 && store.List!.Members.Length == 2);
        await s1.Terminate();
        second.Down(first.SelfAddress);
        await UntilAsync("s1 is down", () => second.State.Members.Any(m => m.Status == MemberStatus.Down));
        Assert.DoesNotContain(stranded.State.Members, m => m.Address == second.SelfAddress);
        Assert.NotEqual(MemberStatus.Up, second.SelfMember.Status);

        StartMembership(s2, "s2", stableAfter: TimeSpan.FromSeconds(2));
        Func<IEnumerable<string>> seeds = () => [ClusterMembers.AddressOf(second.SelfAddress)];
        executor.ActorOf(Props.Create(() => new EvictionDetector(seeds, TimeProvider.System)));

        await UntilAsync("the executor has ended", () => stranded.IsTerminated);
        await UntilAsync("s2 is up", () => second.SelfMember.Status == MemberStatus.Up);
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(s1.Terminate(), s2.Terminate(), executor.Terminate());

    private static Task UntilAsync(string what, Func<bool> isTrue) => Until.TrueAsync(what, isTrue);

    private static ActorSystem Start(string name, string role)
    {
        var none = ImmutableSortedDictionary<string, string>.Empty;
        var roles = NodeRoles.Encode(
            [role],
            name,
            none,
            none.Add(NodeRoles.MembershipTableCapability.Key, NodeRoles.MembershipTableCapability.Value)
        );
        return ActorSystem.Create(
            "stranded",
            ConfigurationFactory
                .ParseString(
                    $$"""
                    akka { loglevel = WARNING, loggers = [] }
                    akka.remote.dot-netty.tcp.applied-adapters = [trttl]
                    akka.cluster {
                      roles = [{{string.Join(", ", roles.Select(r => $"\"{r}\""))}}]
                      downing-provider-class = "Akka.Cluster.NoDowning, Akka.Cluster"
                      failure-detector { heartbeat-interval = 500ms, acceptable-heartbeat-pause = 4s }
                    }
                    """
                )
                .WithFallback(StrictNode.Settings("cluster"))
        );
    }

    private void StartMembership(ActorSystem node, string name, TimeSpan stableAfter)
    {
        var address = Cluster.Get(node).SelfUniqueAddress;
        var self = new ListedNode(new Incarnation(address.Uid), name, ClusterMembers.AddressOf(address.Address));
        var coordinator = new MembershipCoordinator(self, "payroll", [], () => Guid.NewGuid().ToString("n"));
        var effects = new MembershipEffects(node, trust: null);
        node.ActorOf(
            Props.Create(() =>
                new MembershipActor(
                    self,
                    coordinator,
                    store,
                    effects,
                    stableAfter,
                    TimeProvider.System,
                    new BootClock()
                )
            ),
            ClusterPeers.MembershipName
        );
    }
}

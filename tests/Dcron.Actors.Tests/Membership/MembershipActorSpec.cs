using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.TestKit.Xunit;
using Dcron.Actors.Membership;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Actors.Tests.Wire;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Tests.Membership;

/// <summary>Two real scheduler nodes. The first maintains the membership table in a store that the spec can make
/// unavailable.</summary>
[SystemTest]
public sealed class MembershipActorSpec(ITestOutputHelper output) : TestKit(Settings("a"), "members", output)
{
    private readonly ActorSystem other = ActorSystem.Create("members", Settings("b"));
    private readonly InMemoryMemberStore store = new();

    [Fact]
    public async Task Founds_a_cluster_that_others_join_and_deregisters_on_leaving()
    {
        var membership = await StartAsync();

        membership.Tell(new VerifyMembership(), TestActor);
        var belongs = await ExpectMsgAsync<MembershipVerified>(Patience);
        Assert.True(belongs.MembershipTable!.Contains(new Incarnation(Cluster.Get(Sys).SelfUniqueAddress.Uid)));
        await AwaitAssertAsync(() => Assert.Equal(["a", "b"], Names(store.List!.Members)), Patience);

        membership.Tell(new Deregister(), TestActor);

        await ExpectMsgAsync<Deregistered>(Patience);
        Assert.Equal(["b"], Names(store.List!.Members));
        Assert.Equal(ListChangeKind.Left, store.List.Changes[^1].Kind);
    }

    [Fact]
    public async Task Downs_no_node_and_begins_no_term_during_a_store_outage()
    {
        var membership = await StartAsync();
        await AwaitAssertAsync(() => Assert.Equal(["a", "b"], Names(store.List!.Members)), Patience);
        store.IsUnavailable = true;

        Sys.EventStream.Publish(
            new SchedulerPortClosed(
                new Incarnation(Cluster.Get(other).SelfUniqueAddress.Uid),
                IsConfirmedByMajority: true,
                StoppedNoLaterThan: null
            )
        );
        membership.Tell(new VerifyMembership(), TestActor);
        await ExpectNoMsgAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(2, Cluster.Get(Sys).State.Members.Count);

        store.IsUnavailable = false;
        await ExpectMsgAsync<MembershipVerified>(Patience);
        await AwaitAssertAsync(
            () => Assert.Equal([Cluster.Get(Sys).SelfAddress], Cluster.Get(Sys).State.Members.Select(m => m.Address)),
            Patience
        );
        var change = store.List!.Changes[^1];
        Assert.Equal((ListChangeKind.TakenOut, "a", "it has crashed"), (change.Kind, change.By, change.Why));
        Assert.Equal(["b"], Names(change.Nodes));
    }

    [Fact]
    public async Task Names_a_reverted_table_as_the_cause_of_the_shutdown()
    {
        var cause = ShutdownCause.For(Sys);
        await StartAsync();

        store.RollBack();

        await Until.TrueAsync("the node downs itself", () => cause.Reason is not null);
        Assert.StartsWith("the store has reverted to an older state", cause.Reason, StringComparison.Ordinal);
    }

    // An API-only node, for example, has no store access.
    [Fact]
    public async Task Applies_a_manual_down_requested_on_a_node_without_store_access()
    {
        var membership = await StartAsync();
        await AwaitAssertAsync(() => Assert.Equal(["a", "b"], Names(store.List!.Members)), Patience);
        var directory = Sys.ActorOf(
            Props.Create(() => new NodeDirectoryActor(TimeProvider.System, membership)),
            ClusterPeers.NodeDirectoryName
        );
        await AwaitBothNodesListedAsync(directory);
        Sys.EventStream.Publish(new MembershipMode(IsTableAuthoritative: true));
        var asked = other.ActorOf(
            Props.Create(() => new NodeDirectoryActor(TimeProvider.System, null)),
            ClusterPeers.NodeDirectoryName
        );
        await AwaitBothNodesListedAsync(asked);

        await asked.Ask<Departing>(new DownNodes(["b"], "its power is gone"), Patience);

        await AwaitAssertAsync(() => Assert.Equal(["a"], Names(store.List!.Members)), Patience);
        Assert.Equal(
            (ListChangeKind.TakenOut, "its power is gone"),
            (store.List!.Changes[^1].Kind, store.List.Changes[^1].Why)
        );
    }

    protected override void AfterAll()
    {
        Shutdown(other);

        base.AfterAll();
    }

    private static Config Settings(string name) =>
        ConfigurationFactory
            .ParseString(
                $"akka.cluster.roles = [{string.Join(", ", NodeRoles.Encode([NodeRoles.Scheduler], name, ImmutableSortedDictionary<string, string>.Empty, MembershipTableSetting).Select(r => $"\"{r}\""))}]"
            )
            .WithFallback(StrictNode.Settings("cluster"));

    private static ImmutableSortedDictionary<string, string> MembershipTableSetting =>
        ImmutableSortedDictionary<string, string>.Empty.Add(
            NodeRoles.MembershipTableCapability.Key,
            NodeRoles.MembershipTableCapability.Value
        );

    private static IEnumerable<string> Names(IEnumerable<ListedNode> nodes) => nodes.Select(n => n.Name);

    private Task AwaitBothNodesListedAsync(IActorRef directory) =>
        AwaitAssertAsync(
            async () => Assert.Equal(2, (await directory.Ask<NodesShown>(new AskNodes(), Patience)).Nodes.Length),
            Patience
        );

    private async Task<IActorRef> StartAsync()
    {
        using var timeout = new CancellationTokenSource(Patience);
        var address = Cluster.Get(Sys).SelfAddress;
        var self = new ListedNode(
            new Incarnation(Cluster.Get(Sys).SelfUniqueAddress.Uid),
            "a",
            ClusterMembers.AddressOf(address)
        );
        var coordinator = new MembershipCoordinator(self, "payroll", [], () => Guid.NewGuid().ToString("n"));
        var stableAfter = TimeSpan.FromSeconds(2);
        var effects = new MembershipEffects(Sys, trust: null);
        var membership = Sys.ActorOf(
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
        await Cluster.Get(other).JoinAsync(address, timeout.Token);
        await AwaitAssertAsync(
            () => Assert.Equal(2, Cluster.Get(Sys).State.Members.Count(m => m.Status == MemberStatus.Up)),
            Patience
        );
        return membership;
    }
}

using System.Collections.Immutable;
using System.Reflection;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Akka.TestKit.Xunit;
using Akka.Util;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Tests.Wire;
using Dcron.Actors.Wire;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Updates;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Nodes;

/// <summary>The node directory of a single-node cluster.</summary>
public sealed class NodeDirectorySpec(ITestOutputHelper output)
    : TestKit(NodeSettings.WithFallback(StrictNode.Settings("cluster")), "directory", output)
{
    private static readonly Config NodeSettings = ConfigurationFactory.ParseString(
        """
        akka.cluster.roles = [scheduler, executor, "name:n1", "tag:dc=eu", "setting:dcron.limits.cluster=10"]
        akka.loglevel = WARNING
        akka.loggers = []
        akka.log-dead-letters = off
        """
    );

    private readonly FakeTimeProvider clock = new(new DateTimeOffset(2026, 11, 24, 12, 0, 0, TimeSpan.Zero));

    private Incarnation OwnIncarnation => new(Cluster.Get(Sys).SelfUniqueAddress.Uid);

    private Member Self => Cluster.Get(Sys).State.Members.Single();

    [Fact]
    public async Task Answers_a_members_lease_request_with_its_timestamp_and_the_highest_known_term()
    {
        var directory = await StartAsync();
        directory.Tell(new TermKnown(4));
        directory.Tell(new TermKnown(3));

        directory.Tell(Request(OwnIncarnation, stamp: 17));

        await ExpectMsgAsync(new Pulse(4, OwnIncarnation, 17));
    }

    [Fact]
    public async Task Does_not_confirm_the_lease_of_a_non_member()
    {
        var directory = await StartAsync();

        directory.Tell(Request(new Incarnation(OwnIncarnation.Value + 1), stamp: 17));
        directory.Tell(new AskTerm());

        await ExpectMsgAsync(new TermKnown(0));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Does_not_confirm_the_lease_of_a_member_that_was_downed_or_removed(bool downed)
    {
        var directory = await StartAsync();
        ClusterEvent.IMemberEvent gone = downed
            ? new ClusterEvent.MemberDowned(Self.Copy(MemberStatus.Down))
            : new ClusterEvent.MemberRemoved(
                Self.Copy(MemberStatus.Down).Copy(MemberStatus.Removed),
                MemberStatus.Down
            );

        directory.Tell(gone);
        directory.Tell(Request(OwnIncarnation, stamp: 17));
        directory.Tell(new AskTerm());

        await ExpectMsgAsync(new TermKnown(0));
    }

    [Fact]
    public async Task Learns_the_term_from_published_updates()
    {
        var directory = await StartAsync();
        await AwaitAssertAsync(
            async () =>
            {
                DistributedPubSub
                    .Get(Sys)
                    .Mediator.Tell(
                        new Publish(
                            UpdatesTopic.Name,
                            new UpdateBatch([new Update.TermBegan(clock.GetUtcNow(), 6, "n1")])
                        )
                    );
                Assert.Equal(new TermKnown(6), await directory.Ask<TermKnown>(new AskTerm(), Patience));
            },
            Patience
        );
    }

    [Fact]
    public async Task Lists_a_node_with_its_roles_tags_and_load()
    {
        var directory = await StartAsync();
        directory.Tell(
            Request(OwnIncarnation, stamp: 1) with
            {
                Clock = clock.GetUtcNow().AddMilliseconds(40),
                Armed = 3,
                Running = 2,
                Queued = 1,
            }
        );
        await ExpectMsgAsync<Pulse>();

        var node = Assert.Single((await directory.Ask<NodesShown>(new AskNodes(), Patience)).Nodes);

        var address = Cluster.Get(Sys).SelfAddress;
        Assert.Equal(("n1", $"{address.Host}:{address.Port}", NodeStatus.Up), (node.Name, node.Address, node.Status));
        Assert.Equal(["executor", "scheduler"], node.Roles);
        Assert.Equal("eu", node.Tags["dc"]);
        Assert.Equal(
            (3, 2, 1, TimeSpan.FromMilliseconds(40)),
            (node.Armed, node.Running, node.Queued, node.ClockOffset)
        );
    }

    [Fact]
    public async Task Estimates_clock_offset_from_the_fastest_heartbeat_and_warns_above_500_ms()
    {
        var directory = await StartAsync();
        foreach (var late in (int[])[0, 300, 900, 2000, 100, 700])
        {
            directory.Tell(
                Request(OwnIncarnation, stamp: 1) with
                {
                    Clock = clock.GetUtcNow().AddMilliseconds(600 - late),
                }
            );
            await ExpectMsgAsync<Pulse>();
        }

        var node = Assert.Single((await directory.Ask<NodesShown>(new AskNodes(), Patience)).Nodes);
        Assert.Equal(TimeSpan.FromMilliseconds(500), node.ClockOffset);
        Assert.Null(node.Warning);
        Assert.StartsWith(
            "its clock is 501 ms ahead of the scheduler node's",
            (node with { ClockOffset = TimeSpan.FromMilliseconds(501) }).Warning
        );
        Assert.StartsWith(
            "its clock is 2000 ms behind the scheduler node's",
            (node with { ClockOffset = TimeSpan.FromSeconds(-2) }).Warning
        );
    }

    [Fact]
    public async Task Lists_an_unreachable_node_as_unreachable()
    {
        var directory = await StartAsync();

        directory.Tell(new ClusterEvent.UnreachableMember(Self));
        Assert.Equal(NodeStatus.Unreachable, await GetStatusAsync(directory));
        directory.Tell(new ClusterEvent.ReachableMember(Self));

        Assert.Equal(NodeStatus.Up, await GetStatusAsync(directory));
    }

    [Fact]
    public async Task Warns_while_a_setting_differs_between_nodes()
    {
        var directory = await StartAsync();
        var other = CreateMember("executor", "name:n2", "setting:dcron.limits.cluster=20");

        directory.Tell(new ClusterEvent.MemberUp(other));

        var nodes = (await directory.Ask<NodesShown>(new AskNodes(), Patience)).Nodes;
        Assert.Equal(
            [
                "its dcron.limits.cluster is 10, but 20 on n2; set the same value on all of these nodes",
                "its dcron.limits.cluster is 20, but 10 on n1; set the same value on all of these nodes",
            ],
            nodes.Select(n => n.Warning)
        );
        Assert.Equal(["executor"], nodes[1].Roles);

        directory.Tell(
            new ClusterEvent.MemberRemoved(other.Copy(MemberStatus.Down).Copy(MemberStatus.Removed), MemberStatus.Down)
        );

        Assert.Null(Assert.Single((await directory.Ask<NodesShown>(new AskNodes(), Patience)).Nodes).Warning);
    }

    [Fact]
    public async Task Lists_a_member_with_its_latest_reloaded_tags_and_settings_instead_of_its_initial_ones()
    {
        var directory = await StartAsync();
        var reloaded = new NodeProfile(
            2,
            NodeRoles.DecodeTags(["tag:dc=us"]),
            NodeRoles.DecodeSettings(["setting:dcron.limits.cluster=20"])
        );

        directory.Tell(new MemberReloaded(OwnIncarnation, reloaded));
        directory.Tell(
            new MemberReloaded(
                OwnIncarnation,
                new NodeProfile(1, NodeRoles.DecodeTags(Self.Roles), NodeRoles.DecodeSettings(Self.Roles))
            )
        );
        directory.Tell(
            new ClusterEvent.MemberUp(CreateMember("scheduler", "name:restarted", "setting:dcron.limits.cluster=20"))
        );

        var nodes = (await directory.Ask<NodesShown>(new AskNodes(), Patience)).Nodes;
        Assert.Equal("us", nodes[0].Tags["dc"]);
        Assert.Equal([null, null], nodes.Select(n => n.Warning));
    }

    [Theory]
    [InlineData("", "web1 web2")]
    [InlineData("web2", "web2")]
    [InlineData("web3", "")]
    public async Task Lists_the_members_with_the_requested_executors(string only, string expected)
    {
        var directory = await StartAsync();
        var member = Assert.Single((await directory.Ask<NodesShown>(new AskNodes(), Patience)).Nodes);
        var linked = member with { Name = "web2", IsLinked = true };
        directory.Tell(new LinkedNodes(1, [linked, linked with { Name = "web1" }]));

        var nodes = (await directory.Ask<NodesShown>(new AskNodes(only).ToProto().ToCore(), Patience)).Nodes;

        Assert.Equal($"{member.Name} {expected}".Trim(), string.Join(' ', nodes.Select(node => node.Name)));
    }

    // Akka's Member has no public constructor.
    private Member CreateMember(params string[] roles)
    {
        var address = new UniqueAddress(new Address("akka.tcp", Sys.Name, "10.0.0.9", 4053), 99);
        var create = typeof(Member).GetMethod(
            "Create",
            BindingFlags.Static | BindingFlags.NonPublic,
            [
                typeof(UniqueAddress),
                typeof(int),
                typeof(MemberStatus),
                typeof(ImmutableHashSet<string>),
                typeof(AppVersion),
            ]
        )!;
        return (Member)
            create.Invoke(null, [address, 2, MemberStatus.Up, ImmutableHashSet.Create(roles), AppVersion.Zero])!;
    }

    private static async Task<NodeStatus> GetStatusAsync(IActorRef directory) =>
        Assert.Single((await directory.Ask<NodesShown>(new AskNodes(), Patience)).Nodes).Status;

    private PulseRequest Request(Incarnation from, long stamp) => new("n1", from, stamp, clock.GetUtcNow(), 0, 0, 0);

    private async Task<IActorRef> StartAsync()
    {
        using var timeout = new CancellationTokenSource(Patience);
        await Cluster.Get(Sys).JoinAsync(Cluster.Get(Sys).SelfAddress, timeout.Token);
        var time = clock;
        var directory = Sys.ActorOf(Props.Create(() => new NodeDirectoryActor(time)), ClusterPeers.NodeDirectoryName);
        await AwaitAssertAsync(async () => Assert.Equal(NodeStatus.Up, await GetStatusAsync(directory)), Patience);
        return directory;
    }
}

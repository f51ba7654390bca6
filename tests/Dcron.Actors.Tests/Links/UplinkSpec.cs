using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Links.Gateway;
using Dcron.Actors.Links.Uplinks;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Settings;
using Dcron.Actors.Wire;
using Dcron.Core.Executor;
using Dcron.Core.Links;
using Dcron.Core.Nodes;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Links;

/// <summary>An executor's side of its link, against two scripted gateways on loopback.</summary>
public sealed class UplinkSpec : IAsyncDisposable
{
    private readonly TcpListener[] gateways = [new(IPAddress.Loopback, 0), new(IPAddress.Loopback, 0)];
    private readonly CancellationTokenSource timeout = new(TimeSpan.FromMinutes(2), TimeProvider.System);
    private readonly Channel<object> received = Channel.CreateUnbounded<object>();
    private readonly List<LinkConnection> connections = [];
    private readonly FakeTimeProvider clock = new();
    private readonly ClusterContact contact;
    private ActorSystem? system;
    private IActorRef actor = ActorRefs.Nobody;

    public UplinkSpec()
    {
        foreach (var hub in gateways)
            hub.Start();
        contact = new ClusterContact([$"{gateways[0].LocalEndpoint}"]);
    }

    [Fact]
    public async Task Delivers_a_backlog_of_frames_completely_and_in_order()
    {
        var self = Start();
        var gateway = await AcceptConnectionAsync(0, LinkOffer.Open);
        var sent = Enumerable.Range(0, 2000).Select(number => new Pulse(1, self, number)).ToList();

        sent.ForEach(message => gateway.Send(message));

        foreach (var message in sent)
            Assert.Equal(message, await received.Reader.ReadAsync(timeout.Token));
    }

    [Fact]
    public async Task Accepts_orders_only_from_the_latest_session_and_shuts_down_if_admitted_as_a_new_node()
    {
        var self = Start();
        var old = await AcceptConnectionAsync(0, LinkOffer.Open);
        var present = await AcceptConnectionAsync(1, LinkOffer.Open);
        Assert.Equal(
            self,
            Assert.IsType<LinkCall>((await present.ReadAsync(NodeRoles.Executor, timeout.Token)).Message).Node.Process
        );
        present.Send(new LinkAdmitted(5));
        present.Send(new Hello(1, self, Session: 2));
        Assert.Equal(new Hello(1, self, Session: 2), await received.Reader.ReadAsync(timeout.Token));

        foreach (
            var late in new object[]
            {
                new LinkAdmitted(5),
                new Hello(1, self, Session: 1),
                new OrderBatch(1, self, 1, []),
                new Pulse(1, self, 0),
            }
        )
            old.Send(late);
        Assert.IsType<Pulse>(await received.Reader.ReadAsync(timeout.Token));

        old.Send(new LinkAdmitted(9));
        old.Send(new Pulse(1, self, 0));
        Assert.IsType<CoordinatedShutdown.ClusterDowningReason>(await received.Reader.ReadAsync(timeout.Token));
    }

    [Theory]
    [InlineData("executor", true)]
    [InlineData("api setting:links=on", true)]
    [InlineData("api", false)]
    [InlineData("scheduler", false)]
    public async Task Connects_as_a_linked_executor_only_if_all_scheduler_and_API_nodes_support_it(
        string other,
        bool links
    )
    {
        var asking = LinkHosting.FindLinkRefusalReasonAsync(contact, _ => { }, new FakeTimeProvider(), timeout.Token);
        await AcceptConnectionAsync(
            0,
            GatewayViewBuilder.DetermineLinkOffer([
                ["scheduler", "setting:links=on"],
                other.Split(' '),
            ])
        );
        Assert.Equal(links, await asking is null);
    }

    [Fact]
    public async Task Does_not_connect_as_a_linked_executor_if_the_seed_nodes_use_the_older_transport()
    {
        system = ActorSystem.Create(
            "dcron",
            "akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }"
        );
        var seed = $"127.0.0.1:{((ExtendedActorSystem)system).Provider.DefaultAddress.Port}";
        var why = await LinkHosting.FindLinkRefusalReasonAsync(
            contact with
            {
                Seeds = [seed],
            },
            _ => { },
            TimeProvider.System,
            timeout.Token
        );
        Assert.Equal("none of its seed nodes accepts links", why);
    }

    [Fact]
    public async Task Rejects_orders_sent_by_an_executor_or_wrapped_in_a_query()
    {
        var order = new OrderBatch(1, default, 1, []);
        var dialling = GatewayConnectResult.ConnectAsync(
            contact.Seeds[0],
            trust: null,
            new FakeTimeProvider(),
            timeout.Token
        );
        var hub = await AcceptConnectionAsync(0, LinkOffer.Open);
        using var executor = Assert.IsType<GatewayConnectResult.Answered>(await dialling).Connection;
        executor.Send(order);
        await Assert.ThrowsAsync<InvalidDataException>(async () =>
            await hub.ReadAsync(NodeRoles.Executor, timeout.Token)
        );

        var row = WireTable.ByType[typeof(AskLinked)];
        Assert.Throws<System.Runtime.Serialization.SerializationException>(() =>
            row.Deserialize(row.Serialize(new AskLinked("web", order)))
        );
    }

    [Theory]
    [InlineData(1, 7)]
    [InlineData(5, 3)]
    public async Task The_silence_timeout_excludes_the_normal_interval_between_heartbeats(int pace, int quiet)
    {
        Start();
        var line = await AcceptConnectionAsync(0, LinkOffer.Open);
        line.LeaseRenewalSeconds = pace;
        await line.ReadAsync(cancel: timeout.Token);
        for (var second = 0; second < 7; second++)
            line.CheckLivenessAndSendHeartbeat(brokenAfter: 9);
        Assert.Equal(quiet, line.HeartbeatOverdueSeconds);
    }

    [Fact]
    public async Task Logs_the_seed_nodes_setting_when_it_cannot_link()
    {
        Start(logLevel: "WARNING");
        var subscriber = new ForwardingRef(system!, new RootActorPath(Address.AllSystems) / "log", (message, _) =>
            received.Writer.TryWrite(message)
        );
        system!.EventStream.Subscribe(subscriber, typeof(Warning));

        await Until.TrueAsync("the executor logs the advice", () =>
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            return received.Reader.TryRead(out var line)
                && line is Warning warning
                && $"{warning.Message}".Contains(
                    "add one to akka.cluster.seed-nodes and restart",
                    StringComparison.Ordinal
                );
        });
        Assert.True(clock.GetUtcNow() - clock.Start >= TimeSpan.FromMinutes(1), "It warned during its first minute.");
    }

    [Fact]
    public async Task Repeats_a_trust_report_at_once_only_if_it_or_the_session_has_changed()
    {
        var self = Start();
        var gateway = await AcceptConnectionAsync(0, LinkOffer.Open);
        await gateway.ReadAsync(cancel: timeout.Token);
        gateway.Send(new LinkAdmitted(5));

        foreach (var session in (int[])[1, 2])
        {
            gateway.Send(new Hello(1, self, session));
            await received.Reader.ReadAsync(timeout.Token);
            TrustReport first = new("web", "", session, "", "", ""),
                second = first with { Version = session + 1 };
            foreach (var report in (TrustReport[])[first, first, second])
                actor.Tell(report, ActorRefs.NoSender);

            Assert.Equal(first, (await gateway.ReadAsync(cancel: timeout.Token)).Message);
            Assert.Equal(second, (await gateway.ReadAsync(cancel: timeout.Token)).Message);
        }
    }

    [Theory]
    [InlineData(true, 20, 23)]
    [InlineData(false, 60, 60)]
    public void Connects_once_at_a_time_and_backs_off_only_before_its_admission(bool isNewNode, int least, int most)
    {
        system = ActorSystem.Create("dcron", "akka.loglevel = OFF");
        var gateway = new GatewayEndpoint(system, contact.Seeds[0]);
        var attempts = 0;
        for (var second = 0; second < 60; second++)
        {
            attempts += gateway.TryBeginConnect(isNewNode, clock.Start.AddSeconds(second)) ? 1 : 0;
            Assert.False(gateway.TryBeginConnect(isNewNode, clock.Start.AddSeconds(second)));
            gateway.IsConnecting = false;
        }

        Assert.InRange(attempts, least, most);
    }

    [Fact]
    public async Task Data_that_waits_to_be_read_counts_once_as_a_heartbeat()
    {
        Start();
        var line = await AcceptConnectionAsync(0, LinkOffer.Open);
        await Until.TrueAsync("the link request arrives", () => line.Peer.CountUnreadBytes() > 0);

        for (var second = 0; second < 7; second++)
            line.CheckLivenessAndSendHeartbeat(brokenAfter: 9);

        Assert.Equal(4, line.HeartbeatOverdueSeconds);
    }

    public async ValueTask DisposeAsync()
    {
        if (system is not null)
            await system.Terminate();
        foreach (var open in connections.Concat<IDisposable>(gateways).Append(timeout))
            open.Dispose();
    }

    private Incarnation Start(string logLevel = "OFF")
    {
        system = ActorSystem.Create(
            "dcron",
            $$"""
            akka.loglevel = {{logLevel}}
            akka.cluster { failure-detector.acceptable-heartbeat-pause = 3s, split-brain-resolver.stable-after = 5s }
            """
        );
        var self = LinkHosting.CreateLinkedNodeIdentity(
            DcronSettings.FromConfig(DcronSettings.ReferenceConfig) with
            {
                NodeName = "web",
            },
            ImmutableSortedDictionary<string, string>.Empty
        );
        var executor = new ForwardingRef(system, new RootActorPath(Address.AllSystems), (message, _) =>
            received.Writer.TryWrite(message)
        );
        var uplink = new UplinkDependencies(
            executor,
            new LinkedPeers(),
            () => { },
            reason => received.Writer.TryWrite(reason),
            _ => { }
        );
        actor = system.ActorOf(Props.Create<UplinkActor>(contact, new LinkCall(self, 0, 0), uplink, clock));
        return self.Process;
    }

    private async Task<LinkConnection> AcceptConnectionAsync(int gateway, LinkOffer offer)
    {
        var peer = new PeerSocket(await gateways[gateway].AcceptSocketAsync(timeout.Token), trust: null);
        await peer.Stream.ReadExactlyAsync(new byte[LinkConnection.Preamble.Length], timeout.Token);
        connections.Add(new LinkConnection(peer));
        connections[^1]
            .Send(
                new GatewayView(
                    $"{gateways[gateway].LocalEndpoint}",
                    1,
                    offer,
                    [.. gateways.Select(h => $"{h.LocalEndpoint}")],
                    [],
                    TimeSpan.Zero
                )
            );
        return connections[^1];
    }
}

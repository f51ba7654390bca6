using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Cluster.Tools.Singleton;
using Akka.Dispatch.SysMsg;
using Akka.Remote;
using Dcron.Actors.Protocol;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Remoting;

/// <summary>Tests in which a node with a valid certificate claims an identity or a permission that its certificate does
/// not grant.</summary>
public sealed class ForgeriesSpec : TlsTest
{
    [Theory]
    [InlineData(
        """akka.cluster.roles = [executor, scheduler, "name:web"]""",
        "(Join): it has the role scheduler, which its certificate does not allow"
    )]
    [InlineData("""akka.cluster.roles = [executor, "name:payroll"]""", "(Join): it identifies as 'payroll'")]
    [InlineData(
        """akka.remote.dot-netty.tcp.public-hostname = "127.0.0.2" """,
        "its certificate does not include its host name 127.0.0.2"
    )]
    public async Task Rejects_a_join_with_an_uncertified_role_name_or_host(string lie, string why)
    {
        var first = await BootstrapClusterAsync();
        var liar = Start("web", "executor", lie);

        liar.Cluster.Join(first.Address);

        await first.UntilRefusedAsync(why);
        await Start("second", "executor").JoinAsync(first);
        Assert.Equal(2, first.Cluster.State.Members.Count);
    }

    [Fact]
    public async Task Disconnects_a_member_whose_forged_role_arrived_by_gossip()
    {
        var (liar, honest) = (
            Start("web", "executor", """akka.cluster.roles = [scheduler, "name:web"]"""),
            Start("door", "api")
        );
        await liar.JoinAsync(liar);

        honest.Cluster.Join(liar.Address);

        await honest.UntilRefusedAsync("Rejected node web (127.0.0.1): it has the role scheduler");
        await liar.UntilRefusedAsync("closed the connection without responding", () =>
            liar.Send(honest, new Departing())
        );
    }

    [Fact]
    public async Task Accepts_from_an_executor_only_its_own_reports_even_inside_wrapper_messages()
    {
        var first = await BootstrapClusterAsync();
        var web = Start("web", "executor");
        var manager = ClusterSingletonManagerSettings.Create(first.System).WithRole("scheduler");
        first.System.ActorOf(
            ClusterSingletonManager.Props(
                Props.Create(() => new TlsNode.InboxActor(first)),
                PoisonPill.Instance,
                manager
            ),
            "scheduler"
        );
        first.System.ActorOf(
            ClusterSingletonProxy.Props(
                "/user/scheduler",
                ClusterSingletonProxySettings.Create(first.System).WithRole("scheduler")
            ),
            "proxy"
        );
        var mediator = DistributedPubSub.Get(first.System).Mediator;
        mediator.Tell(new Put(first.Inbox), ActorRefs.NoSender);
        await mediator.Ask<SubscribeAck>(new Subscribe("updates", first.Inbox), Patience);
        await web.JoinAsync(first);
        var own = new Incarnation(web.Cluster.SelfUniqueAddress.Uid);
        var inbox = (IInternalActorRef)web.ResolveInbox(first);
        var proxy = web.SelectActor(first, "user/proxy");
        var order = new OrderBatch(1, own, 1, []);
        var report = new OrdersTaken(1, own, 1);

        object[] forged =
        [
            order,
            new JobCommand.Delete(JobId.Parse("payroll")),
            new LeaveCluster(Rejoin: false, "forged"),
            report with
            {
                From = new Incarnation(7),
            },
            PoisonPill.Instance,
            Kill.Instance,
            new Status.Success(order),
            new Identify(order),
            new ActorIdentity("id", web.Inbox),
            "text",
            new ActorSelectionMessage(order, []),
            new Publish("updates", order),
            new Send("/user/inbox", order),
            new SendToAll("/user/inbox", order),
        ];
        DistributedPubSub.Get(web.System);
        foreach (
            var way in new ICanTell[]
            {
                inbox,
                web.SelectActor(first),
                proxy,
                web.SelectActor(first, $"system/{mediator.Path.Name}"),
            }
        )
        foreach (var message in forged)
            way.Tell(message, web.Inbox);
        inbox.Tell(report with { Number = 2 }, sender: inbox);
        inbox.SendSystemMessage(new Terminate());
        inbox.SendSystemMessage(new DeathWatchNotification(inbox, existenceConfirmed: true, addressTerminated: false));
        inbox.Tell(report, web.Inbox);

        await web.AskUntilAnsweredAsync(proxy);
        await web.PingAsync(first);
        Assert.Equal([report], first.Received);
        Assert.Single(
            first.Refusals,
            "Rejected a message from node web (OrderBatch): its certificate lacks the role scheduler."
        );
        string[] expectedRefusals =
        [
            "Delete): its certificate lacks the role api",
            "OrdersTaken): it impersonates another node",
            "OrdersTaken): its sender is an actor on another node",
            "'PP' of",
            "'K' of",
            "'ID' of",
            "'AID' of",
            "'C' of",
            "'D' of",
            "'E' of",
            "SysMsg.Terminate",
            "Terminated): it impersonates another node",
        ];
        foreach (var words in expectedRefusals)
            await first.UntilRefusedAsync(words);
    }

    [Fact]
    public async Task Rejects_remote_actor_deployment()
    {
        var first = Start("first", "scheduler");
        var web = Start(
            "web",
            "executor",
            """akka.actor.serializers.daemon-create = "Akka.Remote.Serialization.DaemonMsgCreateSerializer, Akka.Remote" """
        );

        web.System.ActorOf(Props.Create<Idle>().WithDeploy(new Deploy(new RemoteScope(first.Address))));

        await first.UntilRefusedAsync("of serializer 3): its certificate lacks the role scheduler");
    }

    [Fact]
    public async Task Accepts_a_quarantine_notice_only_from_a_scheduler_node()
    {
        var joining = Start("door", "api");
        var web = Start("web", "executor");
        var first = Start("first", "scheduler");
        joining.System.EventStream.Subscribe(joining.Inbox, typeof(ThisActorSystemQuarantinedEvent));
        joining.System.EventStream.Subscribe(joining.Inbox, typeof(DisassociatedEvent));
        foreach (var other in new[] { web, first })
        {
            await joining.PingAsync(other);
            ((IRemoteActorRefProvider)other.System.Provider).Quarantine(
                joining.Address,
                joining.Cluster.SelfUniqueAddress.Uid
            );
            await joining.UntilAsync(
                "it was turned away thrice",
                () => joining.Received.OfType<DisassociatedEvent>().Count(e => e.RemoteAddress == other.Address) >= 3,
                () => joining.Send(other, new Departing())
            );
        }

        await joining.UntilAsync(
            "it knows",
            () => QuarantiningNodes().Any(),
            () => joining.Send(first, new Departing())
        );
        Assert.Equal([first.Address], QuarantiningNodes());

        IEnumerable<Address> QuarantiningNodes() =>
            joining.Received.OfType<ThisActorSystemQuarantinedEvent>().Select(e => e.RemoteAddress).Distinct();
    }

    private sealed class Idle : ReceiveActor;
}

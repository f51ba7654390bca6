using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Cluster.Tools.Singleton;
using Akka.Remote;
using Dcron.Actors.Protocol;
using Dcron.Core.Trust;
using Dcron.Core.Updates;

namespace Dcron.Actors.Tests.Remoting;

/// <summary>Legitimate traffic between nodes is accepted while their certificates are valid.</summary>
public sealed class TlsClusterSpec : TlsTest
{
    [Fact]
    public async Task Accepts_all_Akka_messages_from_every_role_between_join_and_leave()
    {
        var first = await BootstrapClusterAsync();
        var executor = Start("web", "executor");
        var api = Start("door", "api");
        TlsNode[] all = [first, executor, api];
        foreach (var node in all)
            DistributedPubSub.Get(node.System).Mediator.Tell(new Subscribe("updates", node.Inbox), ActorRefs.NoSender);
        await executor.JoinAsync(first);
        api.Cluster.JoinSeedNodes([executor.Address]);

        var manager = ClusterSingletonManagerSettings.Create(first.System).WithRole("scheduler");
        first.System.ActorOf(
            ClusterSingletonManager.Props(
                Props.Create(() => new TlsNode.InboxActor(first)),
                PoisonPill.Instance,
                manager
            ),
            "scheduler"
        );
        var proxy = ClusterSingletonProxy.Props(
            "/user/scheduler",
            ClusterSingletonProxySettings.Create(api.System).WithRole("scheduler")
        );
        await api.AskUntilAnsweredAsync(api.System.ActorOf(proxy));
        await first.UntilAsync(
            "all have an update",
            () => all.All(node => node.Received.OfType<UpdateBatch>().Any()),
            () =>
                DistributedPubSub
                    .Get(first.System)
                    .Mediator.Tell(new Publish("updates", new UpdateBatch([])), ActorRefs.NoSender)
        );

        await CoordinatedShutdown.Get(api.System).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);
        await first.UntilAsync("it has left", () => first.Cluster.State.Members.Count == 2);
        Assert.DoesNotContain(all.SelectMany(node => node.Refusals), line =>
            line.Contains("rejected", StringComparison.OrdinalIgnoreCase)
        );
    }

    [Fact]
    public async Task Delivers_a_burst_of_small_and_large_messages_in_order()
    {
        var first = Start("first", "scheduler");
        var second = Start("second", "api");
        await first.PingAsync(second);
        var sent = Enumerable
            .Range(0, 100)
            .Select(i => new HistoryFailed(new string('x', i % 10 == 0 ? 3_900_000 + i : i)))
            .ToList();

        sent.ForEach(message => first.ResolveInbox(second).Tell(message, ActorRefs.NoSender));

        await second.UntilAsync("all are there", () => second.Received.Count == sent.Count);
        Assert.True(second.Received.SequenceEqual(sent));
    }

    [Fact]
    public async Task Presents_a_renewed_certificate_without_restarting_or_disconnecting()
    {
        var first = Start("first", "scheduler");
        var late = Start(IssueCredentials("late", "executor", daysAgo: 100));
        await first.UntilRefusedAsync("expired", () => late.Send(first, new Departing()));

        late.Trust.ReplaceCredentials(IssueCredentials("late", "executor"));
        await late.PingAsync(first);
        await Start("third", "scheduler").PingAsync(late);

        first.System.EventStream.Subscribe(first.Inbox, typeof(DisassociatedEvent));
        first.Trust.ReplaceCredentials(IssueCredentials("first", "scheduler"));
        await late.PingAsync(first);
        Assert.Empty(first.Received);
    }

    [Fact]
    public async Task Closes_the_connections_of_a_revoked_node_and_rejects_new_ones()
    {
        var first = Start("first", "scheduler");
        var revoked = Start("door", "api");
        var other = Start("other", "api");
        await Task.WhenAll(revoked.PingAsync(first), other.PingAsync(first));
        var before = first.Trust.Current;
        var entry = new TrustedNode(
            "door",
            NodeKeys.ExportPublicKey(revoked.Trust.Certificate),
            ["api"],
            "",
            "",
            RevokedAt: Now
        );

        first.Trust.ReplaceCredentials(before with { Cluster = before.Cluster with { Nodes = [entry] } });

        await first.UntilRefusedAsync("from 127.0.0.1: the certificate of door was revoked", () =>
            revoked.Send(first, new AskNodes())
        );
        await first.UntilRefusedAsync($"{revoked.Port} was rejected: the certificate of door was revoked", () =>
            first.Send(revoked, new AskNodes())
        );
        await revoked.UntilRefusedAsync("Node first (127.0.0.1) closed the connection without responding");
        await other.PingAsync(first);
        Assert.Empty(first.Received.Concat(revoked.Received));
    }
}

using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using Dcron.Actors.Links.Gateway;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Settings;
using Dcron.Core.Executor;
using Dcron.Core.Links;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Links;

/// <summary>The relay of a gateway that never handles its mailbox, with one admitted executor on loopback.</summary>
public sealed class MessageRelaySpec : TestKit
{
    private readonly CancellationTokenSource timeout = new(TimeSpan.FromMinutes(2), TimeProvider.System);
    private readonly TestProbe gateway;
    private readonly TestProbe history;
    private readonly LinkConnection gatewayEnd;
    private readonly LinkConnection executorEnd;
    private readonly ExecutorSession session;
    private readonly MessageRelay relay;
    private readonly Hello hello;

    public MessageRelaySpec()
        : base(LongTimeouts.Settings + "akka.loggers = []", "relay")
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(listener.LocalEndpoint);
        executorEnd = new LinkConnection(new PeerSocket(socket, trust: null));
        gatewayEnd = new LinkConnection(new PeerSocket(listener.AcceptSocket(), trust: null));
        var settings = DcronSettings.FromConfig(DcronSettings.ReferenceConfig);
        var node = LinkHosting.CreateLinkedNodeIdentity(settings, ImmutableSortedDictionary<string, string>.Empty);
        hello = new Hello(Term: 0, node.Process);
        gateway = CreateTestProbe();
        history = CreateTestProbe();
        session = new ExecutorSession(Sys, gateway.Ref.Path, new LinkCall(node, 0, 0));
        relay = new MessageRelay(
            Sys,
            gateway.Ref,
            history.Ref,
            new RegistryReplica(),
            new RefusalLog(Log, TimeProvider.System)
        );
        relay.Admit(gatewayEnd, session, new LinkAdmitted(7));
    }

    [Fact]
    public async Task Relays_orders_answers_and_records_without_the_mailbox()
    {
        relay.GatewayRef.Tell(hello, TestActor);
        Assert.Equal(hello, await ReadAfterAdmissionAsync());

        Assert.True(relay.TryRelayFromExecutor(session, new OrdersTaken(0, hello.To, 1), LinkStreamId.Scheduler));
        Assert.True(relay.TryRelayFromExecutor(session, new RecordAttempts(hello.To, 1, []), LinkStreamId.History));

        await ExpectMsgAsync<OrdersTaken>();
        Assert.True(relay.GatewayRef.Equals((object)LastSender));
        await history.ExpectMsgFromAsync<RecordAttempts>(session.HistoryReplyTo);
        Assert.False(gateway.HasMessages);
    }

    [Fact]
    public async Task Drops_orders_of_another_term_or_for_an_executor_that_is_not_admitted()
    {
        relay.GatewayRef.Tell(hello with { Term = 1 }, TestActor);
        relay.GatewayRef.Tell(hello with { To = new Incarnation(~hello.To.Value) }, TestActor);
        relay.Remove(gatewayEnd);
        relay.GatewayRef.Tell(hello, TestActor);
        gatewayEnd.Send(new LinkRefused("removed", IsFinal: true));

        Assert.IsType<LinkRefused>(await ReadAfterAdmissionAsync());
        Assert.Null(relay.FindSession(gatewayEnd));
    }

    [Fact]
    public async Task Leaves_other_messages_and_orders_after_a_restart_to_the_gateway()
    {
        Assert.False(relay.TryRelayFromExecutor(session, hello, LinkStreamId.Gateway));
        relay.GatewayRef.Tell("not an order", TestActor);
        relay.Stop();
        relay.GatewayRef.Tell(hello, TestActor);

        await gateway.ExpectMsgAsync("not an order");
        await gateway.ExpectMsgFromAsync<Hello>(TestActor);
    }

    protected override void AfterAll()
    {
        gatewayEnd.Dispose();
        executorEnd.Dispose();
        timeout.Dispose();
        base.AfterAll();
    }

    private async Task<object> ReadAfterAdmissionAsync()
    {
        Assert.Equal(new LinkAdmitted(7), (await executorEnd.ReadAsync(cancel: timeout.Token)).Message);
        return (await executorEnd.ReadAsync(cancel: timeout.Token)).Message;
    }
}

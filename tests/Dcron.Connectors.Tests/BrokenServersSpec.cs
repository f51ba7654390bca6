using System.Net.Sockets;
using Dcron.Connectors.Tests.Servers;
using Dcron.Core.Primitives;

namespace Dcron.Connectors.Tests;

/// <summary>An attempt succeeds only after the server confirms it, and can be stopped while it waits.</summary>
public sealed class BrokenServersSpec(GrpcServer grpc, NatsServer nats, RabbitMqServer rabbit)
{
    private const string Body = """{"iban": "never-arrives"}""";

    public static TheoryData<string> Kinds => ["grpc", "nats", "rabbitmq"];

    [Theory, MemberData(nameof(Kinds))]
    public async Task The_error_names_the_unreachable_server(string kind)
    {
        using var down = Ports.Reserve();
        Assert.Matches(
            $"{down.LocalEndPoint}.*refused",
            (await new Attempt(Work(kind, down.LocalEndPoint!)).Completion).Reason
        );
    }

    [Theory, MemberData(nameof(Kinds)), InlineData("kafka")]
    public async Task Can_be_stopped_while_the_server_does_not_respond(string kind)
    {
        using var silent = Ports.Reserve();
        silent.Listen();
        await Attempt.AssertStopsAsync(Work(kind, silent.LocalEndPoint!), _ => silent.Poll(0, SelectMode.SelectRead));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task Stopping_while_waiting_for_the_confirmation_closes_the_connection(string kind)
    {
        await using var relay = RelayTo(kind);
        await Attempt.AssertStopsAsync(Work(kind, relay.Address), _ => relay.IsBlocking);
        await Attempt.UntilAsync(() => relay.IsClosed, () => "the connection is open");
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task Fails_when_the_connection_breaks_before_the_confirmation(string kind)
    {
        await using var relay = RelayTo(kind);
        var attempt = new Attempt(Work(kind, relay.Address));
        await Attempt.UntilAsync(() => relay.IsBlocking || attempt.Completion.IsCompleted, () => attempt.Output);
        Assert.True(relay.IsBlocking);

        await relay.DisconnectAsync();

        Assert.Equal(Outcome.Failed, (await attempt.Completion).Outcome);
    }

    [Theory, MemberData(nameof(Kinds)), InlineData("kafka")]
    public async Task Does_not_connect_when_the_node_forbids_the_kind_or_URL(string kind)
    {
        using var server = Ports.Reserve();
        server.Listen();
        var work = Work(kind, server.LocalEndPoint!);

        await Attempt.AssertFailsAsync(
            work,
            $"dcron.executor.allow.kinds does not allow work of kind '{kind}'",
            "allow.kinds = [shell, http, foreign]"
        );
        await Attempt.AssertFailsAsync(
            work,
            "dcron.executor.allow.urls does not allow",
            $"allow.urls = [\"*\", \"!*://{server.LocalEndPoint}\"]"
        );

        Assert.False(server.Poll(0, SelectMode.SelectRead));
    }

    private Relay RelayTo(string kind) =>
        new(
            kind switch
            {
                "grpc" => new Uri(grpc.Url).Authority,
                "nats" => nats.Address,
                _ => rabbit.Address,
            },
            "never-arrives"
        );

    // The gRPC library reports a broken connection as status 14, which must fail even if the job expects that status.
    private static object Work(string kind, object server) =>
        kind switch
        {
            "grpc" => new
            {
                kind,
                url = $"http://{server}/billing.Payroll/Echo",
                body = Body,
                expectedStatus = 14,
            },
            "nats" => new
            {
                kind,
                url = $"nats://{server}",
                user = "clerk",
                password = Attempt.Password,
                subject = "pay",
                body = Body,
            },
            "rabbitmq" => new
            {
                kind,
                url = $"amqp://{server}",
                user = "clerk",
                password = Attempt.Password,
                routingKey = "pay",
                mandatory = false,
                body = Body,
            },
            _ => new
            {
                kind,
                url = $"kafka://{server}",
                topic = "pay",
            },
        };
}

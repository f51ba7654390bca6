using Dcron.Connectors.Tests.Servers;

namespace Dcron.Connectors.Tests;

public sealed class NatsSpec(NatsServer server)
{
    [Fact]
    public async Task Publishes_bytes_with_headers_through_any_reachable_server()
    {
        using var down = Ports.Reserve();
        var url = $"nats://{down.LocalEndPoint},nats://{server.Address}";
        var work = new
        {
            kind = "nats",
            url,
            user = "clerk",
            password = "${secret:bus}",
            subject = "pay.now",
            body = "AP8=",
            base64 = true,
        };

        var received = await server.ReceiveAsync("pay.now", () =>
            Attempt.AssertSucceedsAsync(work, "allow { kinds = [nats], urls = [\"nats://127.0.0.1:*\"] }")
        );

        Assert.Equal([0, 255], received.Data);
        Assert.Equal("1", received.Headers!["X-Dcron-Attempt"].ToString());
    }

    [Theory]
    [InlineData("wrong", "pay", 1, "Authorization Violation")]
    [InlineData(Attempt.Password, "forbidden", 1, "Permissions Violation")]
    [InlineData(Attempt.Password, "pay", 5000, "4096")]
    public Task Fails_when_the_server_rejects_the_login_subject_or_size(
        string password,
        string subject,
        int bytes,
        string reason
    ) =>
        Attempt.AssertFailsAsync(
            new
            {
                kind = "nats",
                url = $"nats://{server.Address}",
                user = "clerk",
                password,
                subject,
                body = new string('x', bytes),
            },
            reason
        );

    [Fact]
    public async Task Connects_over_TLS_and_WebSocket_with_a_token()
    {
        using var folder = new ServerFolder();
        const string tls = """tls { cert_file: "certificate.pem", key_file: "key.pem", timeout: 300 }""";
        folder.Start(
            NatsServer.Program,
            [
                "-c",
                folder.Write(
                    "nats.conf",
                    $$"""
                    listen: "127.0.0.1:-1", authorization { token: sesame, timeout: 300 }, {{tls}}
                    websocket { listen: "127.0.0.1:-1", {{tls}} }
                    """
                ),
            ]
        );

        foreach (
            var url in new[]
            {
                $"tls://{await folder.WaitForLogAsync(NatsServer.ListenAddressPattern)}",
                await folder.WaitForLogAsync(@"wss://\S+"),
            }
        )
        {
            await Attempt.AssertSucceedsAsync(
                new
                {
                    kind = "nats",
                    url,
                    subject = "pay",
                    token = "sesame",
                    tls = new { caFile = folder.Certificate },
                }
            );
            await Attempt.AssertFailsAsync(
                new
                {
                    kind = "nats",
                    url,
                    subject = "pay",
                    token = "sesame",
                },
                "certificate"
            );
        }

        await Attempt.AssertFailsAsync(
            new
            {
                kind = "nats",
                url = $"tls://{server.Address}",
                subject = "pay",
            },
            "does not support TLS"
        );
    }

    [Fact]
    public async Task Masks_a_password_that_the_server_quotes()
    {
        await using var relay = new Relay(
            server.Address,
            "lost.message",
            $"-ERR 'not with {Attempt.Password}'\r\nPONG\r\n"
        );
        var work = new
        {
            kind = "nats",
            url = $"nats://{relay.Address}",
            user = "clerk",
            password = Attempt.Password,
            subject = "lost.message",
        };
        await Attempt.AssertFailsAsync(work, "not with ***");
    }
}

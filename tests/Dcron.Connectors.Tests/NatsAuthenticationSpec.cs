using System.Buffers.Text;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Dcron.Connectors.Tests.Servers;
using NATS.NKeys;

namespace Dcron.Connectors.Tests;

public sealed class NatsAuthenticationSpec(NatsServer server) : IDisposable
{
    private readonly ServerFolder folder = new();
    private readonly KeyPair user = KeyPair.CreatePair(PrefixByte.User),
        unknownUser = KeyPair.CreatePair(PrefixByte.User);

    [Fact]
    public async Task Authenticates_with_an_NKey()
    {
        var url = await StartAsync($"authorization {{ timeout: 300, users: [{{ nkey: {user.GetPublicKey()} }}] }}");

        await Attempt.AssertSucceedsAsync(
            new
            {
                kind = "nats",
                url,
                subject = "pay",
                nkeySeed = user.GetSeed(),
            }
        );
        await Attempt.AssertFailsAsync(
            new
            {
                kind = "nats",
                url,
                subject = "pay",
                nkeySeed = unknownUser.GetSeed(),
            },
            "Authorization Violation"
        );
    }

    [Fact]
    public async Task Authenticates_with_credentials_at_a_server_in_operator_mode()
    {
        using KeyPair root = KeyPair.CreatePair(PrefixByte.Operator),
            account = KeyPair.CreatePair(PrefixByte.Account);
        var accountJwt = Jwt(
            root,
            account,
            new
            {
                type = "account",
                version = 2,
                limits = new
                {
                    subs = -1,
                    conn = -1,
                    data = -1,
                    payload = -1,
                },
            }
        );
        var userJwt = Jwt(
            account,
            user,
            new
            {
                type = "user",
                version = 2,
                subs = -1,
                data = -1,
                payload = -1,
            }
        );
        var url = await StartAsync(
            $$"""
            operator: "{{Jwt(root, root, new { type = "operator", version = 2 })}}"
            resolver: MEMORY
            resolver_preload: { {{account.GetPublicKey()}}: "{{accountJwt}}" }
            authorization { timeout: 300 }
            """
        );

        await Attempt.AssertSucceedsAsync(With(user));
        await Attempt.AssertFailsAsync(With(unknownUser), "Authorization Violation");

        object With(KeyPair key) =>
            new
            {
                kind = "nats",
                url,
                subject = "pay",
                credentials = $"-----BEGIN NATS USER JWT-----\r\n{userJwt}\r\n------END NATS USER JWT------\r\n\r\n"
                    + $"-----BEGIN USER NKEY SEED-----\r\n{key.GetSeed()}\r\n------END USER NKEY SEED------\r\n",
            };
    }

    [Theory]
    [InlineData("credentials", "${secret:bus}", "must be the content of a .creds file")]
    [InlineData("credentials", "/etc/nats/user.creds", "must be the content of a .creds file")]
    [InlineData("nkeySeed", "${secret:bus}", "must be the seed of a user NKey")]
    [InlineData("nkeySeed", "SU", "must be the seed of a user NKey")]
    [InlineData(
        "nkeySeed",
        "SUAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA",
        "must be the seed of a user NKey"
    )]
    public Task Names_the_credential_field_with_an_invalid_value(string field, string value, string reason) =>
        Attempt.AssertFailsAsync(
            new Dictionary<string, string>
            {
                ["kind"] = "nats",
                ["url"] = $"nats://{server.Address}",
                ["subject"] = "pay",
                [field] = value,
            },
            $"not sent: work.{field} {reason}"
        );

    // Debian 12's nats-server predates handshake_first, so a TLS-terminating proxy simulates it: TLS first, then INFO.
    [Fact]
    public async Task Connects_to_a_server_that_expects_the_TLS_handshake_first()
    {
        using var listener = Ports.Reserve();
        listener.Listen();
        var proxy = TerminateTlsAsync(listener);

        await Attempt.AssertSucceedsAsync(
            new
            {
                kind = "nats",
                url = $"tls://{listener.LocalEndPoint}",
                user = "clerk",
                password = "${secret:bus}",
                subject = "pay",
                tlsHandshakeFirst = true,
                tls = new { caFile = folder.Certificate },
            }
        );

        await proxy;
    }

    public void Dispose()
    {
        folder.Dispose();
        user.Dispose();
        unknownUser.Dispose();
    }

    private async Task<string> StartAsync(string config)
    {
        folder.Start(NatsServer.Program, ["-c", folder.Write("nats.conf", $"listen: \"127.0.0.1:-1\"\n{config}\n")]);
        return $"nats://{await folder.WaitForLogAsync(NatsServer.ListenAddressPattern)}";
    }

    private async Task TerminateTlsAsync(Socket listener)
    {
        using var certificate = X509Certificate2.CreateFromPemFile(folder.Certificate, folder.Key);
        await using var client = new SslStream(new NetworkStream(await listener.AcceptAsync(), ownsSocket: true));
        await client.AuthenticateAsServerAsync(certificate);
        using var upstream = new TcpClient();
        await upstream.ConnectAsync(IPEndPoint.Parse(server.Address));
        await Task.WhenAny(client.CopyToAsync(upstream.GetStream()), upstream.GetStream().CopyToAsync(client));
    }

    private static string Jwt(KeyPair issuer, KeyPair subject, object nats)
    {
        var claims = new
        {
            iss = issuer.GetPublicKey(),
            sub = subject.GetPublicKey(),
            iat = 1,
            nats,
        };
        var signed = $"{Part(new { typ = "JWT", alg = "ed25519-nkey" })}.{Part(claims)}";
        var signature = new byte[64];
        issuer.Sign(Encoding.ASCII.GetBytes(signed), signature);
        return $"{signed}.{Base64Url.EncodeToString(signature)}";

        static string Part(object json) => Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(json));
    }
}

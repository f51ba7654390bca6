using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Tests.Client;
using Akka.Persistence.Etcd.Tests.Servers;
using Dcron.Testing.Servers;
using Etcdserverpb;
using Google.Protobuf;

namespace Akka.Persistence.Etcd.Tests.Faults;

/// <summary>Authentication and TLS against a real etcd.</summary>
public sealed class AccessSpec
{
    private static readonly RangeRequest ReadRequest = new() { Key = ByteString.CopyFromUtf8("akka/none") };

    [Fact]
    public async Task Reports_authentication_errors_and_renews_the_token_after_a_restart()
    {
        await using var server = await EtcdServer.StartAsync();
        await EnableAuthenticationAsync(server);

        using (var wrong = Connect(server, "username = root, password = wrong"))
        {
            var e = await Assert.ThrowsAsync<EtcdException>(() => wrong.RangeAsync("A read", ReadRequest));
            Assert.Equal(EtcdFault.Credentials, e.Fault);
            Assert.Contains(server.Endpoint, e.Message);
            Assert.Contains("akka.persistence.etcd.username ('root')", e.Message);
        }
        using (var none = Connect(server))
        {
            var e = await Assert.ThrowsAsync<EtcdException>(() => none.RangeAsync("A read", ReadRequest));
            Assert.Equal(EtcdFault.Credentials, e.Fault);
            Assert.Contains("set akka.persistence.etcd.username", e.Message);
        }
        using (var guest = Connect(server, "username = guest, password = guest"))
        {
            var e = await Assert.ThrowsAsync<EtcdException>(() => guest.RangeAsync("A read", ReadRequest));
            Assert.Equal(EtcdFault.Permission, e.Fault);
            Assert.Contains("'guest'", e.Message);
            Assert.Contains("akka/", e.Message);
        }

        using var right = Connect(server, "username = root, password = right");
        await right.RangeAsync("A read", ReadRequest);
        // etcd keeps its tokens only in memory.
        await server.KillAsync();
        server.Launch(server.Peer);
        await server.UntilReadyAsync();
        await right.RangeAsync("A read", ReadRequest);
    }

    [Fact]
    public async Task Trusts_only_the_configured_certificate_authority()
    {
        using var certificates = await Certificates.CreateAsync();
        using var others = await Certificates.CreateAsync();
        await using var server = await EtcdServer.StartAsync(new EtcdOptions { Tls = certificates });

        using (var right = Connect(server, $"tls.ca-file = \"{certificates.Ca}\""))
            await right.RangeAsync("A read", ReadRequest);

        using var wrong = Connect(server, $"tls.ca-file = \"{others.Ca}\"");
        var e = await Assert.ThrowsAsync<EtcdException>(() => wrong.RangeAsync("A read", ReadRequest));
        Assert.Equal(EtcdFault.Tls, e.Fault);
        Assert.Contains(server.Endpoint, e.Message);
        Assert.Contains("akka.persistence.etcd.tls", e.Message);
        Assert.Contains(others.Ca, e.Message);
    }

    [Fact]
    public async Task Presents_its_client_certificate_chain_when_etcd_requires_one()
    {
        using var certificates = await Certificates.CreateAsync();
        var (certificate, key) = await certificates.CreateClientCertificateAsync();
        // The fixture's readiness probe has no client certificate, so rely on the connection's retries instead.
        await using var server = new EtcdServer(
            "m1",
            new EtcdOptions
            {
                Tls = certificates,
                Arguments = ["--client-cert-auth", "--trusted-ca-file", certificates.Ca],
            }
        );
        server.Launch(server.Peer);

        using var with = Connect(
            server,
            $"deadline = 60s, tls {{ ca-file = \"{certificates.Ca}\", certificate-file = \"{certificate}\", key-file = \"{key}\" }}"
        );
        await with.RangeAsync("A read", ReadRequest);

        using var without = Connect(
            server,
            $"tls.ca-file = \"{certificates.Ca}\", deadline = 1s, attempt-timeout = 1s"
        );
        await Assert.ThrowsAsync<EtcdException>(() => without.RangeAsync("A read", ReadRequest));
    }

    private static EtcdConnection Connect(EtcdServer server, string more = "") =>
        new(Settings.For([server.Endpoint], more), TimeProvider.System);

    private static async Task EnableAuthenticationAsync(EtcdServer server)
    {
        using var probe = new Probe(server.Endpoint);
        await probe.Auth.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = "right" });
        await probe.Auth.UserAddAsync(new AuthUserAddRequest { Name = "guest", Password = "guest" });
        await probe.Auth.RoleAddAsync(new AuthRoleAddRequest { Name = "root" });
        await probe.Auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await probe.Auth.AuthEnableAsync(new AuthEnableRequest());
    }
}

using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Trust;
using Dcron.Node.Certificates;
using Dcron.Node.Hocon;
using Dcron.Node.Trust;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using static Dcron.Fixtures.TestMachine;

namespace Dcron.SystemTests.Trust;

/// <summary>Certificates from a company's own root CA, issued through an intermediate CA.</summary>
public sealed class OwnCertificatesSpec : IAsyncDisposable
{
    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();
    private static readonly X509Certificate2 Root = CreateCertificate(
        "Root",
        null,
        X509BasicConstraintsExtension.CreateForCertificateAuthority()
    );
    private static readonly X509Certificate2 Intermediate = CreateCertificate(
        "Between",
        Root,
        X509BasicConstraintsExtension.CreateForCertificateAuthority()
    );

    private readonly TestMachine cron = new("cron"),
        web = new("web-1");

    [Fact]
    public async Task Nodes_form_a_cluster_from_settings_and_renew_and_revoke_certificates_online()
    {
        InstallCertificate(cron, "cron");
        var first = InstallCertificate(web, "web-1");
        await cron.StartAsync(BuildArguments(cron));
        await web.StartAsync(
            BuildArguments(
                web,
                "akka.cluster.roles=executor",
                $"akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.1:{cron.RemotingPort}"
            )
        );
        var token = ExtractToken(await cron.DcrondAsync(["admin-token", .. BuildArguments(cron)]));
        AssertSucceeded(await cron.DcronAsync($"context add ours https://{cron.Address} --token-file -", token));
        var trustRoot = ("DCRON_CA_FILE", PathIn(cron, "root.pem"));
        Assert.Matches(
            "does not trust its certificate authority.*DCRON_CA_FILE",
            (await cron.DcronAsync("node list")).Error
        );
        Assert.Matches("no built-in CA", (await cron.DcronAsync("node invite", "", trustRoot)).Error);

        var second = InstallCertificate(web, "web-1");
        await cron.UntilAsync("lists the renewed certificate", async () =>
            (await cron.DcronAsync("node certificates -o json", "", trustRoot)).Out.Contains(
                second.SerialNumber,
                StringComparison.Ordinal
            )
        );

        Assert.Contains(
            "web-1",
            AssertSucceeded(await cron.DcronAsync("node list --status linked", "", trustRoot)),
            StringComparison.Ordinal
        );
        AssertSucceeded(await cron.DcronAsync("node revoke web-1", "", trustRoot));
        await cron.UntilLoggedAsync("Node web-1 was downed");
        await web.UntilLoggedAsync("This node is no longer in the cluster: terminating its 0 running attempts");
        await cron.UntilAsync("refuses both", () =>
            Task.FromResult(
                new[] { first, second }.All(c => cron.Config.Trust!.VerifyPeerCertificate(c).Identity is null)
            )
        );
    }

    [Fact]
    public async Task Startup_rejects_a_certificate_that_other_nodes_would_reject()
    {
        InstallCertificate(cron, "stranger");
        Assert.Matches("assigns no role to stranger", await GetConfigErrorAsync());
        InstallCertificate(cron, "");
        Assert.Matches("has no common name.*commonName: cron-1", await GetConfigErrorAsync());
        InstallCertificate(cron, "web-2");
        Assert.Matches("includes scheduler, which the node's certificate does not allow", await GetConfigErrorAsync());
        InstallCertificate(
            cron,
            "cron",
            new X509EnhancedKeyUsageExtension([CertificateChains.ServerAuthOid], critical: false)
        );
        Assert.Matches("both server and client", await GetConfigErrorAsync());
        var own = InstallCertificate(cron, "cron");
        Assert.Matches(
            "is not valid for 127.0.0.2",
            await GetConfigErrorAsync("akka.remote.dot-netty.tcp.hostname=127.0.0.2")
        );
        Assert.Matches(
            "does not contain the unencrypted PEM private key",
            await GetConfigErrorAsync("dcron.trust.key=")
        );
        Assert.Matches("provide no protection", await GetConfigErrorAsync("dcron.trust.certificate="));
        Assert.Matches(
            "add their root",
            await GetConfigErrorAsync($"dcron.trust.authorities={PathIn(cron, "chain.pem")}")
        );
        await File.WriteAllTextAsync(PathIn(cron, "chain.pem"), Pem.Export([own]));
        Assert.Matches(@"an untrusted CA \(Between\)", await GetConfigErrorAsync());
    }

    [Fact]
    public async Task HTTPS_reloads_a_renewed_certificate_and_key_but_joins_use_the_node_certificate()
    {
        var first = InstallCertificate(cron, "first");
        var second = InstallCertificate(web, "second");
        var clock = new FakeTimeProvider();
        AssertSucceeded(
            await cron.InitAsync(
                "--set",
                $"dcron.http.tls.certificate={PathIn(cron, "chain.pem")}",
                "--set",
                $"dcron.http.tls.key={PathIn(cron, "key.pem")}"
            )
        );
        var config = await cron.LoadAsync();
        var listener = new HttpsListener(
            config.Trust,
            config.HttpsCertificateFiles,
            clock,
            NullLogger<HttpsListener>.Instance
        );
        Assert.Equal([Intermediate], listener.SelectCertificate("localhost").IntermediateCertificates);

        foreach (var (file, shown) in new[] { ("chain.pem", first), ("key.pem", second) })
        {
            File.Copy(PathIn(web, file), PathIn(cron, file), overwrite: true);
            clock.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal(shown, listener.SelectCertificate("localhost").TargetCertificate);
        }

        Assert.Equal(
            config.Trust!.Certificate,
            listener.SelectCertificate(JoinProtocol.TlsServerName).TargetCertificate
        );
    }

    [Fact]
    public async Task An_unauthenticated_node_accepts_only_localhost_and_its_certificate_host_names()
    {
        var own = InstallCertificate(cron, "cron.example.org");
        await cron.StartAsync([
            .. cron.IsolationOptions,
            "--set",
            "dcron.cluster.alone=on",
            "--set",
            $"dcron.http.tls.certificate={PathIn(cron, "chain.pem")}",
            "--set",
            $"dcron.http.tls.key={PathIn(cron, "key.pem")}",
        ]);
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => own.Equals(shown);
        using var http = new HttpClient(handler);

        foreach (
            var (host, isRefused) in new[]
            {
                ("localhost", false),
                ("cron.example.org", false),
                ("rebound.example", true),
            }
        )
        {
            http.DefaultRequestHeaders.Host = host;
            using var answer = await http.GetAsync(new Uri($"https://{cron.Address}/api/nodes"));
            Assert.Equal((host, isRefused), (host, answer.StatusCode == HttpStatusCode.Forbidden));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await web.DisposeAsync();
        await cron.DisposeAsync();
    }

    private async Task<string> GetConfigErrorAsync(params string[] settings) =>
        (await Assert.ThrowsAsync<ConfigException>(() => cron.LoadAsync(BuildArguments(cron, settings)))).Message;

    private static string PathIn(TestMachine machine, string file) => Path.Combine(machine.Home, file);

    private static string[] BuildArguments(TestMachine machine, params string[] more)
    {
        string[] settings =
        [
            $"dcron.trust.certificate={PathIn(machine, "chain.pem")}",
            $"dcron.trust.key={PathIn(machine, "key.pem")}",
            $"dcron.trust.authorities={PathIn(machine, "root.pem")}",
            "dcron.trust.nodes.cron=scheduler,executor,api",
            "dcron.trust.nodes.\"web-*\"=[executor]",
        ];
        return
        [
            .. machine.IsolationOptions,
            .. settings.Concat(more).SelectMany(setting => new[] { "--set", setting }),
        ];
    }

    private static X509Certificate2 InstallCertificate(TestMachine machine, string name, params X509Extension[] more)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        if (name.Contains('.'))
            names.AddDnsName(name);
        var own = CreateCertificate(name, Intermediate, [names.Build(), .. more]);
        // Write the root certificate with a byte order mark and CRLF line endings, as Windows does.
        File.WriteAllText(PathIn(machine, "root.pem"), "\uFEFF" + Pem.Export([Root]).ReplaceLineEndings("\r\n"));
        File.WriteAllText(PathIn(machine, "chain.pem"), Pem.Export([own, Intermediate]));
        File.WriteAllText(PathIn(machine, "key.pem"), own.GetECDsaPrivateKey()!.ExportECPrivateKeyPem());
        return own;
    }

    private static X509Certificate2 CreateCertificate(
        string name,
        X509Certificate2? issuer,
        params X509Extension[] extensions
    )
    {
        using var key = CertificateAuthority.NewKey();
        var request = new CertificateRequest(name.Length > 0 ? $"CN={name}" : "", key, HashAlgorithmName.SHA256);
        foreach (var extension in extensions)
            request.CertificateExtensions.Add(extension);
        var from = Now.AddHours(-1);
        var until = Now.AddDays(1);
        if (issuer is null)
            return request.CreateSelfSigned(from, until);
        return request.Create(issuer, from, until, RandomNumberGenerator.GetBytes(8)).CopyWithPrivateKey(key);
    }
}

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
    private static readonly X509Certificate2 Root = Make("Root", null, X509BasicConstraintsExtension.CreateForCertificateAuthority());
    private static readonly X509Certificate2 Between = Make("Between", Root, X509BasicConstraintsExtension.CreateForCertificateAuthority());

    private readonly TestMachine cron = new("cron"), web = new("web-1");

    [Fact]
    public async Task Nodes_form_a_cluster_from_settings_and_renew_and_revoke_certificates_online()
    {
        Give(cron, "cron");
        var first = Give(web, "web-1");
        await cron.StartAsync(LineOf(cron));
        await web.StartAsync(LineOf(web, "akka.cluster.roles=executor", $"akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.1:{cron.RemotingPort}"));
        var token = TokenIn(await cron.DcrondAsync(["admin-token", .. LineOf(cron)]));
        Done(await cron.DcronAsync($"context add ours https://{cron.Address} --token-file -", token));
        var knowing = ("DCRON_CA_FILE", In(cron, "root.pem"));
        Assert.Matches("does not trust its certificate authority.*DCRON_CA_FILE", (await cron.DcronAsync("node list")).Error);
        Assert.Matches("no built-in CA", (await cron.DcronAsync("node invite", "", knowing)).Error);

        var second = Give(web, "web-1");
        await cron.UntilAsync("lists the renewed certificate", async () =>
            (await cron.DcronAsync("node certificates -o json", "", knowing)).Out.Contains(second.SerialNumber, StringComparison.Ordinal));

        Assert.Contains("web-1", Done(await cron.DcronAsync("node list --status linked", "", knowing)), StringComparison.Ordinal);
        Done(await cron.DcronAsync("node revoke web-1", "", knowing));
        await cron.UntilLoggedAsync("Node web-1 was downed");
        await web.UntilLoggedAsync("This node is no longer in the cluster: terminating its 0 running attempts");
        await cron.UntilAsync("refuses both", () => Task.FromResult(new[] { first, second }.All(c => cron.Config.Trust!.Check(c).Identity is null)));
    }

    [Fact]
    public async Task Startup_rejects_a_certificate_that_other_nodes_would_reject()
    {
        Give(cron, "stranger");
        Assert.Matches("assigns no role to stranger", await ProblemAsync());
        Give(cron, "");
        Assert.Matches("has no common name.*commonName: cron-1", await ProblemAsync());
        Give(cron, "web-2");
        Assert.Matches("includes scheduler, which the node's certificate does not allow", await ProblemAsync());
        Give(cron, "cron", new X509EnhancedKeyUsageExtension([Chains.ServerUse], critical: false));
        Assert.Matches("both server and client", await ProblemAsync());
        var own = Give(cron, "cron");
        Assert.Matches("is not valid for 127.0.0.2", await ProblemAsync("akka.remote.dot-netty.tcp.hostname=127.0.0.2"));
        Assert.Matches("does not contain the unencrypted PEM private key", await ProblemAsync("dcron.trust.key="));
        Assert.Matches("provide no protection", await ProblemAsync("dcron.trust.certificate="));
        Assert.Matches("add their root", await ProblemAsync($"dcron.trust.authorities={In(cron, "chain.pem")}"));
        await File.WriteAllTextAsync(In(cron, "chain.pem"), Pem.Of([own]));
        Assert.Matches(@"an untrusted CA \(Between\)", await ProblemAsync());
    }

    [Fact]
    public async Task HTTPS_reloads_a_renewed_certificate_and_key_but_joins_use_the_node_certificate()
    {
        var (first, second, clock) = (Give(cron, "first"), Give(web, "second"), new FakeTimeProvider());
        Done(await cron.InitAsync("--set", $"dcron.http.tls.certificate={In(cron, "chain.pem")}", "--set", $"dcron.http.tls.key={In(cron, "key.pem")}"));
        var config = await cron.LoadAsync();
        var listener = new HttpsListener(config.Trust, config.HttpsFiles, clock, NullLogger<HttpsListener>.Instance);
        Assert.Equal([Between], listener.CertificateFor("localhost").IntermediateCertificates);

        foreach (var (file, shown) in new[] { ("chain.pem", first), ("key.pem", second) })
        {
            File.Copy(In(web, file), In(cron, file), overwrite: true);
            clock.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal(shown, listener.CertificateFor("localhost").TargetCertificate);
        }

        Assert.Equal(config.Trust!.Certificate, listener.CertificateFor(JoinProtocol.ServerName).TargetCertificate);
    }

    [Fact]
    public async Task An_unauthenticated_node_accepts_only_localhost_and_its_certificate_host_names()
    {
        var own = Give(cron, "cron.example.org");
        await cron.StartAsync([
            .. cron.Own, "--set", "dcron.cluster.alone=on",
            "--set", $"dcron.http.tls.certificate={In(cron, "chain.pem")}", "--set", $"dcron.http.tls.key={In(cron, "key.pem")}"]);
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => own.Equals(shown);
        using var http = new HttpClient(handler);

        foreach (var (host, isRefused) in new[] { ("localhost", false), ("cron.example.org", false), ("rebound.example", true) })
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

    private async Task<string> ProblemAsync(params string[] settings) =>
        (await Assert.ThrowsAsync<ConfigException>(() => cron.LoadAsync(LineOf(cron, settings)))).Message;

    private static string In(TestMachine machine, string file) => Path.Combine(machine.Home, file);

    private static string[] LineOf(TestMachine machine, params string[] more)
    {
        string[] settings =
        [
            $"dcron.trust.certificate={In(machine, "chain.pem")}", $"dcron.trust.key={In(machine, "key.pem")}",
            $"dcron.trust.authorities={In(machine, "root.pem")}", "dcron.trust.nodes.cron=scheduler,executor,api", "dcron.trust.nodes.\"web-*\"=[executor]",
        ];
        return [.. machine.Own, .. settings.Concat(more).SelectMany(setting => new[] { "--set", setting })];
    }

    private static X509Certificate2 Give(TestMachine machine, string name, params X509Extension[] more)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        if (name.Contains('.')) names.AddDnsName(name);
        var own = Make(name, Between, [names.Build(), .. more]);
        // With a byte order mark and CRLF, as Windows writes it.
        File.WriteAllText(In(machine, "root.pem"), "\uFEFF" + Pem.Of([Root]).ReplaceLineEndings("\r\n"));
        File.WriteAllText(In(machine, "chain.pem"), Pem.Of([own, Between]));
        File.WriteAllText(In(machine, "key.pem"), own.GetECDsaPrivateKey()!.ExportECPrivateKeyPem());
        return own;
    }

    private static X509Certificate2 Make(string name, X509Certificate2? issuer, params X509Extension[] extensions)
    {
        using var key = CertificateAuthority.NewKey();
        var request = new CertificateRequest(name.Length > 0 ? $"CN={name}" : "", key, HashAlgorithmName.SHA256);
        foreach (var extension in extensions) request.CertificateExtensions.Add(extension);
        var (from, until) = (Now.AddHours(-1), Now.AddDays(1));
        if (issuer is null) return request.CreateSelfSigned(from, until);
        return request.Create(issuer, from, until, RandomNumberGenerator.GetBytes(8)).CopyWithPrivateKey(key);
    }
}

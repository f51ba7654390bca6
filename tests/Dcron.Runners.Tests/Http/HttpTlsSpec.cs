using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Http;

namespace Dcron.Runners.Tests.Http;

public sealed class HttpTlsSpec : IDisposable
{
    private readonly HttpRunner runner = new();
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("dcron-spec");
    private readonly X509Certificate2 serverCertificate = CreateCertificate("localhost");

    public void Dispose()
    {
        this.serverCertificate.Dispose();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Refuses_a_server_that_the_system_does_not_trust()
    {
        await using var server = StartServer();
        var end = await Runs.RunToEndAsync(runner, Runs.Create(new HttpWork { Url = server.Url }));
        Assert.Equal((Outcome.Failed, null), (end.Outcome, end.ExitCode));
        Assert.StartsWith($"no secure connection to localhost:{server.Port}: ", end.Reason, StringComparison.Ordinal);
        Assert.Empty(server.Requests);
    }

    [Fact]
    public async Task Skips_certificate_verification_if_the_job_disables_it()
    {
        await using var server = StartServer();
        Assert.Equal(RunEnd.Succeeded(200), await GetAsync(server.Url, HttpTls.Default with { SkipVerify = true }));
    }

    [Fact]
    public async Task Trusts_the_CAs_in_the_CA_file()
    {
        await using var server = StartServer();
        Assert.Equal(
            RunEnd.Succeeded(200),
            await GetAsync(server.Url, HttpTls.Default with { CaFile = WritePem("ca.pem", this.serverCertificate) })
        );
    }

    [Fact]
    public async Task Rejects_a_server_that_the_CA_file_does_not_cover()
    {
        await using var server = StartServer();
        using var other = CreateCertificate("localhost");
        Assert.Equal(
            Outcome.Failed,
            (await GetAsync(server.Url, HttpTls.Default with { CaFile = WritePem("ca.pem", other) })).Outcome
        );
    }

    [Fact]
    public async Task Reloads_a_changed_CA_file()
    {
        await using var server = StartServer();
        using var other = CreateCertificate("localhost");
        var tls = HttpTls.Default with { CaFile = WritePem("ca.pem", other) };
        Assert.Equal(Outcome.Failed, (await GetAsync(server.Url, tls)).Outcome);
        File.SetLastWriteTimeUtc(
            WritePem("ca.pem", this.serverCertificate),
            new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc)
        );
        Assert.Equal(RunEnd.Succeeded(200), await GetAsync(server.Url, tls));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Presents_a_client_certificate(bool separateKey)
    {
        await using var server = StartServer(askClient: true);
        using var client = CreateCertificate("client");
        var key = client.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem();
        var certificate = WritePem("client.pem", client);
        if (!separateKey)
            File.AppendAllText(certificate, "\n" + key);
        var keyFile = separateKey ? Write("key.pem", key) : null;

        Assert.Equal(RunEnd.Succeeded(200), await GetAsync(server.Url, new HttpTls(true, null, certificate, keyFile)));
        Assert.Equal("CN=client", Assert.Single(server.Requests).Client?.Subject);
    }

    [Fact]
    public async Task Reports_missing_or_invalid_TLS_files()
    {
        using var client = CreateCertificate("client");
        var empty = Write("empty.pem", "nothing");
        await AssertNotSentAsync(
            new HttpTls(false, "/no/such/ca.pem", null, null),
            "'/no/such/ca.pem' does not exist on node n1"
        );
        await AssertNotSentAsync(
            new HttpTls(false, empty, null, null),
            $"the CA file '{empty}' on node n1 holds no PEM certificate"
        );
        await AssertNotSentAsync(
            new HttpTls(false, null, empty, null),
            $"the client certificate '{empty}' on node n1 cannot be read"
        );
        await AssertNotSentAsync(
            new HttpTls(false, null, WritePem("client.pem", client), empty),
            "on node n1 cannot be read"
        );
        await AssertNotSentAsync(
            new HttpTls(false, null, null, empty),
            "a key file is given without the certificate file"
        );
    }

    private async Task AssertNotSentAsync(HttpTls tls, string reason)
    {
        var end = await GetAsync("https://localhost:1/", tls);
        Assert.Equal(Outcome.Failed, end.Outcome);
        Assert.StartsWith("not sent: ", end.Reason, StringComparison.Ordinal);
        Assert.Contains(reason, end.Reason, StringComparison.Ordinal);
    }

    private Task<RunEnd> GetAsync(string url, HttpTls tls) =>
        Runs.RunToEndAsync(runner, Runs.Create(new HttpWork { Url = url, Tls = tls }));

    private OneAnswerServer StartServer(bool askClient = false) =>
        new(
            OneAnswerServer.FormatResponse("hi"),
            new SslServerAuthenticationOptions
            {
                ServerCertificate = this.serverCertificate,
                ClientCertificateRequired = askClient,
                RemoteCertificateValidationCallback = (_, _, _, _) => true,
            }
        );

    private string WritePem(string name, X509Certificate2 certificate) =>
        Write(name, certificate.ExportCertificatePem());

    private string Write(string name, string text)
    {
        var path = Path.Combine(folder.FullName, name);
        File.WriteAllText(path, text);
        return path;
    }

    private static X509Certificate2 CreateCertificate(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        using var made = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        // Round-trips through PKCS#12, because a Windows TLS server cannot use an in-memory key.
        return X509CertificateLoader.LoadPkcs12(
            made.Export(X509ContentType.Pkcs12),
            null,
            X509KeyStorageFlags.Exportable
        );
    }
}

using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Cli.Api;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Trust;

namespace Dcron.Node.Tests.Trust;

public sealed class ServerTrustSpec
{
    private static readonly Terminal NullTerminal = new(
        () => Stream.Null,
        TextWriter.Null,
        TextWriter.Null,
        false,
        false,
        _ => null,
        TimeProvider.System
    );
    private static readonly string OtherClusterToken = Token.New("api", Fingerprints.Compute("other"u8)).Text;

    [Theory]
    [InlineData("api", false, true)]
    [InlineData("executor", false, false)]
    [InlineData("api", true, false)]
    public void Checks_role_and_cluster_even_if_the_system_trusts_the_CA(string role, bool foreign, bool isTrusted)
    {
        var now = TimeProvider.System.GetUtcNow();
        var shown = Pem.ReadCertificateWithKey(
            CertificateAuthority
                .Create("Ours", now)
                .IssuePem(
                    new NodeIdentity("c1", "a", [role]),
                    [],
                    now,
                    CertificateAuthority.DefaultNodeCertificateLifetime
                )
        );

        Assert.Equal(
            isTrusted,
            new ServerTrust(new Uri("https://localhost"), foreign ? OtherClusterToken : null, NullTerminal).Accepts(
                shown,
                null,
                SslPolicyErrors.None
            )
        );
    }

    [Theory]
    [InlineData("a", true)]
    [InlineData("a-*", false)]
    [InlineData("a --executor", false)]
    public async Task Trusts_a_certificate_from_certify_unless_it_is_an_executors(string arguments, bool isTrusted)
    {
        using var deployment = new Deployment("compose");
        await deployment.CertifyAsync(arguments.Split(' '));
        // The renewal omits the option.
        await deployment.CertifyAsync(arguments.Split(' ')[0]);
        var shown = Pem.ReadCertificateWithKey(await File.ReadAllTextAsync(deployment.PathOf("certificates/a.pem")));
        var trust = new ServerTrust(new Uri("https://localhost"), null, NullTerminal);

        Assert.Equal(isTrusted, trust.Accepts(shown, null, SslPolicyErrors.None));
        Assert.False(trust.Accepts(shown, null, SslPolicyErrors.RemoteCertificateNameMismatch));
        Assert.False(trust.Accepts(shown, null, SslPolicyErrors.RemoteCertificateChainErrors));
        Assert.Contains(isTrusted ? "Set DCRON_CA_FILE" : "api role", trust.Refusal);
    }

    // Every release's certify has issued the first two identities.
    [Theory]
    [InlineData("own", "scheduler-1", true)]
    [InlineData("own", "executor-*", false)]
    [InlineData("c1", "scheduler-1", false)]
    public void Only_certify_may_omit_the_api_role(string cluster, string name, bool isTrusted) =>
        Assert.Equal(isTrusted, new NodeIdentity(cluster, name, []).MayServeApi());

    [Fact]
    public void Never_sends_a_cluster_token_over_the_network_in_plain_text() =>
        Assert.Matches(
            "Use https://host1",
            Assert
                .Throws<Failure>(() => new ServerTrust(new Uri("http://host1"), OtherClusterToken, NullTerminal))
                .Message
        );

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_publicly_trusted_server_gets_the_token_only_at_an_address_that_the_user_gave(
        bool isLearned,
        bool isTrusted
    )
    {
        var now = TimeProvider.System.GetUtcNow();
        using var key = ECDsa.Create();
        using var shown = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            now,
            now.AddDays(1)
        );
        var trust = new ServerTrust(new Uri("https://localhost"), OtherClusterToken, NullTerminal)
        {
            TrustsOnlyClusterNodes = isLearned,
        };

        Assert.Equal(isTrusted, trust.Accepts(shown, null, SslPolicyErrors.None));
    }
}

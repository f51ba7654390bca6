using System.Net.Security;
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

    [Fact]
    public void Never_sends_a_cluster_token_over_the_network_in_plain_text() =>
        Assert.Matches(
            "Use https://host1",
            Assert
                .Throws<Failure>(() => new ServerTrust(new Uri("http://host1"), OtherClusterToken, NullTerminal))
                .Message
        );
}

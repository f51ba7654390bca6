using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Dcron.Core.Trust;
using Microsoft.Extensions.Time.Testing;
using static Dcron.Fixtures.TestMachine;

namespace Dcron.SystemTests.Trust;

public sealed partial class FirstNodeSpec(FirstNode node) : IClassFixture<FirstNode>, IAsyncDisposable
{
    private readonly TestMachine first = node.Machine;
    private readonly TestMachine newcomer = new("n" + Guid.NewGuid().ToString("n"));

    [Fact]
    public async Task Keeps_its_jobs_and_settings_after_authentication_is_enabled()
    {
        Assert.Matches(
            "(?s)is in use by another process.*This cluster is unauthenticated",
            node.ErrorsWhileUnauthenticated
        );
        Assert.Single((await first.JsonAsync("job list")).EnumerateArray());
        Assert.Matches("first.*dc=eu", AssertSucceeded(await first.DcronAsync("node list")));
    }

    [Fact]
    public async Task The_CLI_needs_only_a_token_to_trust_the_node()
    {
        Assert.Equal("", await GetCliErrorAsync(node.Token));
        Assert.Matches("not trusted.*Set DCRON_TOKEN", await GetCliErrorAsync(""));
        Assert.Matches(
            "the request was not sent.*another cluster",
            await GetCliErrorAsync(Token.New("api", Fingerprints.Compute("other"u8)).Text)
        );
        Assert.Matches("truncated", await GetCliErrorAsync(node.Token[..^3]));
        Assert.Matches("is an invitation", await GetCliErrorAsync(await first.InviteAsync()));
        Assert.Matches(
            "(?s)401.*DCRON_TOKEN",
            await GetCliErrorAsync("", ("DCRON_CA_FILE", first.TrustFile("authorities.pem")))
        );
        newcomer.Clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddDays(-2));
        Assert.Matches("not valid before.*this machine's time is", await GetCliErrorAsync(node.Token));
    }

    [Fact]
    public async Task The_environment_token_takes_precedence_over_the_context_token()
    {
        var viewer = ExtractToken(await first.DcronAsync("token create looks --role viewer"));

        Assert.Matches("403", (await first.DcronAsync("node invite", "", ("DCRON_TOKEN", viewer))).Error);
    }

    [Fact]
    public async Task Accepts_a_new_admin_token_without_a_restart() =>
        Assert.Equal(
            "",
            await GetCliErrorAsync(ExtractToken(await first.DcrondAsync("admin-token", "--data-dir", first.Data)))
        );

    [Theory]
    [InlineData("node invite --roles scheduler", "SQLite.*dcron store copy")]
    [InlineData("node invite --roles boss --for 31d", "(?s)roles: must be.*for: must be")]
    [InlineData("node revoke first", "Send the request to another node")]
    [InlineData("node revoke nobody", "dcron node certificates")]
    public async Task Explains_rejected_invite_and_revoke_commands(string line, string said) =>
        Assert.Matches(said, (await first.DcronAsync(line)).Error);

    [Fact]
    public async Task Limits_header_size_body_size_and_request_duration()
    {
        const string post = "POST /trust/join HTTP/1.1\r\nHost: first\r\n";

        var statuses = await Task.WhenAll(
            GetStatusCodeAsync($"{post}X-Long: {new string('x', 33_000)}\r\n\r\n"),
            GetStatusCodeAsync($"{post}Content-Length: 17000\r\n\r\n"),
            GetStatusCodeAsync($"{post}Content-Length: 2\r\n\r\n{{}}"),
            GetStatusCodeAsync($"{post}Content-Length: 100\r\n\r\n{{"),
            GetStatusCodeAsync(post)
        );

        Assert.Equal(["431", "413", "400", "408", "408"], statuses);
    }

    public ValueTask DisposeAsync() => newcomer.DisposeAsync();

    private async Task<string> GetCliErrorAsync(string token, params (string, string)[] more) =>
        (
            await newcomer.DcronAsync(
                $"node certificates --endpoint https://{first.Address}",
                "",
                [("DCRON_TOKEN", token), .. more]
            )
        ).Error;

    private async Task<string> GetStatusCodeAsync(string request)
    {
        using var tcp = new TcpClient("127.0.0.1", first.HttpPort);
        await using var tls = new SslStream(tcp.GetStream());
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.ImportFromPemFile(first.TrustFile("authorities.pem"));
        await tls.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = "localhost", CertificateChainPolicy = policy }
        );
        await tls.WriteAsync(Encoding.ASCII.GetBytes(request));
        using var answer = new StreamReader(tls);
        return (await answer.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(2), TimeProvider.System))!.Split(' ')[1];
    }
}

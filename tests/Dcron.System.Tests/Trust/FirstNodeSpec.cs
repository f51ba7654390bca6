using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Dcron.Actors.Trust;
using Dcron.Core.Primitives;
using Dcron.Core.Trust;
using Dcron.Node.Certificates;
using Dcron.Runners.Policy;
using Microsoft.Extensions.Time.Testing;
using static Dcron.Fixtures.TestMachine;

namespace Dcron.SystemTests.Trust;

/// <summary>Tests authentication against one initialized node, and how other nodes join it.</summary>
public sealed class FirstNodeSpec(FirstNode node) : IClassFixture<FirstNode>, IAsyncDisposable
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
    [InlineData("node invite --uses 2 --roles executor,api", "roles: must be executor")]
    [InlineData("node invite --uses 0", "uses: must be")]
    [InlineData("node revoke-invitation nothing", "No open invitation")]
    [InlineData("node revoke first", "Send the request to another node")]
    [InlineData("node revoke nobody", "dcron node certificates")]
    public async Task Rejected_invite_and_revoke_commands_print_the_reason(string line, string said) =>
        Assert.Matches(said, (await first.DcronAsync(line)).Error);

    [Fact]
    public async Task Explains_plain_HTTP_on_the_HTTPS_port()
    {
        var address = $"http://{first.Address}";
        using var http = new HttpClient();
        using var response = await http.PostAsync($"{address}/api/jobs", new ByteArrayContent(new byte[1 << 20]));
        var cli = await first.DcronAsync("job list", "", ("DCRON_ENDPOINT", address));

        Assert.Equal(400, (int)response.StatusCode);
        Assert.Contains("Use https://", await response.Content.ReadAsStringAsync());
        Assert.Equal(3, cli.ExitCode);
        Assert.Contains("this node requires https://", cli.Error);
    }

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

    [Fact]
    public async Task An_invitation_admits_exactly_one_node()
    {
        var line = AssertSucceeded(await first.DcronAsync("node invite")).TrimEnd().Split(' ');
        await using var second = new TestMachine("second");

        Assert.Equal(["dcrond", "join", first.Address], line[..^1]);
        Assert.Matches(
            "(?s)has joined.*as executor, api.*dcrond --config",
            AssertSucceeded(await second.JoinAsync(line[2], line[3]))
        );
        Assert.Matches(
            "already belongs to node second of this cluster; nothing was changed",
            AssertSucceeded(await second.JoinAsync(line[2], line[3]))
        );
        Assert.Equal("4s", (await second.LoadAsync()).Hocon.GetString("dcron.executor.warrant"));
        Assert.False(File.Exists(second.TrustFile("authority.pem")));
        Assert.Matches("second.*unused", AssertSucceeded(await first.DcronAsync("node certificates")));
        AssertRejected(
            await newcomer.JoinAsync(line[2], line[3]),
            NodeExitCode.Refused,
            "was already used by node second.*dcron node invite"
        );
    }

    [Theory]
    [InlineData(null)]
    [InlineData("LANG")]
    public async Task A_joined_node_gives_jobs_a_minimal_environment_by_default(string? chosen)
    {
        AssertSucceeded(
            await JoinAsync(
                await first.InviteAsync(),
                chosen is null ? [] : ["--set", $"{InheritedVariables.SettingKey}={chosen}"]
            )
        );

        Assert.Equal(
            chosen is null ? InheritedVariables.MinimalPatterns : [chosen],
            (await newcomer.LoadAsync()).Hocon.GetStringList(InheritedVariables.SettingKey)
        );
    }

    [Fact]
    public async Task A_joined_node_adopts_commands_where_the_platform_supports_it()
    {
        AssertSucceeded(await JoinAsync(await first.InviteAsync()));

        Assert.Equal(
            OperatingSystem.IsWindows() ? "kill" : "adopt",
            (await newcomer.LoadAsync()).Hocon.GetString("dcron.executor.orphans")
        );
    }

    [Fact]
    public async Task A_failed_join_reports_the_cause_and_leaves_the_invitation_valid()
    {
        var good = await first.InviteAsync();
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var elsewhere = $"akka.remote.dot-netty.tcp.public-port={((IPEndPoint)closed.LocalEndPoint!).Port}";

        AssertRejected(await JoinAsync(good[..40]), NodeExitCode.UsageError, "truncated");
        AssertRejected(await JoinAsync(node.Token), NodeExitCode.UsageError, "not an invitation");
        AssertRejected(
            await JoinAsync(Token.New(Token.JoinKind, Fingerprints.Compute("other"u8)).Text),
            NodeExitCode.Refused,
            "another cluster.*Nothing was sent"
        );
        AssertRejected(
            await JoinAsync(Token.New(Token.JoinKind, first.Config.Trust!.Fingerprint).Text),
            NodeExitCode.Refused,
            "Unknown invitation"
        );
        AssertRejected(await newcomer.JoinAsync("127.0.0.1", good), NodeExitCode.UsageError, "such as host1:8080");
        AssertRejected(
            await newcomer.JoinAsync(closed.LocalEndPoint.ToString()!, good),
            NodeExitCode.Unreachable,
            "is unreachable"
        );
        AssertRejected(
            await JoinAsync(good, "--set", elsewhere),
            NodeExitCode.Refused,
            "cannot reach the new node.*--address"
        );
        AssertRejected(
            await JoinAsync(good, "--set", $"dcron.http.port={first.HttpPort}"),
            NodeExitCode.PortUnavailable,
            "in use.*dcron.http.port"
        );
        AssertRejected(
            await JoinAsync(good, "--set", "akka.cluster.roles=scheduler"),
            NodeExitCode.Refused,
            "not scheduler"
        );
        AssertRejected(
            await newcomer.DcrondAsync([
                "join",
                first.Address,
                good,
                "--name",
                "first",
                "--replace",
                .. newcomer.IsolationOptions,
            ]),
            NodeExitCode.Refused,
            "already used.*--name"
        );
        newcomer.Clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddDays(-1));
        AssertRejected(await JoinAsync(good), NodeExitCode.Refused, "clock is .* behind");

        newcomer.Clock = TimeProvider.System;
        AssertSucceeded(await JoinAsync(good));
    }

    [Fact]
    public async Task Refuses_an_invitation_that_has_expired()
    {
        var made = await first.JsonAsync("node invite --for 1s");
        var end = made.GetProperty("expiresAt").GetDateTimeOffset();
        await first.UntilAsync("is past the invitation's end", () =>
            Task.FromResult(TimeProvider.System.GetUtcNow() > end)
        );

        AssertRejected(
            await JoinAsync(made.GetProperty("token").GetString()!),
            NodeExitCode.Refused,
            "expired at.*dcron node invite"
        );
    }

    [Fact]
    public async Task A_join_can_be_retried_after_failing_to_save_the_response()
    {
        var token = await first.InviteAsync();
        var inTheWay = Directory.CreateDirectory(Path.Combine(newcomer.Data, "node.conf.new"));
        Assert.Equal((int)NodeExitCode.StoreUnavailable, (await JoinAsync(token)).ExitCode);
        inTheWay.Delete();

        AssertSucceeded(await JoinAsync(token));

        Assert.Null(
            first.Config.Trust!.VerifyPeerCertificate((await newcomer.LoadAsync()).Trust!.Certificate).RefusalReason
        );
    }

    [Fact]
    public async Task Join_leaves_a_node_of_another_cluster_unchanged()
    {
        AssertSucceeded(await newcomer.InitAsync());

        Assert.Matches("of another cluster.*nothing was changed", (await JoinAsync(await first.InviteAsync())).Error);
    }

    [Fact]
    public async Task Renews_a_certificate_for_the_key_holder_until_the_node_is_replaced()
    {
        await using TestMachine old = new("twin"),
            anew = new("twin");
        AssertSucceeded(await old.JoinAsync(first.Address, await first.InviteAsync()));
        using var stranger = CertificateAuthority.NewKey();
        using var signer = new SignerClient(
            first.Address,
            shown => first.Config.Trust!.VerifyPeerCertificate(shown).RefusalReason,
            TimeSpan.FromMinutes(1)
        );

        var own = (await RenewAsync(old, "twin.example")).Certificate;
        Assert.True(own.MatchesHostname("twin.example"));
        var unsigned = RenewRequest.Create(stranger, []) with { Key = NodeKeys.ExportPublicKey(own) };
        Assert.Matches(
            "not signed",
            (
                await Assert.ThrowsAsync<StartException>(() =>
                    signer.PostAsync<IssuedCertificate>(JoinProtocol.RenewPath, unsigned, default)
                )
            ).Message
        );

        AssertSucceeded(await anew.JoinAsync(first.Address, await first.InviteAsync(), "--replace"));
        Assert.Matches(
            "was revoked",
            (await Assert.ThrowsAsync<TrustException>(() => RenewAsync(old, "other.example"))).Message
        );
    }

    [Fact]
    public async Task Revocations_among_many_keys_survive_crashes_without_rewriting_the_list()
    {
        AssertSucceeded(await JoinAsync(await first.InviteAsync()));
        var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        TrustedNode[] nodes =
        [
            .. Enumerable.Range(0, 100).Select(i => new TrustedNode($"web{i}", $"key{i}", ["executor"], "", "")),
        ];
        var files = RestartAndApply(nodes);
        clock.Advance(TimeSpan.FromMinutes(1));
        files.SaveDelayedUpdates();
        var list = await File.ReadAllTextAsync(newcomer.TrustFile("cluster.json"));

        foreach (var node in nodes[..3])
            RestartAndApply(node with { RevokedAt = clock.GetUtcNow() });

        Assert.Equal(list, await File.ReadAllTextAsync(newcomer.TrustFile("cluster.json")));
        Assert.Equal(
            ["web0", "web1", "web2"],
            nodes.Select(node => node.Name).Where(RestartAndApply().Trust.Current.Cluster.IsRevoked)
        );

        BuiltInCaTrustFiles RestartAndApply(params TrustedNode[] changed)
        {
            var started = new BuiltInCaTrustFiles(
                newcomer.TrustFile(""),
                [],
                CertificateAuthority.DefaultNodeCertificateLifetime,
                clock
            );
            var known = started.Trust.Current.Cluster;
            started.ApplyUpdate(known with { Version = known.Version + 2, Nodes = known.Nodes.Apply(changed, []) });
            return started;
        }
    }

    [Fact]
    public async Task A_node_that_missed_a_CA_rotation_learns_about_nodes_that_joined_later()
    {
        await using var later = new TestMachine("later");
        AssertSucceeded(await JoinAsync(await first.InviteAsync()));
        var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        var folder = new BuiltInCaTrustFiles(
            newcomer.TrustFile(""),
            [],
            CertificateAuthority.DefaultNodeCertificateLifetime,
            clock
        );
        folder.ApplyUpdate(
            folder.Trust.Current.Cluster with
            {
                WantsAuthority = true,
                Version = folder.Trust.Current.Cluster.Version + 1,
            }
        );
        AssertSucceeded(await later.JoinAsync(first.Address, await first.InviteAsync()));

        await folder.RefreshAsync(CancellationToken.None);
        clock.Advance(TimeSpan.FromMinutes(1));
        await folder.RefreshAsync(CancellationToken.None);

        Assert.NotNull(folder.Trust.Current.Cluster.FindByName("later"));
    }

    [Fact]
    public async Task Executors_behind_NAT_join_with_one_invitation_and_retire_in_each_way()
    {
        var made = await first.JsonAsync("node invite --uses 4");
        var (id, token) = (made.GetProperty("id").GetString(), made.GetProperty("token").GetString()!);
        await using TestMachine web = new("web"),
            pod = new("pod"),
            member = new("spot");
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var unreachable = $"akka.remote.dot-netty.tcp.public-port={((IPEndPoint)closed.LocalEndPoint!).Port}";
        AssertSucceeded(await web.JoinAsync(first.Address, token, "--set", unreachable));
        AssertSucceeded(await pod.JoinAsync(first.Address, token, "--set", "dcron.node.forget-after=1s"));
        AssertSucceeded(
            await member.JoinAsync(
                first.Address,
                token,
                "--set",
                "dcron.node.forget-after=1s",
                "--set",
                "dcron.node.connection=member"
            )
        );
        await UntilPrintsAsync("node invitations", $@"{id}\s+executor\s+3\s+4");
        AssertSucceeded(await first.DcronAsync($"node revoke-invitation {id}"));
        AssertRejected(await JoinAsync(token), NodeExitCode.Refused, "may have been revoked");

        await UntilPrintsAsync("node retire web", "retired web"); // It has never started.
        await Task.WhenAll(web.StartAsync(), pod.StartAsync(), member.StartAsync());
        await Task.WhenAll(web.StopAsync(), pod.StopAsync(), member.StopAsync());
        await UntilPrintsAsync("node list --status retired", "pod.*spot");
        await UntilPrintsAsync("status", "1 of 1 up.*web is absent since .*: it was shut down");
        AssertSucceeded(await first.DcronAsync("node retire web"));
        await UntilPrintsAsync("status", "1 of 1 up(?!.*is absent)");

        await Task.WhenAll(web.StartAsync(), pod.StartAsync());
        await UntilPrintsAsync("status", "3 of 3 up");
        AssertSucceeded(await first.DcronAsync("cluster leave web --reason sold"));
        AssertSucceeded(await first.DcronAsync("node revoke pod"));
        await UntilPrintsAsync("node list --status retired -o json", "pod.*web.*sold");

        Task UntilPrintsAsync(string line, string pattern) =>
            first.UntilAsync($"prints {pattern}", async () =>
                Regex.IsMatch((await first.DcronAsync(line)).Out, pattern, RegexOptions.Singleline, Patience)
            );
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

    private static async Task<NodeTrust> RenewAsync(TestMachine machine, string address)
    {
        var files = (
            await machine.LoadAsync("--data-dir", machine.Data, "--set", $"dcron.trust.addresses={address}")
        ).TrustFiles!;
        Assert.True(await files.RefreshAsync(CancellationToken.None));
        return files.Trust;
    }

    private Task<CliRun> JoinAsync(string token, params string[] more) =>
        newcomer.JoinAsync(first.Address, token, more);

    private void AssertRejected(CliRun run, NodeExitCode code, string errorPattern)
    {
        Assert.Matches(errorPattern, run.Error);
        Assert.Equal((int)code, run.ExitCode);
        Assert.False(Directory.Exists(newcomer.Data));
    }
}

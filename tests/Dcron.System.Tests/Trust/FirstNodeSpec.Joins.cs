using System.Net;
using System.Net.Sockets;
using Dcron.Actors.Trust;
using Dcron.Core.Primitives;
using Dcron.Core.Trust;
using Dcron.Node.Certificates;
using Dcron.Runners.Policy;
using Microsoft.Extensions.Time.Testing;
using static Dcron.Fixtures.TestMachine;

namespace Dcron.SystemTests.Trust;

// Tests of joining the first node.
public sealed partial class FirstNodeSpec
{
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
                chosen is null ? [] : ["--set", $"{InheritedVariables.Key}={chosen}"]
            )
        );

        Assert.Equal(
            chosen is null ? InheritedVariables.Minimal : [chosen],
            (await newcomer.LoadAsync()).Hocon.GetStringList(InheritedVariables.Key)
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

        AssertRejected(await JoinAsync(good[..40]), NodeExitCode.Usage, "truncated");
        AssertRejected(await JoinAsync(node.Token), NodeExitCode.Usage, "not an invitation");
        AssertRejected(
            await JoinAsync(Token.New(Token.Join, Fingerprints.Compute("other"u8)).Text),
            NodeExitCode.Refused,
            "another cluster.*Nothing was sent"
        );
        AssertRejected(
            await JoinAsync(Token.New(Token.Join, first.Config.Trust!.Fingerprint).Text),
            NodeExitCode.Refused,
            "Unknown invitation"
        );
        AssertRejected(await newcomer.JoinAsync("127.0.0.1", good), NodeExitCode.Usage, "such as host1:8080");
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
            NodeExitCode.Port,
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
        Assert.Equal((int)NodeExitCode.Store, (await JoinAsync(token)).ExitCode);
        inTheWay.Delete();

        AssertSucceeded(await JoinAsync(token));

        Assert.Null(first.Config.Trust!.Check((await newcomer.LoadAsync()).Trust!.Certificate).Refusal);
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
            shown => first.Config.Trust!.Check(shown).Refusal,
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
    public async Task A_node_that_missed_a_CA_rotation_learns_of_newer_nodes()
    {
        await using var later = new TestMachine("later");
        AssertSucceeded(await JoinAsync(await first.InviteAsync()));
        var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        var folder = new TrustFolder(newcomer.TrustFile(""), [], CertificateAuthority.Lifetime, clock);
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

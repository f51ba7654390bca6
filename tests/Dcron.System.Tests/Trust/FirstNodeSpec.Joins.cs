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
        var line = Done(await first.DcronAsync("node invite")).TrimEnd().Split(' ');
        await using var second = new TestMachine("second");

        Assert.Equal(["dcrond", "join", first.Address], line[..^1]);
        Assert.Matches("(?s)has joined.*as executor, api.*dcrond --config", Done(await second.JoinAsync(line[2], line[3])));
        Assert.Matches("already belongs to node second of this cluster; nothing was changed", Done(await second.JoinAsync(line[2], line[3])));
        Assert.Equal("4s", (await second.LoadAsync()).Hocon.GetString("dcron.executor.warrant"));
        Assert.False(File.Exists(second.TrustFile("authority.pem")));
        Assert.Matches("second.*unused", Done(await first.DcronAsync("node certificates")));
        Refused(await next.JoinAsync(line[2], line[3]), NodeExitCode.Refused, "was already used by node second.*dcron node invite");
    }

    [Theory]
    [InlineData(null)]
    [InlineData("LANG")]
    public async Task A_joined_node_gives_jobs_a_minimal_environment_by_default(string? chosen)
    {
        Done(await JoinAsync(await first.InviteAsync(), chosen is null ? [] : ["--set", $"{InheritedVariables.Key}={chosen}"]));

        Assert.Equal(chosen is null ? InheritedVariables.Minimal : [chosen], (await next.LoadAsync()).Hocon.GetStringList(InheritedVariables.Key));
    }

    [Fact]
    public async Task A_joined_node_adopts_commands_where_the_platform_supports_it()
    {
        Done(await JoinAsync(await first.InviteAsync()));

        Assert.Equal(OperatingSystem.IsWindows() ? "kill" : "adopt", (await next.LoadAsync()).Hocon.GetString("dcron.executor.orphans"));
    }

    [Fact]
    public async Task A_failed_join_reports_the_cause_and_leaves_the_invitation_valid()
    {
        var good = await first.InviteAsync();
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var elsewhere = $"akka.remote.dot-netty.tcp.public-port={((IPEndPoint)closed.LocalEndPoint!).Port}";

        Refused(await JoinAsync(good[..40]), NodeExitCode.Usage, "truncated");
        Refused(await JoinAsync(node.Token), NodeExitCode.Usage, "not an invitation");
        Refused(await JoinAsync(Token.New(Token.Join, Fingerprints.Of("other"u8)).Text), NodeExitCode.Refused, "another cluster.*Nothing was sent");
        Refused(await JoinAsync(Token.New(Token.Join, first.Config.Trust!.Fingerprint).Text), NodeExitCode.Refused, "Unknown invitation");
        Refused(await next.JoinAsync("127.0.0.1", good), NodeExitCode.Usage, "such as host1:8080");
        Refused(await next.JoinAsync(closed.LocalEndPoint.ToString()!, good), NodeExitCode.Unreachable, "is unreachable");
        Refused(await JoinAsync(good, "--set", elsewhere), NodeExitCode.Refused, "cannot reach the new node.*--address");
        Refused(await JoinAsync(good, "--set", $"dcron.http.port={first.HttpPort}"), NodeExitCode.Port, "in use.*dcron.http.port");
        Refused(await JoinAsync(good, "--set", "akka.cluster.roles=scheduler"), NodeExitCode.Refused, "not scheduler");
        Refused(await next.DcrondAsync(["join", first.Address, good, "--name", "first", "--replace", .. next.Own]),
            NodeExitCode.Refused, "already used.*--name");
        next.Clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddDays(-1));
        Refused(await JoinAsync(good), NodeExitCode.Refused, "clock is .* behind");

        next.Clock = TimeProvider.System;
        Done(await JoinAsync(good));
    }

    [Fact]
    public async Task Refuses_an_invitation_that_has_expired()
    {
        var made = await first.JsonAsync("node invite --for 1s");
        var end = made.GetProperty("expiresAt").GetDateTimeOffset();
        await first.UntilAsync("is past the invitation's end", () => Task.FromResult(TimeProvider.System.GetUtcNow() > end));

        Refused(await JoinAsync(made.GetProperty("token").GetString()!), NodeExitCode.Refused, "expired at.*dcron node invite");
    }

    [Fact]
    public async Task A_join_can_be_retried_after_failing_to_save_the_response()
    {
        var token = await first.InviteAsync();
        var inTheWay = Directory.CreateDirectory(Path.Combine(next.Data, "node.conf.new"));
        Assert.Equal((int)NodeExitCode.Store, (await JoinAsync(token)).ExitCode);
        inTheWay.Delete();

        Done(await JoinAsync(token));

        Assert.Null(first.Config.Trust!.Check((await next.LoadAsync()).Trust!.Certificate).Refusal);
    }

    [Fact]
    public async Task Join_leaves_a_node_of_another_cluster_unchanged()
    {
        Done(await next.InitAsync());

        Assert.Matches("of another cluster.*nothing was changed", (await JoinAsync(await first.InviteAsync())).Error);
    }

    [Fact]
    public async Task Renews_a_certificate_for_the_key_holder_until_the_node_is_replaced()
    {
        await using TestMachine old = new("twin"), anew = new("twin");
        Done(await old.JoinAsync(first.Address, await first.InviteAsync()));
        using var stranger = CertificateAuthority.NewKey();
        using var signer = new SignerClient(first.Address, shown => first.Config.Trust!.Check(shown).Refusal, TimeSpan.FromMinutes(1));

        var own = (await RenewAsync(old, "twin.example")).Certificate;
        Assert.True(own.MatchesHostname("twin.example"));
        var unsigned = RenewRequest.Of(stranger, []) with { Key = NodeKeys.Of(own) };
        Assert.Matches("not signed", (await Assert.ThrowsAsync<StartException>(() => signer.PostAsync<Issued>(JoinProtocol.Renew, unsigned, default))).Message);

        Done(await anew.JoinAsync(first.Address, await first.InviteAsync(), "--replace"));
        Assert.Matches("was revoked", (await Assert.ThrowsAsync<TrustException>(() => RenewAsync(old, "other.example"))).Message);
    }

    [Fact]
    public async Task A_node_that_missed_a_CA_rotation_learns_of_newer_nodes()
    {
        await using var later = new TestMachine("later");
        Done(await JoinAsync(await first.InviteAsync()));
        var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        var folder = new TrustFolder(next.TrustFile(""), [], CertificateAuthority.Lifetime, clock);
        folder.Follow(folder.Trust.Present.Cluster with { WantsAuthority = true, Version = folder.Trust.Present.Cluster.Version + 1 });
        Done(await later.JoinAsync(first.Address, await first.InviteAsync()));

        await folder.RefreshAsync(CancellationToken.None);
        clock.Advance(TimeSpan.FromMinutes(1));
        await folder.RefreshAsync(CancellationToken.None);

        Assert.NotNull(folder.Trust.Present.Cluster.Named("later"));
    }

    private static async Task<NodeTrust> RenewAsync(TestMachine machine, string address)
    {
        var files = (await machine.LoadAsync("--data-dir", machine.Data, "--set", $"dcron.trust.addresses={address}")).TrustFiles!;
        Assert.True(await files.RefreshAsync(CancellationToken.None));
        return files.Trust;
    }

    private Task<CliRun> JoinAsync(string token, params string[] more) => next.JoinAsync(first.Address, token, more);

    private void Refused(CliRun run, NodeExitCode code, string said)
    {
        Assert.Matches(said, run.Error);
        Assert.Equal((int)code, run.ExitCode);
        Assert.False(Directory.Exists(next.Data));
    }
}

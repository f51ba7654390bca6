using Dcron.Core.Primitives;
using Dcron.Core.Trust;
using Dcron.Node.Hocon;

namespace Dcron.Node.Tests.Containers;

public sealed class CertifySpec : IDisposable
{
    private readonly Deployment deployment = new("compose");

    private string Folder => deployment.PathOf("certificates");

    [Fact]
    public async Task A_second_run_renews_the_certificate_with_the_same_CA_and_key()
    {
        await deployment.CertifyAsync("scheduler-1");
        var before = (await deployment.CreateComposeContainer("scheduler-1").LoadAsync()).Trust!;
        await deployment.CertifyAsync("scheduler-1");
        var after = (await deployment.CreateComposeContainer("scheduler-1").LoadAsync()).Trust!.Certificate;

        Assert.NotEqual(before.Certificate.SerialNumber, after.SerialNumber);
        Assert.Equal(NodeKeys.ExportPublicKey(before.Certificate), NodeKeys.ExportPublicKey(after));
        Assert.Null(before.VerifyPeerCertificate(after).RefusalReason);
    }

    [Fact]
    public async Task Does_not_create_a_new_CA_when_the_CA_key_is_missing()
    {
        await deployment.CertifyAsync("a");
        File.Delete(Path.Combine(Folder, "authority.pem"));

        Assert.Contains("authority.pem is missing", (await Deployment.RunDcrondAsync(["certify", Folder, "b"])).Error);
        Assert.Equal(2, Directory.GetFiles(Folder).Length);
    }

    [Fact]
    public async Task Node_keys_are_world_readable_only_inside_a_private_directory()
    {
        if (OperatingSystem.IsWindows())
            return;
        await deployment.CertifyAsync("a");
        File.SetUnixFileMode(Folder, File.GetUnixFileMode(Folder) | UnixFileMode.OtherExecute);
        await deployment.CertifyAsync("b");

        foreach (var name in (string[])["a", "b", "authority"])
            Assert.Equal(
                name == "a",
                File.GetUnixFileMode(Path.Combine(Folder, $"{name}.pem")).HasFlag(UnixFileMode.OtherRead)
            );
    }

    [Theory]
    [InlineData("../up")]
    [InlineData("*")]
    [InlineData("127.0.0.1")]
    [InlineData("authority")]
    [InlineData("good-*")]
    [InlineData("--address=two words")]
    public async Task Writes_nothing_if_any_name_is_invalid(string wrong)
    {
        Assert.Equal(
            NodeExitCode.UsageError,
            (await Deployment.RunDcrondAsync(["certify", Folder, "good", wrong])).Code
        );
        Assert.False(Directory.Exists(Folder));
    }

    [Theory]
    [InlineData("dcron.node.name=scheduler-1", "which was issued to executor-*")]
    [InlineData("dcron.node.connection=auto", "only linked executors")]
    [InlineData("dcron.trust.nodes.\"executor-*\"=executor,api", "only linked executors")]
    public async Task A_shared_certificate_is_valid_only_for_linked_executors_with_a_matching_name(
        string setting,
        string problem
    )
    {
        await deployment.CertifyAsync("executor-*");

        var refused = await Assert.ThrowsAsync<ConfigException>(() =>
            deployment.CreateComposeContainer("executor").LoadAsync(setting)
        );

        Assert.Contains(problem, string.Concat(refused.Problems));
    }

    [Fact]
    public async Task A_wildcard_certificate_is_not_valid_for_nodes_with_other_roles_or_for_joined_nodes()
    {
        await deployment.CertifyAsync("executor-*");
        var shared = (
            await deployment.CreateComposeContainer("executor").LoadAsync("dcron.trust.nodes.executor-boss=api")
        )
            .Trust!
            .Identity;

        Assert.Equal(
            (true, false, false),
            (
                shared.AllowsNodeName("executor-7"),
                shared.AllowsNodeName("executor-boss"),
                shared.AllowsNodeName("executors")
            )
        );
        Assert.False(new NodeIdentity("c1", "executor-*", ["executor"]).AllowsNodeName("executor-7"));
    }

    [Fact]
    public async Task A_shared_certificate_contains_no_server_names()
    {
        await deployment.CertifyAsync("executor-*", "--address=cron.example.org");
        var shared = (await deployment.CreateComposeContainer("executor").LoadAsync()).Trust!.Certificate;

        Assert.DoesNotContain(["cron.example.org", "localhost", "127.0.0.1"], host =>
            NodeCredentials.MatchesHost(shared, host)
        );
    }

    [Fact]
    public void Keeps_the_newest_shared_certificate_when_a_node_later_reports_an_older_one()
    {
        var now = DateTimeOffset.UnixEpoch;
        var renewed = RecordCertificate(
            RecordCertificate(new TrustState(new ClusterTrust("own", 0, "", []), [], []), "old", 1),
            "new",
            2
        );

        Assert.Equal("new", Assert.Single(renewed.Cluster.Nodes).Key);
        Assert.Same(renewed, RecordCertificate(renewed, "old", 1));

        TrustState RecordCertificate(TrustState state, string key, int days) =>
            TrustRules.RecordNodeReport(
                state,
                new TrustedNode("executor-*", key, ["executor"], "", ""),
                new SeenCertificate(key, key, "ca", now.AddDays(days), "ca"),
                now
            );
    }

    public void Dispose() => deployment.Dispose();
}

using Dcron.Core.Primitives;
using Dcron.Core.Trust;
using Dcron.Node.Hocon;

namespace Dcron.Node.Tests.Containers;

public sealed class CertifySpec : IDisposable
{
    private readonly Deployment deployment = new("compose");

    private string Folder => deployment.PathOf("certificates");

    [Fact]
    public async Task Run_again_it_renews_with_the_same_authority_and_key()
    {
        await deployment.CertifyAsync("scheduler-1");
        var before = (await deployment.Service("scheduler-1").LoadAsync()).Trust!;
        await deployment.CertifyAsync("scheduler-1");
        var after = (await deployment.Service("scheduler-1").LoadAsync()).Trust!.Certificate;

        Assert.NotEqual(before.Certificate.SerialNumber, after.SerialNumber);
        Assert.Equal(NodeKeys.Of(before.Certificate), NodeKeys.Of(after));
        Assert.Null(before.Check(after).Refusal);
    }

    [Fact]
    public async Task Without_the_key_of_its_authority_it_makes_no_other()
    {
        await deployment.CertifyAsync("a");
        File.Delete(Path.Combine(Folder, "authority.pem"));

        Assert.Contains("authority.pem is missing", (await Deployment.DcrondAsync(["certify", Folder, "b"])).Error);
        Assert.Equal(2, Directory.GetFiles(Folder).Length);
    }

    [Fact]
    public async Task Keys_are_for_any_account_only_within_a_folder_that_no_other_may_enter()
    {
        if (OperatingSystem.IsWindows()) return;
        await deployment.CertifyAsync("a");
        File.SetUnixFileMode(Folder, File.GetUnixFileMode(Folder) | UnixFileMode.OtherExecute);
        await deployment.CertifyAsync("b");

        foreach (var name in (string[])["a", "b", "authority"])
            Assert.Equal(name == "a", File.GetUnixFileMode(Path.Combine(Folder, $"{name}.pem")).HasFlag(UnixFileMode.OtherRead));
    }

    [Theory]
    [InlineData("../up")]
    [InlineData("*")]
    [InlineData("127.0.0.1")]
    [InlineData("authority")]
    [InlineData("good-*")]
    [InlineData("--address=two words")]
    public async Task One_wrong_name_and_nothing_is_written(string wrong)
    {
        Assert.Equal(NodeExitCode.Usage, (await Deployment.DcrondAsync(["certify", Folder, "good", wrong])).Code);
        Assert.False(Directory.Exists(Folder));
    }

    [Theory]
    [InlineData("dcron.node.name=scheduler-1", "which was issued to executor-*")]
    [InlineData("dcron.node.connection=auto", "only linked executors")]
    [InlineData("dcron.trust.nodes.\"executor-*\"=executor,api", "only linked executors")]
    public async Task A_shared_certificate_is_for_linked_executors_of_its_name(string setting, string problem)
    {
        await deployment.CertifyAsync("executor-*");

        var refused = await Assert.ThrowsAsync<ConfigException>(() => deployment.Service("executor").LoadAsync(setting));

        Assert.Contains(problem, string.Concat(refused.Problems));
    }

    [Fact]
    public async Task A_shared_certificate_covers_no_name_with_other_roles_and_is_never_one_of_a_join()
    {
        await deployment.CertifyAsync("executor-*");
        var shared = (await deployment.Service("executor").LoadAsync("dcron.trust.nodes.executor-boss=api")).Trust!.Identity;

        Assert.Equal((true, false, false), (shared.Covers("executor-7"), shared.Covers("executor-boss"), shared.Covers("executors")));
        Assert.False(new NodeIdentity("c1", "executor-*", ["executor"]).Covers("executor-7"));
    }

    [Fact]
    public async Task A_shared_certificate_names_no_server()
    {
        await deployment.CertifyAsync("executor-*", "--address=cron.example.org");
        var shared = (await deployment.Service("executor").LoadAsync()).Trust!.Certificate;

        Assert.DoesNotContain(["cron.example.org", "localhost", "127.0.0.1"], host => NodeCredentials.Names(shared, host));
    }

    [Fact]
    public void Of_a_shared_certificate_the_newest_is_listed_whoever_reports_last()
    {
        var now = DateTimeOffset.UnixEpoch;
        var renewed = Note(Note(new TrustState(new ClusterTrust("own", 0, "", []), [], []), "old", 1), "new", 2);

        Assert.Equal("new", Assert.Single(renewed.Cluster.Nodes).Key);
        Assert.Same(renewed, Note(renewed, "old", 1));

        TrustState Note(TrustState book, string key, int days) =>
            TrustRules.Note(book, new TrustedNode("executor-*", key, ["executor"], "", ""), new SeenCertificate(key, key, "ca", now.AddDays(days), "ca"), now);
    }

    public void Dispose() => deployment.Dispose();
}

using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Managed;

namespace Dcron.Storage.Tests.Managed;

/// <summary>Tests a node's diagnoses of its managed etcd, without running etcd.</summary>
public sealed class StoreAdviceSpec
{
    [Theory]
    [InlineData("3.6.4", "3.5.16", true)]
    [InlineData("3.6.0-rc.1", "3.5.25", true)]
    [InlineData("3.6.4", "3.5", true)] // the format that release 0.2.0 stores
    [InlineData("3.6.4", "3.5.26", false)]
    [InlineData("3.6.4", "3.6.1", false)]
    [InlineData("3.5.26", "3.5.16", false)]
    [InlineData("3.6.4", "unknown", false)]
    public void Warns_about_an_upgrade_that_skips_the_required_patch_release(
        string program,
        string oldest,
        bool warns
    ) =>
        Assert.Equal(
            warns,
            new EtcdProgram("etcd", EtcdProgram.ParseVersion(program)!).GetUpgradeWarning(
                EtcdProgram.ParseVersion(oldest)
            )
                is not null
        );

    [Theory]
    [InlineData("no reason given", "The disk is full.", "The disk is full. etcd")]
    [InlineData("write wal: no space left on device", null, "Free up space")]
    [InlineData("walpb: crc mismatch", null, "delete")]
    public void Deleting_data_is_advised_only_when_the_disk_has_room(
        string crashMessage,
        string? diskProblem,
        string expected
    )
    {
        var advice = StoreReport.FormatCrashAdvice(
            $"etcd crashes ({crashMessage}).",
            diskProblem,
            new StoreFolder("data")
        );

        Assert.Contains(expected, advice, StringComparison.Ordinal);
        Assert.Equal(expected == "delete", advice.Contains("delete", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_client_certificate_is_loaded_once_per_renewal()
    {
        await using var node = new StoreNode("a");
        StoreSetup.SaveGrant(node.Config.Storage, StoreSetup.CreateInitialGrant());
        StoreCertificates.RenewIfNeeded(node.Folder, node.Settings.Host, node.GetUtcNow());
        var select = StoreCertificates.CreateClientOptions(node.Folder).LocalCertificateSelectionCallback!;
        var first = select(this, "", [], null, []);

        Assert.Same(first, select(this, "", [], null, []));
        StoreCertificates.RenewIfNeeded(node.Folder, node.Settings.Host, node.GetUtcNow().AddDays(70));
        Assert.NotEqual(first!.GetSerialNumberString(), select(this, "", [], null, [])!.GetSerialNumberString());
    }
}

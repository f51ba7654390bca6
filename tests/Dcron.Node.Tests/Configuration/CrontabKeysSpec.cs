using Dcron.Node.Configuration;

namespace Dcron.Node.Tests.Configuration;

public sealed class CrontabKeysSpec : IDisposable
{
    private readonly Loading loading = new();

    public void Dispose() => loading.Dispose();

    [Fact]
    public void Watches_nothing_by_default() => Assert.False(loading.Load().Crontabs.WatchesAny);

    // On a cronie system, detection would start files that an existing node has always ignored.
    [Fact]
    public void Behaves_like_Debians_cron_unless_another_is_chosen()
    {
        Assert.Equal("debian", ConfigLayers.References().Single(setting => setting.Path == "dcron.crontabs.flavor").Text);
        Assert.Equal("cronie", loading.Set("dcron.crontabs.flavor=cronie").Load().Crontabs.Flavor.Name);
    }

    [Fact]
    public void Makes_paths_absolute_and_warns_about_missing_ones()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs Linux");
        var config = loading.Set($"dcron.crontabs.system=[{loading.Folder}/, missing]", "dcron.crontabs.group=staging", "dcron.crontabs.sendmail=").Load();

        Assert.Equal([loading.Folder, Path.GetFullPath("missing")], config.Crontabs.System.AsEnumerable());
        Assert.True(config.Crontabs is { Group: "staging", Sendmail: null, Spool: null });
        Assert.Contains("missing (dcron.crontabs) does not exist", Assert.Single(config.Warnings), StringComparison.Ordinal);
        Assert.False(ConfigReload.IsReloadable("dcron.crontabs.system"));
    }

    [Theory]
    [InlineData("akka.cluster.roles=[scheduler]", "needs the executor role")]
    [InlineData("dcron.crontabs.file=missing", "does not exist")]
    [InlineData("dcron.crontabs.file=.", "is a directory")]
    [InlineData("dcron.crontabs.spool=jobs", "only users' crontabs")]
    public void Rejects_settings_that_cannot_work(string setting, string problem) =>
        Assert.Contains(loading.Set("dcron.crontabs.system=jobs", setting).Problems(), each => each.Contains(problem, StringComparison.Ordinal));
}

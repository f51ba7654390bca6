using Dcron.Core.Work;
using Dcron.Node.Configuration;

namespace Dcron.Node.Tests.Configuration;

public sealed class CrontabKeysSpec : IDisposable
{
    private readonly TestConfigLoader loading = new();

    public void Dispose() => loading.Dispose();

    [Fact]
    public void Watches_nothing_by_default() => Assert.False(loading.Load().Crontabs.WatchesAnyCrontab);

    // The flavor is not detected by default. On a cronie system, detection would make an existing node run crontab
    // files that it has always ignored.
    [Fact]
    public void Defaults_to_the_Debian_cron_flavor()
    {
        Assert.Equal("debian", loading.Load().Crontabs.Flavor.Name);
        Assert.True(
            loading.Set("dcron.crontabs.flavor=cronie").Load().Crontabs
                is { Flavor.Name: "cronie", SuggestedFlavor: null }
        );
    }

    [Theory]
    [InlineData("debian", false, "debian /var/spool/cron/crontabs")]
    [InlineData("debian", true, "cronie /var/spool/cron/crontabs")]
    [InlineData("fedora", false, "cronie /var/spool/cron")]
    [InlineData("suse", true, "suse /var/spool/cron/tabs")]
    public void Detects_the_cron_flavor_and_spool_directory(string id, bool hasCronie, string expected)
    {
        loading.Write("usr/lib/os-release", $"ID={id}\n");
        if (hasCronie)
            loading.Write("usr/bin/cronnext", "");

        var cron = SystemCron.Detect(loading.Folder);

        Assert.Equal(expected, $"{cron.Flavor.Name} {cron.SpoolDirectory}");
    }

    [Fact]
    public void Makes_paths_absolute_and_warns_about_missing_ones()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs Linux");
        var config = loading
            .Set(
                $"dcron.crontabs.system=[{loading.Folder}/, missing]",
                "dcron.crontabs.group=staging",
                "dcron.crontabs.sendmail="
            )
            .Load();

        Assert.Equal([loading.Folder, Path.GetFullPath("missing")], config.Crontabs.SystemPaths.AsEnumerable());
        Assert.True(config.Crontabs is { OnceGroupName: "staging", SendmailPath: null, SpoolDirectory: null });
        Assert.Contains(
            "missing (dcron.crontabs) does not exist",
            Assert.Single(config.Warnings),
            StringComparison.Ordinal
        );
        Assert.False(ConfigReload.IsReloadable("dcron.crontabs.system"));
    }

    [Theory]
    [InlineData("akka.cluster.roles=[scheduler]", "needs the executor role")]
    [InlineData("dcron.crontabs.file=missing", "does not exist")]
    [InlineData("dcron.crontabs.file=.", "is a directory")]
    [InlineData("dcron.crontabs.spool=jobs", "only users' crontabs")]
    public void Rejects_invalid_crontab_settings(string setting, string problem) =>
        Assert.Contains(loading.Set("dcron.crontabs.system=jobs", setting).Problems(), each =>
            each.Contains(problem, StringComparison.Ordinal)
        );
}

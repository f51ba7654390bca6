using Dcron.Actors.Executor;
using Dcron.Application.Health;
using Dcron.Core.Crontabs;
using Dcron.Core.Work;

namespace Dcron.Application.Tests.Health;

public sealed class CronCheckSpec
{
    [Fact]
    public void Reports_the_configured_cron_flavor() =>
        Assert.Equal(
            "Ok: This node runs crontabs as cronie does",
            Check(new CrontabSettings { Flavor = CronFlavor.Cronie })
        );

    [Fact]
    public void Suggests_the_cron_flavor_of_the_host_system() =>
        Assert.Equal(
            "Advice: This node runs crontabs as Debian's cron does, but its system has Ubuntu's cron",
            Check(new CrontabSettings { SuggestedFlavor = CronFlavor.Ubuntu })
        );

    [Fact]
    public void Reports_a_crontab_file_that_is_skipped_for_its_name() =>
        Assert.Matches("^Advice: .* skips /etc/cron.d/a.cron$", Check(new CrontabSettings(), "/etc/cron.d/a.cron"));

    private static string Check(CrontabSettings settings, params string[] misnamed)
    {
        using var crontabs = new NodeCrontabs { Settings = settings };
        crontabs.PublishScan(WatchedCrontabs.None with { MisnamedFiles = [.. misnamed] });
        var finding = Assert.Single(NodeChecks.CheckCrontabs(crontabs, hidesCause: false));
        return $"{finding.Severity}: {finding.Cause}";
    }
}

using Dcron.Runners.Shell.Shim;

namespace Dcron.Runners.Tests.Shell;

public sealed class SystemdServiceSpec
{
    [Theory]
    [InlineData("0::/system.slice/dcrond.service", "dcrond.service", false)]
    [InlineData("0::/system.slice/dcrond.service/dcrond", "dcrond.service", false)]
    [InlineData("0::/system.slice/system-dcrond.slice/dcrond@eu.service", "dcrond@eu.service", false)]
    [InlineData("0::/user.slice/user-1000.slice/user@1000.service/app.slice/dcrond.service", "dcrond.service", true)]
    [InlineData("5:memory:/other.service|1:name=systemd:/system.slice/dcrond.service", "dcrond.service", false)]
    [InlineData("1:name=systemd:/system.slice/dcrond.service|0::/", "dcrond.service", false)]
    [InlineData("9:name=systemd:/|0::/system.slice/dcrond.service", "dcrond.service", false)]
    public void Finds_the_unit_in_the_cgroup_path(string lines, string unit, bool isOfUser) =>
        Assert.Equal(new SystemdService(unit, isOfUser), SystemdService.FindInCgroupLines(lines.Split('|')));

    [Theory]
    [InlineData("")]
    [InlineData("0::/")]
    [InlineData("0::/user.slice/user-0.slice/session-3.scope")]
    [InlineData("0::/system.slice/docker-1a2b.scope")]
    [InlineData("5:memory:/system.slice/dcrond.service")]
    public void Finds_no_unit_outside_a_service(string lines) =>
        Assert.Null(SystemdService.FindInCgroupLines(lines.Split('|')));
}

using System.Collections;
using System.Runtime.Versioning;
using Dcron.Core.Work;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Shell;

[UnsupportedOSPlatform("windows")]
public sealed class LaunchSpec
{
    public LaunchSpec() => Assert.SkipWhen(OperatingSystem.IsWindows(), "needs Unix accounts");

    private static Account NodeAccount => Account.FindNodeUser()!;

    [Fact]
    public void Sets_the_standard_cron_variables_if_the_node_lacks_them()
    {
        var environment = CreateLaunch(new ShellWork { Command = "date" }).Environment;

        Assert.Equal(
            (NodeAccount.Home, NodeAccount.Name, NodeAccount.Name, "/bin/sh"),
            (environment["HOME"], environment["USER"], environment["LOGNAME"], environment["SHELL"])
        );
    }

    [Fact]
    public void Keeps_variables_inherited_from_the_node() =>
        Assert.Equal(
            "/srv",
            CreateLaunch(new ShellWork { Command = "date" }, new Hashtable { ["HOME"] = "/srv" }).Environment["HOME"]
        );

    [Fact]
    public void Starts_in_the_home_directory_if_the_working_directory_is_a_tilde()
    {
        var home = Directory.Exists(NodeAccount.Home) ? NodeAccount.Home : "/";

        Assert.Equal(home, CreateLaunch(new ShellWork { Command = "date", WorkingDirectory = "~" }).WorkingDirectory);
        Assert.Equal(Environment.CurrentDirectory, CreateLaunch(new ShellWork { Command = "date" }).WorkingDirectory);
    }

    [Fact]
    public void A_working_directory_under_the_home_directory_must_exist()
    {
        var work = new ShellWork { Command = "date", WorkingDirectory = "~/." };

        if (Directory.Exists(NodeAccount.Home))
            Assert.Equal(
                Path.GetFullPath(NodeAccount.Home).TrimEnd('/'),
                CreateLaunch(work).WorkingDirectory.TrimEnd('/')
            );
        else
            Assert.Contains(
                "does not exist",
                Assert.Throws<CannotStartException>(() => CreateLaunch(work)).Message,
                StringComparison.Ordinal
            );
    }

    private static Launch CreateLaunch(ShellWork work, Hashtable? node = null) =>
        Launch.Create(work, Runs.Create(work), new NodeEnvironment(node ?? []));
}

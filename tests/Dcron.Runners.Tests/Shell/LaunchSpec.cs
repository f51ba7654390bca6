using System.Collections;
using System.Runtime.Versioning;
using Dcron.Core.Work;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;
using Dcron.Runners.Shell.Shim;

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

    [Theory]
    [InlineData("/usr", null, "/usr")]
    [InlineData("/usr", "bin", "/usr/bin")]
    [InlineData("/renamed-since", null, ".")]
    public void Uses_the_path_that_the_node_started_in_while_it_exists(string start, string? asked, string expected)
    {
        var work = new ShellWork { Command = "date", WorkingDirectory = asked };
        var node = new NodeEnvironment(new Hashtable()) { StartDirectory = start };

        Assert.Equal(Path.GetFullPath(expected), Launch.Create(work, Runs.Create(work), node).WorkingDirectory);
    }

    [Fact]
    public async Task Reports_that_the_program_of_the_node_has_moved()
    {
        var options = new ShimOptions(["/moved/dcrond", "shim"], "n1", default, null, IsAdoptionEnabled: false);
        var launcher = new ShimLauncher(options, TimeProvider.System, _ => { }, _ => { });

        var fault = await Assert.ThrowsAsync<CannotStartException>(launcher.StartAsync);

        Assert.Contains("'/moved/dcrond' was moved or deleted", fault.Message, StringComparison.Ordinal);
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

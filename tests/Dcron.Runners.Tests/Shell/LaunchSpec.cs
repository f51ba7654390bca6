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

    private static Account Own => Account.FindNodesOwn()!;

    [Fact]
    public void Gives_a_command_what_cron_gives_it_also_from_a_node_that_has_none_of_it()
    {
        var environment = Of(new ShellWork { Command = "date" }).Environment;

        Assert.Equal((Own.Home, Own.Name, Own.Name, "/bin/sh"), (environment["HOME"], environment["USER"], environment["LOGNAME"], environment["SHELL"]));
    }

    [Fact]
    public void Leaves_alone_what_the_node_has() => Assert.Equal("/srv", Of(new ShellWork { Command = "date" }, new Hashtable { ["HOME"] = "/srv" }).Environment["HOME"]);

    [Fact]
    public void Begins_in_the_home_folder_where_the_job_says_so()
    {
        var home = Directory.Exists(Own.Home) ? Own.Home : "/";

        Assert.Equal(home, Of(new ShellWork { Command = "date", WorkingDirectory = "~" }).WorkingDirectory);
        Assert.Equal(Environment.CurrentDirectory, Of(new ShellWork { Command = "date" }).WorkingDirectory);
    }

    [Fact]
    public void A_folder_below_the_home_folder_has_no_fallback()
    {
        var work = new ShellWork { Command = "date", WorkingDirectory = "~/." };

        if (Directory.Exists(Own.Home)) Assert.Equal(Path.GetFullPath(Own.Home).TrimEnd('/'), Of(work).WorkingDirectory.TrimEnd('/'));
        else Assert.Contains("does not exist", Assert.Throws<CannotStartException>(() => Of(work)).Message, StringComparison.Ordinal);
    }

    private static Launch Of(ShellWork work, Hashtable? node = null) => Launch.Of(work, Runs.Of(work), new NodeEnvironment(node ?? []));
}

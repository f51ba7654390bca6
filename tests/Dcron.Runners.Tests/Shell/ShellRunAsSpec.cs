using System.Runtime.Versioning;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Shell;

[UnsupportedOSPlatform("windows")]
public sealed class ShellRunAsSpec
{
    private readonly ShellRunner runner = new();

    public ShellRunAsSpec() =>
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.UserName == "root", "needs root on Linux");

    [Fact]
    public async Task Runs_the_command_as_the_user_with_that_users_groups_and_environment()
    {
        var run = Runs.Create(
            new ShellWork { Command = "id -un; id -gn; id -Gn; echo $HOME $USER $LOGNAME $SHELL; pwd", User = "daemon" }
        );
        Assert.Equal(RunEnd.Succeeded(0), await Runs.RunToEndAsync(runner, run));
        Assert.Equal("daemon\ndaemon\ndaemon\n/usr/sbin daemon daemon /bin/sh\n/usr/sbin\n", run.Output.ToText());
    }

    [Fact]
    public void Detects_the_BusyBox_setpriv_which_cannot_change_the_user()
    {
        var folder = Directory.CreateTempSubdirectory("setpriv-");
        try
        {
            var busybox = Path.Combine(folder.FullName, "busybox");
            var link = Path.Combine(folder.FullName, "setpriv");
            File.WriteAllText(busybox, "");
            File.CreateSymbolicLink(link, busybox);
            Assert.True(RunAs.IsBusyBoxLink(link));
            Assert.False(RunAs.IsBusyBoxLink(busybox));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task Another_users_command_can_open_dev_stdin_dev_stdout_and_dev_stderr()
    {
        var run = Runs.Create(
            new ShellWork
            {
                Command = "cat /dev/stdin > /dev/stdout; echo err > /dev/stderr",
                Stdin = "in\n",
                User = "daemon",
            }
        );
        Assert.Equal(RunEnd.Succeeded(0), await Runs.RunToEndAsync(runner, run));
        Assert.Equal("in\nerr\n", run.Output.ToText());
    }

    [Fact]
    public async Task Starts_in_the_root_directory_if_the_home_directory_does_not_exist()
    {
        var run = Runs.Create(new ShellWork { Command = "id -un; pwd", User = "nobody" });
        Assert.Equal(RunEnd.Succeeded(0), await Runs.RunToEndAsync(runner, run));
        Assert.Equal("nobody\n/\n", run.Output.ToText());
    }

    [Fact]
    public async Task Sets_the_environment_also_for_the_nodes_own_user()
    {
        var run = Runs.Create(new ShellWork { Command = "id -un; echo $HOME $LOGNAME; pwd", User = "root" });
        Assert.Equal(RunEnd.Succeeded(0), await Runs.RunToEndAsync(runner, run));
        Assert.Equal("root\n/root root\n/root\n", run.Output.ToText());
    }

    [Theory]
    [InlineData(3)]
    [InlineData(126)]
    [InlineData(127)]
    public async Task Reports_the_exit_code_of_another_users_command(int code) =>
        Assert.Equal(
            RunEnd.Failed($"exit code {code}", code),
            await Runs.RunToEndAsync(runner, Runs.Create(new ShellWork { Command = $"exit {code}", User = "nobody" }))
        );

    [Fact]
    public async Task Reports_the_signal_that_killed_another_users_command() =>
        Assert.Equal(
            RunEnd.Failed("killed by SIGABRT"),
            await Runs.RunToEndAsync(runner, Runs.Create(new ShellWork { Command = "kill -ABRT $$", User = "nobody" }))
        );

    [Fact]
    public async Task Reports_that_the_user_may_not_execute_the_program()
    {
        var file = Path.GetTempFileName();
        try
        {
            File.WriteAllText(file, "#!/bin/sh\n");
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute);
            var end = await Runs.RunToEndAsync(
                runner,
                Runs.Create(new ShellWork { Arguments = [file], User = "nobody" })
            );
            Assert.Equal((Outcome.Failed, null), (end.Outcome, end.ExitCode));
            Assert.StartsWith("not started as 'nobody': ", end.Reason, StringComparison.Ordinal);
            Assert.Contains(file, end.Reason, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Fact]
    public async Task Passes_arguments_verbatim()
    {
        var run = Runs.Create(
            new ShellWork { Arguments = ["printf", "%s|", "a b", "$HOME", "-c", "é"], User = "nobody" }
        );
        Assert.Equal(RunEnd.Succeeded(0), await Runs.RunToEndAsync(runner, run));
        Assert.Equal("a b|$HOME|-c|é|", run.Output.ToText());
    }

    [Fact]
    public async Task Drops_all_root_capabilities()
    {
        var run = Runs.Create(
            new ShellWork { Command = "grep -E 'Cap(Inh|Prm|Eff|Amb)' /proc/self/status", User = "nobody" }
        );
        Assert.Equal(RunEnd.Succeeded(0), await Runs.RunToEndAsync(runner, run));
        Assert.All(run.Output.ToText().Trim().Split('\n'), line =>
            Assert.EndsWith("\t0000000000000000", line, StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Stops_another_users_command_with_SIGTERM()
    {
        using var stop = new CancellationTokenSource();
        var run = Runs.Create(new ShellWork { Command = "echo ready; sleep 600", User = "nobody" });
        var ending = Runs.RunToEndAsync(runner, run, stop.Token);
        await Runs.Until(() => run.Output.BytesWritten > 0, "the job is ready");
        await stop.CancelAsync();
        Assert.Equal(RunEnd.Failed("killed by SIGTERM when it was stopped"), await ending);
    }
}

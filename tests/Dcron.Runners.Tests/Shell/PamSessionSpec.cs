using System.Runtime.Versioning;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Shell;

[SystemTest]
[UnsupportedOSPlatform("windows")]
public sealed class PamSessionSpec : IDisposable
{
    private static readonly CronLaunch DefaultCronLaunch = new();

    private readonly PamMachine machine = new();

    public void Dispose() => machine.Dispose();

    [Fact]
    public async Task Applies_limits_priority_umask_and_login_uid()
    {
        var limits = machine.Node.Write("limits", "daemon - nproc 200\ndaemon - nofile 512\ndaemon - priority 19\n");
        machine.WriteService(
            $"session required pam_limits.so conf={limits}\nsession required pam_umask.so umask=0077\nsession required pam_loginuid.so"
        );

        var output = await RunAndGetOutputAsync(
            PamWork("id -un; id -Gn; ulimit -u; ulimit -Hn; nice; umask; pwd; cat /proc/self/loginuid") with
            {
                Shell = "/bin/bash",
            }
        );

        Assert.Equal("daemon\ndaemon\n200\n512\n19\n0077\n/usr/sbin\n1", output);
    }

    [Fact]
    public async Task Runs_a_command_under_PAM_limits_that_are_too_low_for_the_dotnet_runtime()
    {
        var limits = machine.Node.Write(
            "limits",
            "daemon - as 32768\ndaemon - data 4096\ndaemon - nofile 16\ndaemon - fsize 1\ndaemon - stack 256\n"
        );
        machine.WriteService(
            $"session required pam_limits.so conf={limits}\n{WritePamEnvironment("LATER=module")}\n{machine.WriteSessionHook("echo $PAM_TYPE >>log")}"
        );

        Assert.Equal(
            "32768\n4096\n16\nmodule\n",
            await RunAndGetOutputAsync(PamWork("ulimit -Hv; ulimit -Hd; ulimit -Hn; echo $LATER"))
        );
        await UntilSessionClosedAsync();
    }

    [Fact]
    public async Task Keeps_a_session_limit_that_is_lower_than_the_nodes()
    {
        machine.WriteService($"session required pam_limits.so conf={machine.Node.Write("limits", "daemon - cpu 1\n")}");
        var run = Runs.Create(PamWork("ulimit -t; ulimit -d")) with
        {
            Rules = machine.Node.CreateRules("limits { cpu-time = 1h, memory = 64MiB }"),
        };

        Assert.Equal(RunEnd.Succeeded(0), await Runs.RunToEndAsync(machine.Runner, run));
        Assert.Equal("60\n65536\n", run.Output.ToText());
    }

    [Fact]
    public async Task Puts_the_command_and_not_the_wrapper_into_the_cgroup()
    {
        machine.WriteService();
        machine.Node.Write("cgroup.controllers", "pids");
        machine.Node.Write("cgroup.procs", "");
        var work = PamWork("[ $(cat attempt-*/cgroup.procs) = $$ ] && cat") with
        {
            User = null,
            WorkingDirectory = machine.Node.Data,
            Stdin = "in\n",
        };
        var run = Runs.Create(work) with
        {
            Rules = machine.Node.CreateRules("limits { processes = 5, cgroup = \"DATA\" }"),
        };

        Assert.Equal(RunEnd.Succeeded(0), await Runs.RunToEndAsync(machine.Runner, run));
        Assert.Equal("in\n", run.Output.ToText());
    }

    [Fact]
    public async Task PAM_variables_override_node_variables_but_not_cron_or_job_variables()
    {
        machine.WriteService(WritePamEnvironment("APP_ENV=production\nOWN=pam\nPATH=/pam"));
        var work = PamWork("echo $APP_ENV $OWN $PATH ${DOTNET_gcServer-none}") with
        {
            Environment = ConfiguredNode.ParsePairs("OWN=job"),
        };

        Assert.StartsWith("production job /pam ", await RunAndGetOutputAsync(work), StringComparison.Ordinal);
        Assert.Equal("production job /usr/bin:/bin none\n", await RunAndGetOutputAsync(work, DefaultCronLaunch));
        Assert.Equal(
            "production job /pam none\n",
            await RunAndGetOutputAsync(work, DefaultCronLaunch with { Flavor = CronFlavor.Ubuntu })
        );
        Assert.Equal(
            "daemon /usr/bin:/bin:/usr/sbin:/sbin\n",
            await RunAndGetOutputAsync(
                PamWork("echo $USER $PATH"),
                DefaultCronLaunch with
                {
                    Flavor = CronFlavor.Cronie,
                }
            )
        );
    }

    [Fact]
    public async Task Like_cronie_does_not_start_a_line_with_an_inaccessible_home_directory()
    {
        machine.WriteService("");
        var work = PamWork("true") with { Environment = ConfiguredNode.ParsePairs("HOME=/nonexistent") };

        Assert.Equal(
            RunEnd.Succeeded(0),
            await Runs.RunToEndAsync(machine.Runner, Runs.Create(work) with { CronLaunch = DefaultCronLaunch })
        );
        var end = await Runs.RunToEndAsync(
            machine.Runner,
            Runs.Create(work) with
            {
                CronLaunch = DefaultCronLaunch with { Flavor = CronFlavor.Cronie },
            }
        );
        Assert.Contains("/nonexistent", end.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Advises_creating_a_PAM_service_file_if_the_default_service_denies_all_users()
    {
        machine.WriteService("account required pam_deny.so", "other");

        Assert.Contains(
            "create /etc/pam.d/dcron-cron",
            (await Runs.RunToEndAsync(machine.Runner, Runs.Create(PamWork("true")))).Reason,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("cron", "dcron-cron")]
    [InlineData("dcron-cron", "crond")]
    [InlineData("crond", "other")]
    public async Task Does_not_run_as_an_account_that_the_first_PAM_service_denies(string service, string later)
    {
        machine.WriteService(name: later);
        machine.WriteService(
            $"account required pam_access.so accessfile={machine.Node.Write("access", "-:daemon:cron\n")}",
            service
        );
        var run = Runs.Create(PamWork("echo ran")) with { CronLaunch = DefaultCronLaunch };

        var end = await Runs.RunToEndAsync(machine.Runner, run);

        Assert.StartsWith(
            $"not started: the account 'daemon' is expired or denied by the PAM service '{service}'",
            end.Reason,
            StringComparison.Ordinal
        );
        Assert.Equal("", run.Output.ToText());
    }

    [Fact]
    public async Task Does_not_run_if_the_PAM_session_cannot_be_opened()
    {
        machine.WriteService("session required pam_deny.so");
        Assert.StartsWith(
            "not started: the PAM service 'cron' could not open a session",
            (await RunToEndAsync(PamWork("true"))).Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Without_PAM_installed_watched_lines_still_run_but_other_PAM_jobs_fail()
    {
        Assert.Contains(
            "install PAM or remove 'pam'",
            (await RunToEndAsync(PamWork("true"))).Reason,
            StringComparison.Ordinal
        );
        Assert.Equal("daemon\n", await RunAndGetOutputAsync(PamWork("id -un"), DefaultCronLaunch));
    }

    [Fact]
    public async Task Passes_the_users_variables_to_no_root_process()
    {
        machine.WriteService(
            machine.WriteSessionHook("{ env; cat /proc/$PPID/environ; } >>seen; echo $PAM_TYPE >>log")
        );
        var work = PamWork("echo $DOTNET_STARTUP_HOOKS $LD_LIBRARY_PATH") with
        {
            Environment = ConfiguredNode.ParsePairs(
                "DOTNET_STARTUP_HOOKS=/of-the-user.dll",
                "LD_LIBRARY_PATH=/of-the-user"
            ),
        };

        Assert.Equal("/of-the-user.dll /of-the-user\n", await RunAndGetOutputAsync(work, DefaultCronLaunch));
        await UntilSessionClosedAsync();
        Assert.Contains("DCRON_PAM_WRAPPER", machine.Read("seen"), StringComparison.Ordinal);
        Assert.DoesNotContain("of-the-user", machine.Read("seen"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Enters_the_directory_and_finds_the_shell_as_the_user()
    {
        machine.WriteService();
        var hidden = Directory.CreateDirectory(Path.Combine(machine.Node.Data, "readable")).FullName;

        Assert.Equal(
            RunEnd.Failed(
                $"not started: the user 'daemon' cannot enter the working directory '{hidden}': Permission denied"
            ),
            await RunToEndAsync(PamWork("pwd") with { WorkingDirectory = hidden })
        );
        Assert.Matches(
            "^/(var/spool/cron)?\n$",
            await RunAndGetOutputAsync(
                PamWork("pwd") with
                {
                    Environment = ConfiguredNode.ParsePairs($"HOME={hidden}"),
                },
                DefaultCronLaunch
            )
        );
        Assert.Equal(
            RunEnd.Failed($"not started: '{hidden}/sh' could not be started as 'daemon': Permission denied"),
            await RunToEndAsync(
                PamWork("pwd") with
                {
                    Environment = ConfiguredNode.ParsePairs($"SHELL={hidden}/sh"),
                },
                DefaultCronLaunch
            )
        );
    }

    [Theory]
    [InlineData("exit 143", "exit code 143", 143)]
    [InlineData("kill -TERM $$", "killed by SIGTERM", null)]
    [InlineData("kill -PIPE $$", "killed by SIGPIPE", null)]
    public async Task Reports_the_exact_exit_code_or_signal(string command, string reason, int? code)
    {
        machine.WriteService();
        Assert.Equal(RunEnd.Failed(reason, code), await RunToEndAsync(PamWork(command)));
    }

    [Fact]
    public async Task The_command_inherits_the_standard_streams_but_not_the_control_channel_of_the_PAM_wrapper()
    {
        machine.WriteService();
        Assert.Equal(
            "in\n",
            await RunAndGetOutputAsync(
                PamWork("cat /dev/stdin >/dev/stderr; [ ! -e /proc/$$/fd/3 ]") with
                {
                    Stdin = "in\n",
                }
            )
        );
    }

    [Fact]
    public async Task Supervises_the_command_itself_and_closes_the_session_after_a_kill()
    {
        machine.WriteService(machine.WriteSessionHook("echo $PAM_TYPE >>log"));
        using var stop = new CancellationTokenSource();
        var pid = 0;
        var usage = (ResourceUsage?)null;
        var run = Runs.Create(PamWork("trap '' TERM; echo $$; sleep 600"), killGrace: TimeSpan.Zero) with
        {
            OnProcessStarted = its => pid = its,
            OnResourceUsage = used => usage = used,
        };
        var end = Runs.RunToEndAsync(machine.Runner, run, stop.Token);
        await Runs.Until(() => run.Output.BytesWritten > 0, "the command runs");
        Assert.Equal(($"{pid}\n", pid), (run.Output.ToText(), LibC.getsid(pid)));

        await stop.CancelAsync();

        Assert.StartsWith("killed by SIGKILL", (await end).Reason, StringComparison.Ordinal);
        Assert.NotNull(usage);
        await Runs.Until(() => !Session.HasProcesses(pid), "its processes have ended");
        await UntilSessionClosedAsync();
    }

    [Fact]
    public async Task Can_be_stopped_while_a_PAM_module_hangs()
    {
        machine.WriteService(machine.WriteSessionHook("echo waiting >log; exec tail --pid=$PPID -f /dev/null"));
        using var stop = new CancellationTokenSource();
        var end = Runs.RunToEndAsync(machine.Runner, Runs.Create(PamWork("true")), stop.Token);
        await Runs.Until(() => machine.Read("log") != "", "the module runs");

        await stop.CancelAsync();

        Assert.Equal(RunEnd.Failed("not started: it was stopped while its PAM session was being opened"), await end);
    }

    [Fact]
    public async Task Ends_a_command_whose_wrapper_is_killed()
    {
        machine.WriteService();
        Assert.Equal(
            RunEnd.Failed("killed by SIGKILL"),
            await RunToEndAsync(PamWork("kill -KILL $PPID; sleep 600") with { User = null })
        );
    }

    [Fact]
    public async Task Reports_why_the_wrapper_did_not_start()
    {
        var end = await Runs.RunToEndAsync(
            new ShellRunner { PamWrapperCommandLine = ["/bin/sh", "-c", "echo no runtime >&2; exit 131"] },
            Runs.Create(PamWork("true"))
        );
        Assert.Matches("^not started: the PAM wrapper failed .* no runtime$", end.Reason);
    }

    private static ShellWork PamWork(string command) =>
        new()
        {
            Command = command,
            User = "daemon",
            Pam = true,
        };

    private string WritePamEnvironment(string lines) =>
        $"session required pam_env.so conffile=/dev/null envfile={machine.Node.Write("environment", lines + "\n")}";

    private Task UntilSessionClosedAsync() =>
        Runs.Until(() => machine.Read("log") == "open_session\nclose_session\n", "the session is closed");

    private Task<RunEnd> RunToEndAsync(ShellWork work, CronLaunch? cron = null) =>
        Runs.RunToEndAsync(machine.Runner, Runs.Create(work) with { CronLaunch = cron });

    private async Task<string> RunAndGetOutputAsync(ShellWork work, CronLaunch? cron = null)
    {
        var run = Runs.Create(work) with { CronLaunch = cron };
        var end = await Runs.RunToEndAsync(machine.Runner, run);
        Assert.True(end == RunEnd.Succeeded(0), $"{end.Reason}: {run.Output.ToText()}");
        return run.Output.ToText();
    }
}

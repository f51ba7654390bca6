using System.Runtime.Versioning;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;

namespace Dcron.SystemTests.Adoption;

/// <summary>Runs a watched crontab line under the real <c>dcrond shim</c> and <c>dcrond pam</c>, with a temporary
/// /etc/pam.d in a private mount namespace.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class ShimCronSpec : IAsyncDisposable
{
    private readonly ShimMachine machine;

    public ShimCronSpec()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Account.NodeIsRoot, "needs root on Linux");
        machine = new ShimMachine();
        machine.Program =
        [
            "unshare",
            "--mount",
            "sh",
            "-c",
            "mount --bind \"$0\" /etc/pam.d && exec \"$@\"",
            Gates.Folder,
            .. TestProgram(),
        ];
        File.WriteAllText(Gates.PathOf("limits"), "root - as 65536\nroot - nofile 16\n");
        File.WriteAllText(
            Gates.PathOf("cron"),
            $"""
            auth required pam_permit.so
            account required pam_permit.so
            session required pam_limits.so conf={Gates.PathOf("limits")}
            session required pam_exec.so type=close_session /usr/bin/touch {Gates.PathOf("closed")}

            """
        );
        File.WriteAllText(
            Gates.PathOf("sendmail"),
            $"#!/bin/sh\ncat >'{Gates.PathOf("mail")}' && {Gates.OpenScript("mailed")}\n"
        );
        File.SetUnixFileMode(Gates.PathOf("sendmail"), UnixFileMode.UserRead | UnixFileMode.UserExecute);

        // Pass on the test's PATH, because the PATH of the PAM wrapper may not contain dotnet.
        string[] TestProgram() => ["env", $"PATH={Environment.GetEnvironmentVariable("PATH")}", .. machine.Program];
    }

    private Gates Gates => machine.Gates;

    public ValueTask DisposeAsync() => machine.DisposeAsync();

    [Fact]
    public async Task Mails_the_output_and_closes_the_PAM_session_while_the_node_is_down()
    {
        var first = await machine.StartAsync();
        first.Start(CreateCronRun($"ulimit -Hv; {Gates.Command("job", exitCode: 3)}"));
        await Gates.UntilBegunAsync("job");
        await first.CrashAsync();

        Gates.Open("job");

        await Gates.UntilOpenAsync("mailed");
        await Gates.UntilOpenAsync("closed");
        Assert.EndsWith(
            "\n\n65536\nbefore\nafter\n",
            await File.ReadAllTextAsync(Gates.PathOf("mail")),
            StringComparison.Ordinal
        );
        var end = await (await machine.StartAsync()).Follow("job").WaitForEndAsync();
        Assert.Equal((Outcome.Failed, 3), (end.Outcome, end.ExitCode));
    }

    [Fact]
    public async Task A_timeout_while_mailing_the_output_does_not_change_the_outcome()
    {
        await File.WriteAllTextAsync(Gates.PathOf("sendmail"), $"#!/bin/sh\n{Gates.Command("sendmail")}\n");
        var command = (await machine.StartAsync()).Start(CreateCronRun("echo full; exit 3"));
        await Gates.UntilBegunAsync("sendmail");

        command.Stop.StopForTimeout();
        Gates.Open("sendmail");

        var end = command.Stop.ApplyStopReason(await command.WaitForEndAsync());
        Assert.Equal((Outcome.Failed, 3), (end.Outcome, end.ExitCode));
    }

    [Fact]
    public async Task Kills_the_orphan_of_a_killed_shim_and_closes_its_PAM_session()
    {
        var node = await machine.StartAsync();
        var run = CreateCronRun(Gates.IgnoringSigterm("job"));
        var command = node.Start(run);
        await Gates.UntilBegunAsync("job");
        Assert.Equal(Gates.Pid("job"), new UnrecordedProcessFinder().Find(run.Attempt.Id)?.Pid);

        Gates.Signal(node.Shims.CurrentShimPid!.Value, LibC.SigKill);

        Assert.Equal(Outcome.Lost, (await command.WaitForEndAsync()).Outcome);
        await Gates.UntilEndedAsync("job");
        await Gates.UntilOpenAsync("closed");
    }

    private Run CreateCronRun(string command) =>
        ShimClient.CreateRun(
            "job",
            new ShellWork
            {
                Command = command,
                User = "root",
                Pam = true,
            }
        ) with
        {
            CronLaunch = new CronLaunch { SendmailProgram = Gates.PathOf("sendmail") },
        };
}

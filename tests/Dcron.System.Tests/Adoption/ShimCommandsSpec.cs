using System.Collections.Immutable;
using System.Globalization;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Limits;
using Dcron.Runners.Platform;
using Dcron.SystemTests.EndToEnd;
using Dcron.Testing.Processes;
using static Dcron.SystemTests.Adoption.ShimClient;

namespace Dcron.SystemTests.Adoption;

/// <summary>Tests that every part of a command and its result passes through a real shim. The supervisor's specs cover
/// the details.</summary>
public sealed class ShimCommandsSpec : IAsyncDisposable
{
    private readonly ShimMachine machine = new();

    private Gates Gates => machine.Gates;

    public ValueTask DisposeAsync() => machine.DisposeAsync();

    [Fact]
    public async Task Passes_arguments_directory_environment_and_stdin_and_decodes_and_marks_output()
    {
        var node = await machine.StartAsync();
        var variables = ImmutableSortedDictionary<string, string>.Empty.Add("EMPTY", "").Add("TEXT", "ö=\n");
        var large = new string('x', 200_000);
        (ShellWork Work, string Output)[] cases =
        [
            (new() { Arguments = ["printf", "%s|", "a b", "", "$HOME", "é"] }, "a b||$HOME|é|"),
            (new() { Command = "pwd", WorkingDirectory = Gates.Folder }, Gates.Folder + "\n"),
            (
                new()
                {
                    Command = "echo \"${EMPTY-unset}$TEXT$DCRON_ATTEMPT${DOTNET_GCgen0size-}\"",
                    Environment = variables,
                },
                "ö=\n1\n"
            ),
            (new() { Command = "cat", Stdin = large }, large),
            (new() { Command = "cat", Stdin = "" }, ""),
            (new() { Command = "cat" }, ""),
            (new() { Command = @"printf '\200 100'", OutputEncoding = "windows-1252" }, "€ 100"),
            (new() { Command = @"printf '\223\372\226\173'", OutputEncoding = "shift_jis" }, "日本"),
            (new() { Command = "echo oops >&2", MarkStderr = true }, "stderr: oops\n"),
            (new() { Command = "echo one; echo two >&2; echo three" }, "one\ntwo\nthree\n"),
        ];

        var started = cases.Select((one, i) => node.Start(CreateRun($"job-{i}", one.Work))).ToList();

        foreach (var (command, one) in started.Zip(cases))
            Assert.Equal((Outcome.Succeeded, 0, one.Output), await command.ResultAsync());
        Assert.Empty(node.Warnings);
    }

    [Fact]
    public async Task A_failure_reports_its_exit_code_signal_or_launch_error()
    {
        var node = await machine.StartAsync();

        Assert.Equal((Outcome.Failed, 3, ""), await node.Start("code", "exit 3").ResultAsync());
        Assert.Equal(
            (Outcome.Succeeded, 3, ""),
            await node.Start(CreateRun("listed", new ShellWork { Command = "exit 3", SuccessExitCodes = [3] }))
                .ResultAsync()
        );
        var signalled = await node.Start("signal", "kill -TERM $$").WaitForEndAsync();
        Assert.Equal(
            (Outcome.Failed, null, "killed by SIGTERM"),
            (signalled.Outcome, signalled.ExitCode, signalled.Reason)
        );
        // This error only shows when the shim tries to start the process.
        var tooLong = await node.Start("long", "true " + new string('x', 4_000_000)).WaitForEndAsync();
        Assert.Equal((Outcome.Failed, null), (tooLong.Outcome, tooLong.ExitCode));
        Assert.Matches("^not started: .*longer than the system allows", tooLong.Reason);
        Assert.Equal((Outcome.Succeeded, 0, ""), await node.Start("next", "true").ResultAsync());
    }

    [Fact]
    public async Task A_command_runs_as_its_user_and_can_open_its_standard_streams()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root");
        var node = await machine.StartAsync();
        var work = new ShellWork
        {
            Command = "id -un; cat /dev/stdin > /dev/stdout",
            Stdin = "in\n",
            User = "daemon",
        };

        Assert.Equal((Outcome.Succeeded, 0, "daemon\nin\n"), await node.Start(CreateRun("user", work)).ResultAsync());
    }

    [Fact]
    public async Task A_command_enters_its_cgroup_with_the_nodes_limits()
    {
        // An ordinary directory simulates the cgroup.
        var cgroup = Directory.CreateDirectory(Gates.PathOf("cgroup")).FullName;
        await File.WriteAllTextAsync(
            Path.Combine(cgroup, "cgroup.controllers"),
            "cpu memory pids\n",
            TestContext.Current.CancellationToken
        );
        Gates.Open("cgroup/cgroup.procs");
        machine.Rules = machine.Rules with
        {
            ParentCgroup = cgroup,
            Limits = new AttemptLimits(64 << 20, 150, TimeSpan.Zero, 20_000),
        };
        var node = await machine.StartAsync();

        // The command finds its own cgroup by its PID. Earlier attempt directories may remain, because a plain
        // directory, unlike a cgroup, cannot be removed while it has files.
        var enter = $"own=$(grep -lx $$ {cgroup}/attempt-*/cgroup.procs) && cd $(dirname $own)";
        var command = node.Start("limited", $"{enter} && grep -h . memory.max cpu.max pids.max");

        Assert.Equal((Outcome.Succeeded, 0, "67108864\n150000 100000\n20000\n"), await command.ResultAsync());
    }

    [Fact]
    public async Task The_notice_about_a_secret_that_is_too_short_to_mask_appears_once()
    {
        machine.WriteSecret("pin", "12");
        var node = await machine.StartAsync();

        var (_, _, output) = await node.Start(
                CreateRun("short", new ShellWork { Command = "cat", Stdin = "${secret:pin}" })
            )
            .ResultAsync();

        Assert.Matches(@"\A12\n\[the secret 'pin' has fewer than \d+ characters, and is not masked\]\n\z", output);
    }

    [Fact]
    public async Task A_command_inherits_neither_the_shims_socket_nor_its_pipes_nor_ignored_signals()
    {
        // Simulates a file that the runtime has open without close-on-exec at launch.
        machine.Program = ["sh", "-c", "exec \"$@\" 7</dev/null", "sh", .. machine.Program];
        var node = await machine.StartAsync();

        var descriptors = node.Start("descriptors", "ls /proc/$$/fd; true");
        var signals = node.Start(
            CreateRun("signals", new ShellWork { Arguments = ["grep", "SigIgn", "/proc/self/status"] })
        );

        Assert.Equal((Outcome.Succeeded, 0, "0\n1\n2\n"), await descriptors.ResultAsync());
        // Ignore the two signals above 31 that glibc reserves.
        Assert.Equal(
            0,
            long.Parse(
                (await signals.ResultAsync()).Output.Split('\t')[1],
                NumberStyles.HexNumber,
                CultureInfo.InvariantCulture
            ) & int.MaxValue
        );
    }

    [Fact]
    public async Task A_shim_has_its_own_session_and_survives_signals_meant_for_the_node()
    {
        var node = await machine.StartAsync();
        var command = node.Start("job", Gates.Command("job"));
        await Gates.UntilBegunAsync("job");
        var shim = Assert.Single(machine.Shims.Running);

        const int sigHup = 1;
        foreach (var signal in new[] { sigHup, Unix.Current.SigUsr1, Unix.Current.SigUsr2, LibC.SigTerm })
            Gates.Signal(shim, signal);
        Gates.Open("job");

        Assert.Equal((shim, shim), (Gates.ShimPid("job"), ProcessStat.Find(shim)?.SessionId));
        Assert.Equal((Outcome.Succeeded, 0, "before\nafter\n"), await command.ResultAsync());
    }

    [Fact]
    public async Task A_shim_refuses_to_run_without_a_node()
    {
        var run = await ProgramRun.RunDcrondAsync("shim");

        Assert.Equal((int)NodeExitCode.UsageError, run.ExitCode);
        Assert.Contains("cannot be run directly", run.Error, StringComparison.Ordinal);
    }
}

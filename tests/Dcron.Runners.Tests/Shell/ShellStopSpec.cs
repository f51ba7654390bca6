using System.Globalization;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Runners.Tests.Shell;

public sealed class ShellStopSpec : IDisposable
{
    private readonly ShellRunner runner = new();
    private readonly CancellationTokenSource stop = new();

    public ShellStopSpec() => Assert.SkipWhen(OperatingSystem.IsWindows(), "signals of Unix");

    public void Dispose() => stop.Dispose();

    [Fact]
    public async Task Ends_a_process_with_SIGTERM()
    {
        var (run, ending) = await StartAndWaitUntilReadyAsync("echo ready; exec sleep 600");
        await stop.CancelAsync();
        Assert.Equal(RunEnd.Failed("killed by SIGTERM when it was stopped"), await ending);
        Assert.Equal("ready\n", run.Output.ToText());
    }

    [Fact]
    public async Task Lets_a_process_clean_up_within_the_grace_period()
    {
        var (run, ending) = await StartAndWaitUntilReadyAsync(
            "trap 'echo tidy; exit 7' TERM; echo ready; while :; do sleep 0.01; done"
        );
        await stop.CancelAsync();
        Assert.Equal(RunEnd.Failed("exit code 7 when it was stopped", 7), await ending);
        Assert.EndsWith("tidy\n", run.Output.ToText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stopped_process_that_exits_with_0_still_fails()
    {
        var (_, ending) = await StartAndWaitUntilReadyAsync(
            "trap 'exit 0' TERM; echo ready; while :; do sleep 0.01; done"
        );
        await stop.CancelAsync();
        Assert.Equal(RunEnd.Failed("ended when it was stopped", 0), await ending);
    }

    [Fact]
    public async Task Kills_a_process_tree_that_ignores_SIGTERM_after_the_grace_period()
    {
        var clock = new FakeTimeProvider();
        var (run, ending) = await StartAndWaitUntilReadyAsync(
            "trap '' TERM; (sleep 600 & echo $!; (sleep 600 & echo $!; wait); wait) & echo $!; echo ready; wait; wait; sleep 600",
            pids: 3,
            clock
        );
        await stop.CancelAsync();
        await Runs.Until(() => Advance(clock, TimeSpan.FromSeconds(1)) && ending.IsCompleted, "the attempt ends");
        Assert.Equal(RunEnd.Failed("killed by SIGKILL 10 s after it was told to stop"), await ending);
        await UntilAllExitedAsync(run, 3);
    }

    [Fact]
    public async Task Waits_the_full_grace_period_for_a_process_that_ignores_SIGTERM()
    {
        var clock = new FakeTimeProvider();
        var (run, ending) = await StartAndWaitUntilReadyAsync(
            "trap 'echo deaf' TERM; echo ready; while :; do sleep 0.01; done",
            clock: clock
        );
        await stop.CancelAsync();
        await Runs.Until(() => run.Output.ToText().Contains("deaf", StringComparison.Ordinal), "the signal arrives");
        clock.Advance(TimeSpan.FromSeconds(9));
        Assert.False(ending.IsCompleted);
        await Runs.Until(() => Advance(clock, TimeSpan.FromSeconds(11)) && ending.IsCompleted, "the attempt ends");
    }

    [Fact]
    public async Task A_forced_kill_cuts_the_grace_period_short()
    {
        using var kill = new CancellationTokenSource();
        var (_, ending) = await StartAndWaitUntilReadyAsync(
            "trap '' TERM; echo ready; while :; do sleep 0.01; done",
            clock: new FakeTimeProvider(),
            kill: kill.Token
        );
        await stop.CancelAsync();
        Assert.False(ending.IsCompleted);
        await kill.CancelAsync();
        Assert.Equal(RunEnd.Failed("killed by SIGKILL since its node could not wait any longer"), await ending);
    }

    [Fact]
    public async Task Kills_the_rest_of_the_group_after_the_grace_period_if_the_main_process_exits()
    {
        var clock = new FakeTimeProvider();
        var (run, ending) = await StartAndWaitUntilReadyAsync(
            "(trap '' TERM; sleep 600 & echo $!; wait; sleep 600) & echo $!; echo ready; wait",
            pids: 2,
            clock
        );
        await stop.CancelAsync();
        await Runs.Until(() => Advance(clock, TimeSpan.FromSeconds(1)) && ending.IsCompleted, "the attempt ends");
        Assert.Equal(RunEnd.Failed("killed by SIGTERM when it was stopped"), await ending);
        await UntilAllExitedAsync(run, 2);
    }

    // The clock never advances, so the attempt can end only because the script has exited.
    [Fact]
    public async Task Lets_a_script_clean_up_after_its_shell_has_died_and_keeps_that_output()
    {
        const string script = "trap 'sleep 0.3; echo clean; exit' TERM; echo ready; while :; do sleep 0.01; done";
        var (run, ending) = await StartAndWaitUntilReadyAsync(
            $"({script}); echo unreached",
            clock: new FakeTimeProvider()
        );
        await stop.CancelAsync();
        Assert.Equal(RunEnd.Failed("killed by SIGTERM when it was stopped"), await ending);
        Assert.EndsWith("clean\n", run.Output.ToText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_forced_kill_ends_the_remaining_processes_within_the_grace_period()
    {
        using var kill = new CancellationTokenSource();
        var (run, ending) = await StartAndWaitUntilReadyAsync(
            "(trap '' TERM; sleep 600 & echo $!; wait) & echo $$; echo ready; wait",
            pids: 2,
            kill: kill.Token
        );
        await stop.CancelAsync();
        await Runs.Until(() => ParsePids(run).Count(IsAlive) < 2, "the shell has died");
        await kill.CancelAsync();
        Assert.Equal(Outcome.Failed, (await ending).Outcome);
        await UntilAllExitedAsync(run, 2);
    }

    [Fact]
    public async Task Kills_descendants_that_ignore_SIGTERM_in_their_own_process_groups()
    {
        Assert.SkipUnless(Session.CanListProcesses, "only Linux tells the processes of a session");
        var clock = new FakeTimeProvider();
        // With job control, each background command gets its own process group. Children inherit the ignored SIGTERM.
        var (run, ending) = await StartAndWaitUntilReadyAsync(
            "set -m; trap '' TERM; (sleep 600 & echo $!; (trap '' TERM; sleep 600 & echo $!; wait) & echo $!; wait) & echo $!; echo ready; wait; sleep 600",
            pids: 4,
            clock
        );
        await stop.CancelAsync();
        await Runs.Until(() => Advance(clock, TimeSpan.FromSeconds(1)) && ending.IsCompleted, "the attempt ends");
        Assert.Equal(RunEnd.Failed("killed by SIGKILL 10 s after it was told to stop"), await ending);
        await UntilAllExitedAsync(run, 4);
    }

    [Fact]
    public async Task Ends_a_process_that_was_suspended()
    {
        var (_, ending) = await StartAndWaitUntilReadyAsync("echo ready; kill -STOP $$; sleep 600");
        await stop.CancelAsync();
        Assert.Equal(Outcome.Failed, (await ending).Outcome);
    }

    [Fact]
    public async Task Does_not_start_an_attempt_that_is_already_stopped()
    {
        await stop.CancelAsync();
        var run = Runs.Create(new ShellWork { Command = "echo ran" });
        Assert.Equal(RunEnd.Failed("stopped before it was started"), await Runs.RunToEndAsync(runner, run, stop.Token));
        Assert.Equal(0, run.Output.BytesWritten);
    }

    [Fact]
    public async Task An_attempt_ends_with_its_main_process_and_background_processes_keep_running()
    {
        var run = Runs.Create(new ShellWork { Command = "sleep 600 & echo $!; echo ready" });
        Assert.Equal(RunEnd.Succeeded(0), await Runs.RunToEndAsync(runner, run));
        var background = Assert.Single(ParsePids(run));
        Assert.True(IsAlive(background));
        LibC.kill(background, LibC.SigKill);
    }

    [Fact]
    public async Task Ends_although_a_background_process_never_stops_writing()
    {
        var run = Runs.Create(new ShellWork { Command = "echo $$; exec 2>&1; yes & exit 0" });
        Assert.Equal(RunEnd.Succeeded(0), await Runs.RunToEndAsync(runner, run));

        var session = int.Parse(run.Output.ToText().Split('\n')[0]);
        Assert.Equal(0, LibC.kill(-session, LibC.SigKill));
    }

    // Cron allows this too. If the node closed the read end of the pipe, the background process would be killed by
    // SIGPIPE.
    [Fact]
    public async Task A_background_process_can_keep_writing_after_the_attempt_ends()
    {
        var folder = Directory.CreateTempSubdirectory("dcron-background-");
        try
        {
            var clock = new FakeTimeProvider();
            var work = new ShellWork
            {
                Command =
                    "(while [ ! -e go ]; do sleep 0.02; done; head -c 400000 /dev/zero && echo 1 && echo 2 && touch done) & echo ready",
                WorkingDirectory = folder.FullName,
            };
            var run = Runs.Create(work) with { Clock = clock };
            var ending = Runs.RunToEndAsync(runner, run);
            // The fake clock would otherwise end the grace period before the reader has had any time.
            await Runs.Until(() => run.Output.ToText() == "ready\n", "the output is read");
            await Runs.Until(
                () => ending.IsCompleted || !Advance(clock, Supervisor.OutputGracePeriod),
                "the job has ended"
            );
            Assert.Equal(RunEnd.Succeeded(0), await ending);
            GC.Collect();
            GC.WaitForPendingFinalizers();

            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "go"), "");
            await Runs.Until(
                () => File.Exists(Path.Combine(folder.FullName, "done")) || !Advance(clock, TimeSpan.FromSeconds(1)),
                "the background has written all that it wanted"
            );

            Assert.Equal("ready\n", run.Output.ToText());
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private async Task<(Run Run, Task<RunEnd> Ending)> StartAndWaitUntilReadyAsync(
        string command,
        int pids = 0,
        FakeTimeProvider? clock = null,
        CancellationToken kill = default
    )
    {
        var run = Runs.Create(new ShellWork { Command = command }) with { KillToken = kill };
        if (clock is not null)
            run = run with { Clock = clock };
        var ending = Runs.RunToEndAsync(runner, run, stop.Token);
        await Runs.Until(
            () => run.Output.ToText().Contains("ready", StringComparison.Ordinal) && ParsePids(run).Length == pids,
            "the job is ready"
        );
        return (run, ending);
    }

    private static bool Advance(FakeTimeProvider clock, TimeSpan by)
    {
        clock.Advance(by);
        return true;
    }

    private static async Task UntilAllExitedAsync(Run run, int count)
    {
        var pids = ParsePids(run);
        Assert.Equal(count, pids.Length);
        await Runs.Until(() => !pids.Any(IsAlive), $"processes {string.Join(", ", pids)} are gone");
    }

    private static int[] ParsePids(Run run) =>
        [
            .. run
                .Output.ToText()
                .Split('\n')
                .Where(line => int.TryParse(line, CultureInfo.InvariantCulture, out _))
                .Select(int.Parse),
        ];

    // A zombie keeps its PID until init reaps it, but counts as dead.
    private static bool IsAlive(int pid)
    {
        if (LibC.kill(pid, 0) != 0)
            return false;
        try
        {
            return !OperatingSystem.IsLinux()
                || !File.ReadAllText($"/proc/{pid}/stat").Contains(") Z ", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    }
}

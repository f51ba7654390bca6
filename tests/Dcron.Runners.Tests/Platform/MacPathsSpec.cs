using System.Runtime.InteropServices;
using Dcron.Actors.Executor.Starts;
using Dcron.Actors.Settings;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Limits;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Runners.Tests.Platform;

/// <summary>Tests the macOS code paths on any Unix: real processes with the host's constants but without the features
/// that macOS lacks, and structs in the macOS layout.</summary>
public sealed class MacPathsSpec
{
    private static readonly Unix SimulatedMac = Unix.Current with
    {
        HasProcFileSystem = Unix.MacOS.HasProcFileSystem,
        HasSetpriv = Unix.MacOS.HasSetpriv,
    };

    private readonly ShellRunner runner = new() { Unix = SimulatedMac };

    public MacPathsSpec() => Assert.SkipWhen(OperatingSystem.IsWindows(), "processes of Unix");

    [Fact]
    public async Task Stops_the_process_group_but_not_processes_that_left_it()
    {
        using var stop = new CancellationTokenSource();
        var run = Runs.Create(
            new ShellWork
            {
                Shell = "bash",
                Command = "sleep 600 & echo $!; set -m; sleep 600 >&- 2>&- & echo $!; wait",
            }
        );
        var ending = Runs.RunToEndAsync(runner, run, stop.Token);
        var (within, outside) = await ReadTwoPidsAsync(run);

        await stop.CancelAsync();

        await ending;
        await Runs.Until(() => ProcessIdentity.Find(within) is null, "the group is gone");
        Assert.NotNull(ProcessIdentity.Find(outside));
        Assert.Equal(0, LibC.kill(outside, LibC.SigKill));
    }

    [Fact]
    public async Task Lets_a_script_clean_up_after_its_shell_has_died()
    {
        using var stop = new CancellationTokenSource();
        const string script = "trap 'sleep 0.3; echo clean; exit' TERM; echo ready; while :; do sleep 0.01; done";
        var run = Runs.Create(new ShellWork { Command = $"({script}); echo unreached" });
        var ending = Runs.RunToEndAsync(runner, run, stop.Token);
        await Runs.Until(() => run.Output.BytesWritten > 0, "the script is ready");

        await stop.CancelAsync();

        await ending;
        Assert.EndsWith("clean\n", run.Output.ToText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Identifies_an_orphan_by_PID_and_start_time_and_kills_its_group()
    {
        var run = Runs.Create(new ShellWork { Command = "echo $$; sleep 600 & echo $!; wait" });
        var ending = Runs.RunToEndAsync(runner, run);
        var (first, child) = await ReadTwoPidsAsync(run);
        var identity = ProcessIdentity.Find(first, SimulatedMac)!.Value;
        var attempt = StartedAttempt.FromArmed(run.Attempt, DateTimeOffset.UnixEpoch);
        var ended = new TaskCompletionSource<OrphanEnded>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var orphans = new OrphanMonitor(OrphanPolicy.Kill, TimeProvider.System, ended.SetResult)
        {
            Unix = SimulatedMac,
        };

        Assert.NotNull(
            orphans.Watch(attempt with { Process = identity with { StartTicks = identity.StartTicks - 1 } })
        );
        Assert.Null(orphans.Watch(attempt with { Process = identity }));

        await Task.WhenAll(ending, ended.Task).WaitAsync(Patience, TimeProvider.System);
        await Runs.Until(() => ProcessIdentity.Find(child) is null, "its child is gone");
    }

    [Fact]
    public async Task Runs_jobs_only_as_the_nodes_own_user()
    {
        Assert.Equal(
            RunEnd.Succeeded(0),
            await Runs.RunToEndAsync(
                runner,
                Runs.Create(new ShellWork { Command = "true", User = Environment.UserName })
            )
        );
        var other = await Runs.RunToEndAsync(runner, Runs.Create(new ShellWork { Command = "true", User = "daemon" }));
        Assert.Contains("runs on macOS, where a job cannot run as another user", other.Reason);
    }

    [Fact]
    public async Task Rejects_memory_limits_that_it_cannot_enforce()
    {
        var work = new ShellWork { Command = "true" };
        var run = Runs.Create(work);
        var limited = run with
        {
            Rules = run.Rules with { Limits = AttemptLimits.None with { MaxMemoryBytes = 1 << 30 } },
        };

        Assert.Contains("limits.memory cannot be held", (await Runs.RunToEndAsync(runner, limited)).Reason);
        Assert.Contains(
            "cannot limit memory",
            (await Runs.RunToEndAsync(runner, Runs.Create(work with { MemoryLimit = 1 << 30 }))).Reason
        );
    }

    [Fact]
    public void Distinguishes_boots_by_wall_clock_and_uptime()
    {
        var clock = new FakeTimeProvider();
        var first = BootId.GetCurrent(clock, new FixedBootClock(60_000), SimulatedMac);
        clock.Advance(TimeSpan.FromHours(1));

        Assert.True(BootId.AreSame(first, BootId.GetCurrent(clock, new FixedBootClock(3_662_000), SimulatedMac)));
        Assert.False(BootId.AreSame(first, BootId.GetCurrent(clock, new FixedBootClock(60_000), SimulatedMac)));
    }

    [Fact]
    public void Reads_a_passwd_struct_with_the_two_extra_macOS_fields()
    {
        nint[] texts = [.. new[] { "alice", "class", "/Users/alice" }.Select(Marshal.StringToCoTaskMemUTF8)];
        long[] entry = [texts[0], 0, (20L << 32) | 501, 0, texts[1], 0, texts[2]];

        Assert.Equal(
            new Account("alice", 501, 20, "/Users/alice"),
            Account.ParsePasswdEntry(MemoryMarshal.AsBytes(entry.AsSpan()), null, Unix.MacOS)
        );
        Array.ForEach(texts, Marshal.FreeCoTaskMem);
    }

    [Fact]
    public void Reads_rusage_with_peak_memory_in_bytes_and_32_bit_microseconds()
    {
        const long padding = -1L << 32;
        long[] fields = [1, padding | 250_000, 2, padding | 500_000, 3 << 20, .. new long[29]];
        var used = MemoryMarshal.Read<Rusage>(MemoryMarshal.AsBytes(fields.AsSpan()));

        Assert.Equal((TimeSpan.FromSeconds(3.75), 3L << 20), (used.CpuTime, used.GetChildPeakMemory(Unix.MacOS)));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(5, false)]
    public void Does_not_treat_a_suspended_child_as_exited(int code, bool isEnd) =>
        Assert.Equal(isEnd, LibC.IsExitSigInfo(MemoryMarshal.AsBytes(new[] { 20, 0, code, 4711 }.AsSpan())));

    private static async Task<(int, int)> ReadTwoPidsAsync(Run run)
    {
        await Runs.Until(() => run.Output.ToText().Count(c => c == '\n') >= 2, "both have started");
        var lines = run.Output.ToText().Split('\n');
        return (int.Parse(lines[0]), int.Parse(lines[1]));
    }

    private sealed record FixedBootClock(long ElapsedMilliseconds) : IBootClock;
}

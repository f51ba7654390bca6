using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Dcron.Core.Executions;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners;
using Dcron.Runners.Limits;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;
using Dcron.Testing.Processes;
using static Dcron.SystemTests.Adoption.ShimClient;

namespace Dcron.SystemTests.Adoption;

/// <summary>Tests a real shim while its node is down, and adoption by the node's next process.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class ShimAdoptionSpec : IAsyncDisposable
{
    private readonly ShimMachine machine = new();

    private Gates Gates => machine.Gates;

    public ValueTask DisposeAsync() => machine.DisposeAsync();

    [Theory]
    [InlineData(1)]
    [InlineData(120)]
    public async Task Adoption_preserves_exit_code_end_time_and_output_at_any_socket_path_length(int folderLength)
    {
        machine.Options = machine.Options with { SocketFolder = Gates.PathOf(new string('d', folderLength)) };
        var first = await machine.StartAsync();
        first.Start("ended", Gates.Command("ended", exitCode: 3));
        first.Start("running", Gates.Command("running"));
        await Gates.UntilBegunAsync("ended", "running");
        await first.CrashAsync();
        var openedAt = TimeProvider.System.Now();
        Gates.Open("ended");
        await Gates.UntilEndedAsync("ended");

        var second = await machine.StartAsync();
        var ended = second.Follow("ended");
        var running = second.Follow("running");

        Assert.Equal((Outcome.Failed, 3, "before\nafter\n"), await ended.ResultAsync());
        Assert.InRange((await ended.WaitForEndAsync()).EndedAt!.Value, openedAt, TimeProvider.System.Now());
        Assert.NotNull(ended.Usage);
        await running.UntilOutputAsync("before\n");
        var held = second.Adopted["running"];
        Assert.Equal(
            (CreateRun("running", "").Attempt.Id, new Incarnation(1), Due),
            (held.Id, held.OwnerIncarnation, held.StartedAt)
        );
        Assert.Equal(ProcessIdentity.Find(Gates.Pid("running")), held.Process);
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
            File.GetUnixFileMode(machine.Options.SocketFolder!)
        );
        Gates.Open("running");
        Assert.Equal((Outcome.Succeeded, 0, "before\nafter\n"), await running.ResultAsync());

        second.Settle("ended", "running");
        await Gates.UntilGoneAsync(Gates.ShimPid("running"));
        await second.CrashAsync();
        await machine.Shims.UntilNoneAsync();
        Assert.Empty(machine.Sockets);
        Assert.Empty(first.Warnings.Concat(second.Warnings));
    }

    [Fact]
    public async Task Commands_sent_to_the_shim_just_before_a_node_crash_start_once_and_are_adopted()
    {
        var first = await machine.StartAsync();
        await first.Start("probe", Gates.RecordStartScript("probe")).WaitForEndAsync();
        first.Settle("probe");
        Gates.Signal(Gates.ShimPid("probe"), Unix.Current.SigStop);
        string[] jobs = ["a", "b", "c"];
        foreach (var job in jobs)
            first.Start(job, $"{Gates.RecordStartScript(job)}; echo {job}");
        await first.UntilSentAsync(jobs.Length);
        var crashed = first.CrashAsync();

        var attaching = machine.StartAsync();
        Gates.Signal(Gates.ShimPid("probe"), Unix.Current.SigCont);
        await crashed;
        var second = await attaching;

        Assert.Equal(jobs, second.Adopted.Keys.Order(StringComparer.Ordinal));
        foreach (var job in jobs)
            Assert.Equal((Outcome.Succeeded, 0, $"{job}\n"), await second.Follow(job).ResultAsync());
        Assert.All(jobs, job => Assert.Equal(1, Gates.CountStarts(job)));
    }

    [Fact]
    public async Task A_result_survives_repeated_node_crashes_until_it_is_acknowledged()
    {
        var node = await machine.StartAsync();
        await node.Start("settled", "true").WaitForEndAsync();
        var end = await node.Start("open", $"{Gates.RecordStartScript("open")}; echo kept; exit 4").WaitForEndAsync();
        node.Settle("settled");

        for (var crash = 0; crash < 2; crash++)
        {
            await node.CrashAsync();
            node = await machine.StartAsync();
            Assert.Equal("open", Assert.Single(node.Adopted.Keys));
            Assert.Equal(
                (end, "kept\n"),
                (await node.Follow("open").WaitForEndAsync(), node.Adopted["open"].Output.ToText())
            );
        }

        node.Settle("open");
        await Gates.UntilGoneAsync(Gates.ShimPid("open"));
    }

    [Fact]
    public async Task Huge_output_does_not_block_a_detached_shim_and_readers_resume_at_their_offset()
    {
        const long gigabyte = 1 << 30;
        var first = await machine.StartAsync();
        var command =
            $"echo before; {Gates.RecordStartScript("flood")}; {Gates.WaitScript("flood")}; head -c {gigabyte} /dev/zero; printf 'after---'";
        await first
            .Start(CreateRun("flood", command) with { Output = new OutputBuffer(16) })
            .UntilOutputAsync("before\n");
        await Gates.UntilBegunAsync("flood");
        await first.CrashAsync();
        Gates.Open("flood");
        await Gates.UntilEndedAsync("flood");

        var flood = (await machine.StartAsync()).Follow("flood");

        Assert.Equal(Outcome.Succeeded, (await flood.WaitForEndAsync()).Outcome);
        Assert.Equal(new OutputPart(7, "\u2400", 8, 0), flood.Output.Read(7, 100, ended: true));
        Assert.Equal(
            new OutputPart(gigabyte + 7, "after---", gigabyte + 15, gigabyte - 1),
            flood.Output.Read(8, 100, ended: true)
        );
        Assert.InRange(
            ProcessStat.Find(Gates.ShimPid("flood"))!.Value.ResidentPages * Environment.SystemPageSize,
            1,
            gigabyte / 4
        );
    }

    [Fact]
    public async Task Secret_masking_and_stdin_continue_across_a_crash_and_a_secret_rotation()
    {
        machine.WriteSecret("token", "first-half|second-half");
        var first = await machine.StartAsync();
        var work = new ShellWork
        {
            Command =
                $"read line; printf '%s: %s' $line \"${{S%|*}}\"; {Gates.RecordStartScript("job")}; {Gates.WaitScript("job")}; echo \"|${{S#*|}}\"; wc -c",
            Environment = ImmutableSortedDictionary<string, string>.Empty.Add("S", "${secret:token}"),
            Stdin = "token\n" + new string('x', 1_000_000),
        };
        await first.Start(CreateRun("job", work)).UntilOutputAsync("token: ");
        await first.CrashAsync();
        machine.WriteSecret("token", "the-rotated-value");

        var adopted = (await machine.StartAsync()).Follow("job");
        Assert.Equal("token: ", adopted.Output.ToText());
        Gates.Open("job");

        Assert.Equal((Outcome.Succeeded, 0, "token: ***\n1000000\n"), await adopted.ResultAsync());
    }

    [Fact]
    public async Task Enforces_timeout_kill_grace_and_limits_while_the_node_is_down()
    {
        machine.Rules = machine.Rules with
        {
            Limits = AttemptLimits.None with { MaxCpuTime = TimeSpan.FromSeconds(1) },
        };
        var first = await machine.StartAsync();
        var late = CreateRun("late", Gates.IgnoringSigterm("late"));
        var lateOne = first.Start(
            late with
            {
                Attempt = late.Attempt with
                {
                    Timeout = TimeSpan.FromSeconds(1),
                    KillGrace = TimeSpan.FromSeconds(0.1),
                },
            }
        );
        var hoard =
            $"{Gates.RecordStartScript("greedy")}; {Gates.WaitScript("away")}; x=$(printf %12000000s); {Gates.WaitScript("never")}";
        first.Start(CreateRun("greedy", new ShellWork { Command = hoard, MemoryLimit = 8 << 20 }));
        first.Start(
            "busy",
            $"ulimit -c 0; {Gates.RecordStartScript("busy")}; {Gates.WaitScript("away")}; while :; do :; done"
        );
        await Gates.UntilBegunAsync("greedy", "busy");
        await Until.TrueAsync("the third is ordered", () => first.Shims.AdoptableCommandCount == 3 || lateOne.HasEnded);
        await first.CrashAsync();
        Gates.Open("away");
        await Gates.UntilEndedAsync("greedy", "busy");

        var second = await machine.StartAsync();

        Assert.Equal((Outcome.TimedOut, "it ran longer than its timeout"), await second.Follow("late").ReasonAsync());
        Assert.EndsWith(
            "and its limit is 8MiB",
            (await second.Follow("greedy").WaitForEndAsync()).Reason,
            StringComparison.Ordinal
        );
        Assert.Equal(
            (Outcome.Failed, "killed by SIGXCPU: it used up the 1 s of dcron.executor.limits.cpu-time"),
            await second.Follow("busy").ReasonAsync()
        );
    }

    [Fact]
    public async Task Adopted_commands_can_be_stopped_or_killed_and_keep_their_stop_reason()
    {
        var first = await machine.StartAsync();
        var deaf = first.Start("deaf", Gates.IgnoringSigterm("deaf"));
        first.Start("plain", Gates.Command("plain"));
        await Gates.UntilBegunAsync("deaf", "plain");
        deaf.Stop.RequestStop(Outcome.Cancelled, "killed by ada");
        await first.CrashAsync();

        var second = await machine.StartAsync();
        var plain = second.Follow("plain");
        plain.Stop.RequestStop(Outcome.Cancelled, "killed by grace");
        Assert.Equal((Outcome.Cancelled, "killed by grace"), await plain.ReasonAsync());
        Assert.True(Gates.IsRunning("deaf"));
        deaf = second.Follow("deaf");
        deaf.Stop.Kill();

        Assert.Equal((Outcome.Cancelled, "killed by ada"), await deaf.ReasonAsync());
        Assert.False(Gates.IsRunning("deaf") || Gates.IsRunning("plain"));
    }

    [Fact]
    public async Task Three_shims_coexist_after_upgrades_have_replaced_the_program_and_its_runtime()
    {
        var installed = Gates.PathOf("installed");
        var program = machine.Program;
        machine.WriteSecret("token", "a-long-secret");
        machine.Program = await InstallAsync(installed);
        var first = await machine.StartAsync();
        Assert.Equal(
            Outcome.Succeeded,
            (await LaunchWarmUp.RunAsync(first.Runners, ShimClient.Node, 1024, TimeProvider.System)).Outcome
        );
        var files = Directory.GetFiles(installed, "*", SearchOption.AllDirectories);
        foreach (var file in files)
            File.Delete(file);
        foreach (var file in files.Where((_, i) => i % 2 == 0))
            await File.WriteAllTextAsync(file, "another release", Encoding.ASCII, CancellationToken.None);

        // These options need code that the shim did not load during its warm-up, before its files were replaced.
        var rich = new ShellWork
        {
            Command = $"{Gates.RecordStartScript("one")}; {Gates.WaitScript("one")}; (printf '\\200 '; cat) >&2",
            Stdin = "${secret:token}\n",
            OutputEncoding = "windows-1252",
            MarkStderr = true,
            MemoryLimit = 1 << 30,
        };
        var one = CreateRun("one", rich);
        first.Start(
            one with
            {
                Attempt = one.Attempt with { CopyOutput = [new OutputCopy(OutputPlace.File, Gates.PathOf("copies"))] },
            }
        );
        first.Start("stopped", Gates.Command("stopped"));
        Assert.StartsWith(
            "not started: ",
            (await first.Start("long", "true " + new string('x', 4_000_000)).WaitForEndAsync()).Reason,
            StringComparison.Ordinal
        );
        await Gates.UntilBegunAsync("one", "stopped");
        await first.CrashAsync();
        machine.Program = program;
        var second = await machine.StartAsync();
        second.Start("two", Gates.Command("two", exitCode: 2));
        await Gates.UntilBegunAsync("two");
        await second.CrashAsync();
        var third = await machine.StartAsync();
        var three = third.Start("three", Gates.Command("three"));
        await Gates.UntilBegunAsync("three");

        string[] jobs = ["one", "two", "three"];
        Assert.Equal(jobs.Select(Gates.ShimPid).Order(), machine.Shims.Running.Order());
        var stopped = third.Follow("stopped");
        stopped.Stop.RequestStop(Outcome.Cancelled, "killed by ada");
        foreach (var job in jobs)
            Gates.Open(job);
        Assert.Equal((Outcome.Cancelled, "killed by ada"), await stopped.ReasonAsync());
        Assert.Equal((Outcome.Succeeded, 0, "stderr: € ***\n"), await third.Follow("one").ResultAsync());
        Assert.Equal(
            "stderr: € ***\n",
            await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(Gates.PathOf("copies"))))
        );
        Assert.Equal((Outcome.Failed, 2, "before\nafter\n"), await third.Follow("two").ResultAsync());
        Assert.Equal((Outcome.Succeeded, 0, "before\nafter\n"), await three.ResultAsync());
        third.Settle([.. jobs, "stopped", "long"]);
        await third.CrashAsync();
        await machine.Shims.UntilNoneAsync();
        Assert.Empty(machine.Sockets);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_leftover_daemon_can_write_after_a_node_crash_and_the_shim_exits_with_it(bool adopts)
    {
        machine.Options = machine.Options with { IsAdoptionEnabled = adopts };
        var node = await machine.StartAsync();
        Assert.Equal(
            (Outcome.Succeeded, 0, ""),
            await node.Start("daemon", Gates.LeavingDaemon("daemon")).ResultAsync()
        );
        node.Settle("daemon");
        await node.CrashAsync();
        if (adopts)
            await Until.TrueAsync("the shim awaits no successor", () => machine.Sockets.Length == 0);

        Gates.Open("daemon");

        await Gates.UntilOpenAsync("daemon.wrote");
        await machine.Shims.UntilNoneAsync();
    }

    [Fact]
    public async Task Without_adoption_a_command_can_print_after_a_crash_but_is_not_adopted()
    {
        machine.Options = machine.Options with { IsAdoptionEnabled = false };
        var first = await machine.StartAsync();
        first.Start(
            "job",
            $"{Gates.RecordStartScript("job")}; {Gates.WaitScript("job")}; seq 100000 && {Gates.OpenScript("printed")}"
        );
        await Gates.UntilBegunAsync("job");
        await first.CrashAsync();

        Assert.Empty((await machine.StartAsync()).Adopted);
        Gates.Open("job");

        await Gates.UntilOpenAsync("printed");
        await Gates.UntilGoneAsync(Gates.ShimPid("job"));
        Assert.False(Directory.Exists(machine.Options.SocketFolder));
    }

    // Bundles the runtime with the program, as a package does. Hard links, where possible, avoid copying 100 MB.
    private static async Task<string[]> InstallAsync(string folder)
    {
        const string script = """
            put() { mkdir -p "$1"; to=$1; shift; cp -RLl "$@" "$to" 2>/dev/null || cp -RLn "$@" "$to"; }
            runtime=$(cd "$1/../../.." && pwd)
            put "$3" "$runtime/dotnet" "$runtime/host" "$runtime/shared" && put "$3/app" "$2"/*.dll "$2"/dcrond.*.json
            """;
        await new Command(
            "sh",
            "-c",
            script,
            "sh",
            RuntimeEnvironment.GetRuntimeDirectory(),
            Path.GetDirectoryName(TestNode.Program)!,
            folder
        ).OutputAsync();
        return [Path.Combine(folder, "dotnet"), Path.Combine(folder, "app", "dcrond.dll"), "shim"];
    }
}

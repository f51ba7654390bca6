using Dcron.Core.Work;
using Dcron.Runners.Limits;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Tests.Limits;

/// <summary>Uses real rlimits. A plain directory fakes the cgroup, so these tests check its files but not the kernel's
/// enforcement.</summary>
public sealed class AttemptLimitsSpec : IDisposable
{
    private const string CgroupSettings =
        "limits { memory = 64MiB, cpu-percent = 150, processes = 20000, cgroup = \"DATA\" }";

    private readonly ConfiguredNode node = new();

    public AttemptLimitsSpec()
    {
        node.Write("cgroup.controllers", "cpu io memory pids\n");
        node.Write("cgroup.procs", "");
    }

    public void Dispose() => node.Dispose();

    [Fact]
    public async Task An_attempt_joins_its_cgroup_before_starting_and_still_receives_stdin()
    {
        var work = ShellInDataDir(
            "cd attempt-* && [ $(cat cgroup.procs) = $$ ] && grep -h . memory.max cpu.max pids.max ../cgroup.subtree_control && cat"
        );

        Assert.Equal(
            ("", "67108864\n150000 100000\n20000\n+memory +cpu +pids\nfed\n"),
            await node.RunAsync(CgroupSettings, work with { Stdin = "fed\n" })
        );
        Assert.Empty(node.Warnings);
    }

    [Theory]
    [InlineData(
        "echo oom 1 > memory.events; kill -9 $$",
        "killed by SIGKILL: it needed more than the 64MiB of dcron.executor.limits.memory"
    )]
    [InlineData(
        "echo max 3 > pids.events; exit 2",
        "exit code 2: it wanted more than the 20000 of dcron.executor.limits.processes"
    )]
    [InlineData("echo oom 0 > memory.events; exit 2", "exit code 2")]
    public async Task Reports_the_limit_that_the_cgroup_events_show_was_hit(string command, string reason) =>
        Assert.Equal(
            (reason, ""),
            await node.RunAsync(CgroupSettings, ShellInDataDir("cd attempt-* || exit; " + command))
        );

    [Fact]
    public async Task Moves_the_node_into_a_child_cgroup_and_removes_empty_cgroups()
    {
        node.Write("cgroup.procs", $"{Environment.ProcessId}\n");
        Directory.CreateDirectory(Path.Combine(node.Data, "attempt-of-an-earlier-process"));

        await node.RunAsync(CgroupSettings, ShellInDataDir("rm attempt-*/*"));

        Assert.Equal(
            $"{Environment.ProcessId}",
            File.ReadAllText(Path.Combine(Assert.Single(Directory.GetDirectories(node.Data)), "cgroup.procs"))
        );
    }

    [Fact]
    public async Task Does_not_start_an_attempt_that_cannot_join_its_cgroup()
    {
        node.Write("gone/cgroup.procs", "");
        node.Write("gone/cgroup.controllers", "pids");
        var rules = node.CreateRules("limits { processes = 5, cgroup = \"DATA/gone\" }");
        Directory.Delete(Path.Combine(node.Data, "gone"), recursive: true);
        var inTheWay = node.Write("gone", "");

        var (reason, _) = await node.RunAsync(rules, Runs.Create(ShellInDataDir("rm gone")));

        Assert.StartsWith(
            "not started: the limits of dcron.executor.limits could not be set",
            reason,
            StringComparison.Ordinal
        );
        Assert.True(File.Exists(inTheWay));
    }

    [Theory]
    [InlineData("0::/system.slice/dcrond.service", "/sys/fs/cgroup/system.slice/dcrond.service")]
    [InlineData("0::/system.slice/dcrond.service/dcrond", "/sys/fs/cgroup/system.slice/dcrond.service")]
    [InlineData("0::/", "/sys/fs/cgroup")]
    public void Finds_the_same_cgroup_after_the_node_moved_into_a_child_cgroup(string line, string folder) =>
        Assert.Equal(folder, Cgroups.ParseCgroupFolder(["1:cpu:/x", line]));

    [Theory]
    [InlineData("/sys/fs/cgroup/system.slice/dcrond.service", "", true)]
    [InlineData("/sys/fs/cgroup/user.slice/session-1.scope", "", true)]
    [InlineData("/sys/fs/cgroup/system.slice/dcrond.service", "trusted.delegate", false)]
    [InlineData("/sys/fs/cgroup/system.slice/dcrond.service", "user.delegate", false)]
    [InlineData("/sys/fs/cgroup", "", false)]
    public void Leaves_the_cgroup_of_a_unit_to_systemd_unless_it_is_delegated(
        string folder,
        string attribute,
        bool isLeft
    ) => Assert.Equal(isLeft, CgroupDelegation.IsUndelegatedUnit(folder, (_, name) => name == attribute));

    [Fact]
    public async Task Enables_the_cgroup_controllers_again_after_they_were_disabled()
    {
        var rules = node.CreateRules(CgroupSettings);
        node.Write("cgroup.subtree_control", "\n");

        Assert.Equal(
            ("", "+memory +cpu +pids"),
            await node.RunAsync(rules, Runs.Create(ShellInDataDir("cat cgroup.subtree_control")))
        );
    }

    [Theory]
    [InlineData("exec sleep 600", true, "1")]
    [InlineData("exit 1", false, "")]
    public async Task Kills_the_whole_cgroup_only_when_the_attempt_is_stopped(
        string command,
        bool isStopped,
        string written
    )
    {
        using var stop = new CancellationTokenSource();
        var run = Runs.Create(ShellInDataDir($"cd attempt-* && : >cgroup.kill && echo ready && {command}"));

        var ending = RunnerSet
            .CreateWithAllRunners(node.CreateRules(CgroupSettings))
            .RunAsync(run, stop.Token)
            .AsTask();
        await Runs.Until(() => run.Output.ToText() == "ready\n", "it has started");
        if (isStopped)
            await stop.CancelAsync();
        await ending.WaitAsync(Patience, TimeProvider.System);

        Assert.Equal(
            written,
            await File.ReadAllTextAsync(
                Assert.Single(Directory.GetFiles(node.Data, "cgroup.kill", SearchOption.AllDirectories))
            )
        );
    }

    [Fact]
    public void Does_not_warn_about_a_memory_limit_if_cgroups_are_switched_off()
    {
        node.CreateRules("limits { cgroup = off, memory = 1536MiB }");

        Assert.Empty(node.Warnings);
    }

    [Fact]
    public async Task Falls_back_to_rlimits_and_warns_about_unenforced_limits()
    {
        node.Write("cgroup.controllers", "pids\n");
        var greedy = new ShellWork
        {
            Arguments = ["dd", "if=/dev/zero", "of=/dev/null", "bs=100M", "count=1"],
            Environment = ConfiguredNode.ParsePairs("LC_ALL=C"),
        };

        var (_, output) = await node.RunAsync(CgroupSettings + "\nlimits.processes = 0", greedy);

        Assert.Contains("memory exhausted", output, StringComparison.Ordinal);
        Assert.Matches("lacks the controller 'memory'.*cpu-percent has no effect", Assert.Single(node.Warnings));
    }

    [Fact]
    public async Task Kills_a_command_that_exceeds_its_CPU_time() =>
        Assert.Equal(
            ("killed by SIGXCPU: it used up the 1 s of dcron.executor.limits.cpu-time", ""),
            await node.RunAsync("limits.cpu-time = 1s", ShellInDataDir("ulimit -c 0; while :; do :; done"))
        );

    [Fact]
    public async Task Enforces_the_process_limit()
    {
        var work = new ShellWork { Command = "echo began; true | true", User = Account.NodeIsRoot ? "daemon" : null };
        Assert.Matches("^began\n.*fork", (await node.RunAsync("limits.processes = 1", work)).Output);
    }

    private ShellWork ShellInDataDir(string command) => new() { Command = command, WorkingDirectory = node.Data };
}

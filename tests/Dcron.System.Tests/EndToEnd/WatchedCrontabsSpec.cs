using System.Collections;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Dcron.Core.Primitives;
using Dcron.Node;
using Dcron.Testing.Processes;
using InvocationConfiguration = System.CommandLine.InvocationConfiguration;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>A scheduler process and a linked executor process, each with a watched crontab. It is one test, because
/// startup is slow.</summary>
[Collection(ClustersCollection.Name)]
public sealed class WatchedCrontabsSpec : IAsyncDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-watch-").FullName;
    private readonly List<TestNode> nodes = [];
    private readonly Socket systemd = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);

    private TestNode Scheduler => nodes[0];

    [Fact]
    public async Task Watched_lines_run_without_a_scheduler_and_follow_file_and_cluster_changes_after_connecting()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "crontabs are not watched on Windows");
        var ports = FreePorts.Next(4);
        using var occupant = new TcpListener(IPAddress.Loopback, ports[0]);
        occupant.Start();
        systemd.Bind(new UnixDomainSocketEndPoint(Path.Combine(folder, "a.notify")));
        StartNode("a", ports[0], ports[1], "single.conf");
        var x = StartNode(
            "x",
            ports[2],
            ports[3],
            "executor.conf",
            "dcron.node.forget-after=1h",
            $"akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.1:{ports[0]}"
        );
        await UntilAsync("plain lines run offline", () =>
            ReadRuns("plain", "a").Count > 0 && ReadRuns("plain", "x").Count > 0 && ReadRuns("boot", "x").Count > 0
        );
        Assert.Empty(ReadRuns("shared"));
        await UntilAsync("the boot can go on without the cluster", () => systemd.Available > 0);
        // The second shim, for cluster jobs, starts only when one is armed.
        Assert.Single(x.Shims.Running);

        occupant.Stop();
        await Scheduler.UntilReadyAsync();
        var first = ReadRuns("plain", "x")[0];
        var boot = ReadRuns("boot", "x")[0];
        await UntilOutputAsync(first, "v1\n");
        await UntilOutputAsync(boot, "begun\n");
        await UntilAsync("the once line runs", () => ReadRuns("shared").Count > 0);

        // The crontab changes while the node is down, and the @reboot command keeps running after the node is killed.
        await x.KillAsync();
        DeployCrontab("x", "v2", "61 * * * * root true\n");
        x.Restart();
        await UntilAsync("the edited line runs", () => ReadRuns("plain", "x v2").Count > 0);
        var plain = first.Split('.')[0];
        Assert.StartsWith($"{plain}.", ReadRuns("plain", "x v2")[0]);
        await UntilAsync("doctor names the line", async () =>
            $"{await RunCliAsync("doctor")}".Contains($"{GetCrontabPath("x")}:8", StringComparison.Ordinal)
        );
        await File.WriteAllTextAsync(Path.Combine(folder, "gate"), "");
        await UntilOutputAsync(boot, "begun\nended\n");
        await UntilAsync("it succeeds", async () =>
            $"{JsonNode.Parse(await Scheduler.Http.GetStringAsync($"/api/executions/{boot}"))!["outcome"]}"
            == "Succeeded"
        );
        Assert.Contains(plain, (await RunCliAsync("job pause plain")).Error, StringComparison.Ordinal);
        Assert.Contains("shared-", (await RunCliAsync("job history shared")).Out, StringComparison.Ordinal);
        await AssertDataIsPrivateAsync();

        DeployCrontab("a", "v2");
        await UntilAsync("the new once line runs", () => ReadRuns("shared", "v2").Count > 0);
        await UntilAsync("x is linked again", async () => (await RunCliAsync($"run {plain} --wait")).ExitCode == 0);

        await RestoreCrontabStateAsync(x, plain);

        File.Delete(GetCrontabPath("a"));
        await UntilAsync("the linked executor runs the once line", () => ReadRuns("shared", "x v2").Count > 0);

        // The watched jobs already exist in the cluster, and the restore applies their pauses from the backup.
        foreach (
            var command in new[]
            {
                $"job pause {plain}",
                $"backup create {folder}/backup",
                $"job resume {plain}",
                $"backup restore {folder}/backup",
            }
        )
            TestMachine.AssertSucceeded(await RunCliAsync(command));
        Assert.NotNull(JsonNode.Parse(await Scheduler.Http.GetStringAsync($"/api/jobs/{plain}"))!["paused"]);

        await StopDisposableNodeDuringRunAsync(x);
        // A startup retry also stops the cluster's .NET host. The node must not report that as STOPPING=1, or systemd
        // would stop the service.
        Assert.Equal(["READY=1"], ReadSystemdNotifications().Distinct());
        // systemd cannot cancel a restart, so the node must not refuse one, even with an invalid configuration.
        await File.WriteAllTextAsync(GetConfigPath("a"), "dcron.http.prot = 1");
        await Scheduler.SignalAsync("USR2");
        Assert.Equal(0, await Scheduler.ExitCodeAsync());
        Assert.Equal(["STOPPING=1"], ReadSystemdNotifications());
        Assert.Single(ReadRuns("boot", "x"));
        Assert.Distinct(ReadRuns(""));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes)
            await node.DisposeAsync();
        systemd.Dispose();
        await Folders.DeleteAsync(folder);
    }

    /// <summary>The scenario's last assertion finds any due time that the restored node repeats.</summary>
    private async Task RestoreCrontabStateAsync(TestNode node, string line)
    {
        var data = Path.Combine(folder, node.Name);
        var stateFile = Path.Combine(data, $"{node.Name}.crontabs", "state");
        var copy = await File.ReadAllBytesAsync(stateFile);
        var runs = ReadRuns(line).Count;
        await UntilAsync("the line runs after the copy", () => ReadRuns(line).Count >= runs + 2);
        TestMachine.AssertSucceeded(await RunCliAsync($"job pause {line}"));
        var pausedAt = TimeProvider.System.GetUtcNow();
        Assert.StartsWith("73 dcrond: x is running", await MarkRestoredAsync(node.Name, data));
        await node.KillAsync();
        await File.WriteAllBytesAsync(stateFile, copy);

        Assert.StartsWith("78 dcrond: x is not a scheduler node", await MarkRestoredAsync(node.Name, data, "--paused"));
        Assert.StartsWith($"78 dcrond: {data} has no files", await MarkRestoredAsync("misspelt", data));
        Assert.True(File.Exists(Path.Combine(data, $"{node.Name}.starts")));
        Assert.StartsWith("0 x will not repeat", await MarkRestoredAsync(node.Name, data));
        Assert.False(File.Exists(Path.Combine(data, $"{node.Name}.starts")));

        var record = $"{Environment.UserName} echo $DCRON_EXECUTION_ID x >>{folder}/runs";
        DeployCrontab(node.Name, "v2", $"# dcron: name=added\n@every 1s {record}\n");
        node.Restart();
        await UntilAsync("the restored node runs a new line", () => ReadRuns("added").Count > 0);
        Assert.All(ReadRuns(line), run => Assert.True(ExecutionId.Parse(run).Due <= pausedAt, run));

        runs = ReadRuns(line).Count;
        TestMachine.AssertSucceeded(await RunCliAsync($"job resume {line}"));
        await UntilAsync("the restored node runs the line", () => ReadRuns(line).Count > runs);
    }

    /// <returns>The exit code and the message.</returns>
    private async Task<string> MarkRestoredAsync(string executor, string data, params string[] options)
    {
        using var text = new StringWriter();
        var console = new InvocationConfiguration
        {
            Output = text,
            Error = text,
            ProcessTerminationTimeout = null,
        };
        var seeds = $"akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.1:{Scheduler.Port}";
        string[] node = ["--config", TestNode.ConfigPath("executor.conf"), "--set", $"dcron.node.name={executor}"];
        string[] arguments = ["store", "mark-restored", "--data-dir", data, .. node, "--set", seeds, .. options];
        var result = await NodeCommandLine.RunAsync(arguments, new Hashtable(), console, TimeProvider.System);
        return $"{(int?)result.ExitCode} {text}";
    }

    private async Task StopDisposableNodeDuringRunAsync(TestNode node)
    {
        var command =
            $"echo $DCRON_EXECUTION_ID x >>{folder}/runs; echo begun; until [ -e {folder}/end ]; do sleep 1; done; sleep 2; echo ended";
        DeployCrontab(
            node.Name,
            "v2",
            $"# dcron: name=last overlap=skip\n@every 2s {Environment.UserName} {command}\n"
        );
        await UntilAsync("the last line runs", () => ReadRuns("last").Count > 0);
        await UntilOutputAsync(ReadRuns("last")[0], "begun\n");

        await node.SignalAsync("TERM");
        await File.WriteAllTextAsync(Path.Combine(folder, "end"), "");

        Assert.Equal(0, await node.ExitCodeAsync());
        await UntilOutputAsync(ReadRuns("last")[0], "begun\nended\n");
    }

    private async Task AssertDataIsPrivateAsync()
    {
        var open = await new Command(
            "find",
            Path.Combine(folder, "a"),
            Path.Combine(folder, "x"),
            "-perm",
            "/077",
            "!",
            "-type",
            "s"
        ).RunAsync();
        Assert.True(open.CombinedOutput.Length == 0, $"Other users can open:\n{open.CombinedOutput}");
        if (Environment.IsPrivilegedProcess)
            Assert.All([Scheduler.Log, (await RunCliAsync("doctor")).Out], text =>
                Assert.Contains("'dcrond init'", text)
            );
    }

    private IEnumerable<string> ReadSystemdNotifications()
    {
        var buffer = new byte[256];
        while (systemd.Available > 0)
            yield return Encoding.UTF8.GetString(buffer, 0, systemd.Receive(buffer));
    }

    private TestNode StartNode(string name, int port, int httpPort, string conf, params string[] settings)
    {
        DeployCrontab(name, "v1");
        File.WriteAllText(GetConfigPath(name), $"include \"{TestNode.ConfigPath(conf)}\"");
        string[] all = [$"dcron.crontabs.system={GetCrontabPath(name)}", "dcron.executor.orphans=adopt", .. settings];
        Dictionary<string, string> variables =
            nodes.Count > 0 ? [] : new() { ["NOTIFY_SOCKET"] = Path.Combine(folder, "a.notify") };
        nodes.Add(
            TestNode.Start(
                TestNode.AsProcess,
                name,
                port,
                httpPort,
                Path.Combine(folder, name),
                all,
                variables,
                GetConfigPath(name)
            )
        );
        return nodes[^1];
    }

    private string GetConfigPath(string node) => Path.Combine(folder, $"{node}.conf");

    private string GetCrontabPath(string node) => Path.Combine(folder, $"{node}.d", "app");

    private void DeployCrontab(string node, string version, string more = "")
    {
        var recordRun = $"{Environment.UserName} echo $DCRON_EXECUTION_ID $DCRON_NODE {version} >>{folder}/runs";
        var next = Path.Combine(folder, "next");
        File.WriteAllText(
            next,
            $"""
            MAILTO=""
            # dcron: name=plain
            @every 4s {recordRun}; echo {version}
            # dcron: once name=shared
            @every 3s {recordRun}
            # dcron: name=boot
            @reboot {recordRun}; echo begun; until [ -e {folder}/gate ]; do sleep 1; done; echo ended
            {more}
            """
        );
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(next, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Directory.CreateDirectory(Path.Combine(folder, $"{node}.d"));
        File.Move(next, GetCrontabPath(node), overwrite: true);
    }

    /// <summary>The IDs of the executions that have started.</summary>
    /// <param name="detail">A node, a version, or both.</param>
    private List<string> ReadRuns(string job, string detail = "") =>
        [
            .. from line in File.Exists($"{folder}/runs") ? File.ReadAllLines($"{folder}/runs") : []
            where
                line.StartsWith(job, StringComparison.Ordinal) && line.Contains($" {detail}", StringComparison.Ordinal)
            select line.Split(' ')[0],
        ];

    private Task<CliRun> RunCliAsync(string line) =>
        CliRun.RunAsync(line.Split(' '), endpointVariable: Scheduler.Http.BaseAddress!.ToString(), change: terminal =>
            terminal with
            {
                Clock = TimeProvider.System,
            }
        );

    private Task UntilOutputAsync(string execution, string output) =>
        UntilAsync($"{execution} has printed '{output}'", async () =>
            await Scheduler.Http.GetStringAsync($"/api/executions/{execution}/output") == output
        );

    private Task UntilAsync(string what, Func<bool> condition) => UntilAsync(what, () => Task.FromResult(condition()));

    private Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Until.TrueAsync(what, condition, () =>
            string.Join('\n', nodes.Select(node => $"===== {node.Name}\n{node.Log}"))
        );
}

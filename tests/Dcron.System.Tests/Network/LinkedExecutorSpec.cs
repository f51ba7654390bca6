using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Network;

/// <summary>Two scheduler processes and two executor processes, one of which has only the first scheduler as its seed.
/// It is one test, because startup is slow.</summary>
[Collection(ClustersCollection.Name)]
public sealed class LinkedExecutorSpec(SharedPostgres postgres) : IAsyncDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-links-").FullName;
    private readonly List<TestNode> nodes = [];

    private RunFile Runs => new(Path.Combine(folder, "runs"));

    /// <summary>The scheduler node that stays up and answers the test's requests.</summary>
    private TestNode Survivor => nodes[1];

    [Fact]
    public async Task No_due_time_runs_twice_or_goes_unrecorded_across_failover_suspend_crash_and_admin_commands()
    {
        string[] scheduler =
        [
            "akka.cluster.roles=scheduler,api",
            "dcron.scheduler.no-node-grace=5m",
            "dcron.scheduler.doubt-grace=5m",
            $"dcron.postgresql.connection-string={await postgres.CreateDatabaseAsync()}",
        ];
        var first = StartNode("a", "postgresql.conf", scheduler);
        await UntilLoggedAsync(first, "dcron is ready");
        await UntilLoggedAsync(StartNode("b", "postgresql.conf", scheduler), "dcron is ready");
        var x = StartExecutor("x", first);
        var y = StartExecutor("y", first, Survivor);
        await UntilLinkedAsync("x y");
        await Survivor.PutJobAsync(RunFile.Job, Runs.CreateJobDocument("* * * * * *", misfire: "all"));
        await UntilNextRunAsync();
        Assert.Matches(@"\nx +1 +1 +0 .*\ny +1 +1 +0 ", await DcronAsync("node list --role executor --group-by host"));

        await StartDuplicateNodeAsync(x);
        await FailOverDuringRunAsync(first);
        await SuspendUntilDownedAsync(y);
        await CrashAndRestartAsync(y);
        await DcronAsync("node drain y --wait 2m");
        await DcronAsync("cluster leave y");
        await UntilLoggedAsync(y, "dcrond has stopped");
        await UntilLinkedAsync("x");
        await UntilNextRunAsync();
        await UntilAsync("the clone is forgotten", async () => !await HasNameClashAsync());

        // Only attempts that were starting during the suspend or the crash may be lost.
        var unrun = await Runs.FindMissingRunsAsync(Survivor, AllLogs);
        Assert.All(unrun, due => Assert.Equal("Lost y", $"{due.GetProperty("outcome")} {due.GetProperty("node")}"));
        (
            await Survivor.Http.PostAsJsonAsync(
                "/api/cluster/down?force=true",
                new { node = "x", reason = "its disk burns" }
            )
        ).EnsureSuccessStatusCode();
        await UntilLoggedAsync(x, "its disk burns");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes)
            await node.DisposeAsync();
        await Folders.DeleteAsync(folder);
    }

    private async Task StartDuplicateNodeAsync(TestNode original)
    {
        var ports = FreePorts.Next(2);
        string[] settings = [$"akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.1:{Survivor.Port}"];
        await using var clone = TestNode.Start(
            InProcessNode.FromCommand,
            original.Name,
            ports[0],
            ports[1],
            $"{folder}/clone",
            settings,
            "executor.conf"
        );
        await UntilAsync("the clone is reported", HasNameClashAsync);
    }

    private async Task<bool> HasNameClashAsync() =>
        $"{await Survivor.GetAsync("/api/findings")}".Contains("name-clash", StringComparison.Ordinal);

    private async Task FailOverDuringRunAsync(TestNode scheduler)
    {
        var gate = Path.Combine(folder, "gate");
        var work = new { kind = "shell", command = $"echo begun; until [ -e {gate} ]; do sleep 1; done" };
        await Survivor.PutJobAsync(
            "long",
            new
            {
                schedule = "@manually",
                work,
                target = new { tags = new { host = "x" } },
            }
        );
        await DcronAsync("job run long");
        var id = (await Survivor.GetAsync("/api/jobs/long/executions"))
            .GetProperty("items")[0]
            .GetProperty("id")
            .GetString();
        await UntilAsync("live output comes", async () =>
            await Survivor.Http.GetStringAsync($"/api/executions/{id}/output") == "begun\n"
        );
        await UntilAsync("x says what it runs", async () =>
            (await DcronAsync("node show x")).Contains(id!, StringComparison.Ordinal)
        );

        await scheduler.KillAsync();
        await UntilLoggedAsync(Survivor, "began on node b");
        await File.WriteAllTextAsync(gate, "");
        await UntilAsync("it ends well", async () =>
            $"{JsonNode.Parse(await Survivor.Http.GetStringAsync($"/api/executions/{id}"))!["outcome"]}" == "Succeeded"
        );
    }

    // When the suspended node resumes, it still holds overdue attempts, some of which have moved to another node.
    private async Task SuspendUntilDownedAsync(TestNode node)
    {
        await node.SignalAsync("STOP");
        var asleep = TimeProvider.System.GetUtcNow();
        await UntilLoggedAsync(Survivor, $"Node {node.Name} was downed: no scheduler node received its heartbeats");
        await UntilNextRunAsync(TimeSpan.FromSeconds(5));
        await node.SignalAsync("CONT");
        await UntilLoggedAsync(node, "this node was removed from the cluster");
        await UntilAsync("it has ended", () => Task.FromResult(node.HasExited));
        node.Restart();
        await UntilLinkedAsync("x y");
        Assert.DoesNotContain(await Runs.FindMissingRunsAsync(Survivor, AllLogs), due =>
            due.GetProperty("due").GetDateTimeOffset() > asleep
        );
    }

    private async Task CrashAndRestartAsync(TestNode node)
    {
        await node.KillAsync();
        await UntilLoggedAsync(Survivor, $"Node {node.Name} was downed: it has crashed");
        // The node list lags behind the log, so the dead process could be mistaken for the restarted one.
        await UntilLinkedAsync("x");
        node.Restart();
        await UntilLinkedAsync("x y");
    }

    private TestNode StartExecutor(string name, params TestNode[] seeds) =>
        StartNode(
            name,
            "executor.conf",
            $"dcron.node.tags.host={name}",
            $"akka.cluster.seed-nodes={string.Join(',', seeds.Select(seed => $"akka.tcp://dcron@127.0.0.1:{seed.Port}"))}"
        );

    private TestNode StartNode(string name, string conf, params string[] settings)
    {
        var ports = FreePorts.Next(2);
        nodes.Add(
            TestNode.Start(
                name,
                ports[0],
                ports[1],
                Path.Combine(folder, name),
                [TestNode.DetectsPauses, .. settings],
                TestNode.ConfigPath(conf)
            )
        );
        return nodes[^1];
    }

    private async Task<string> DcronAsync(string line) =>
        TestMachine.AssertSucceeded(
            await CliRun.RunAsync(line.Split(' '), endpointVariable: Survivor.Http.BaseAddress!.ToString())
        );

    private Task UntilLinkedAsync(string names) =>
        UntilAsync($"{names} are linked", async () =>
            names
            == string.Join(
                ' ',
                from node in (await Survivor.GetAsync("/api/nodes?status=linked")).GetProperty("items").EnumerateArray()
                select $"{node.GetProperty("armed")}" == "" ? "without a pulse" : node.GetProperty("name").GetString()
            )
        );

    private Task UntilNextRunAsync(TimeSpan ahead = default)
    {
        var after = TimeProvider.System.GetUtcNow() + ahead;
        return UntilAsync($"a run due after {after:T}", () => Task.FromResult(Runs.Read().Any(run => run.Due > after)));
    }

    private Task UntilLoggedAsync(TestNode node, string text) =>
        UntilAsync($"{node.Name} logs '{text}'", () =>
            Task.FromResult(node.Log.Contains(text, StringComparison.Ordinal))
        );

    private Task UntilAsync(string what, Func<Task<bool>> condition) => Until.TrueAsync(what, condition, AllLogs);

    private string AllLogs() => string.Join('\n', nodes.Select(node => $"===== {node.Name}\n{node.Log}"));
}

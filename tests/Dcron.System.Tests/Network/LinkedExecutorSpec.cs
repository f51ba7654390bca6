using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Network;

/// <summary>Two scheduler processes and two executor processes, one of which has only the first scheduler as its seed. It is one test, because startup is slow.</summary>
[Collection(ClustersCollection.Name)]
public sealed class LinkedExecutorSpec(SharedPostgres postgres) : IAsyncDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-links-").FullName;
    private readonly List<TestNode> nodes = [];

    private RunFile Runs => new(Path.Combine(folder, "runs"));

    /// <summary>The scheduler node that stays up and answers the test's requests.</summary>
    private TestNode Asked => nodes[1];

    [Fact]
    public async Task Linked_executors_keep_the_guarantees_through_failover_suspend_crash_and_operator_commands()
    {
        string[] scheduler =
        [
            "akka.cluster.roles=scheduler,api", "dcron.scheduler.no-node-grace=5m", "dcron.scheduler.doubt-grace=5m",
            $"dcron.postgresql.connection-string={await postgres.CreateDatabaseAsync()}",
        ];
        var first = Start("a", "postgresql.conf", scheduler);
        await UntilLoggedAsync(first, "dcron is ready");
        await UntilLoggedAsync(Start("b", "postgresql.conf", scheduler), "dcron is ready");
        var (x, y) = (StartExecutor("x", first), StartExecutor("y", first, Asked));
        await UntilUpAsync("x y");
        await Asked.PutJobAsync(RunFile.Job, Runs.Document("* * * * * *", misfire: "all"));
        await UntilItRunsAsync();
        Assert.Matches(@"\nx +1 +1 +0 .*\ny +1 +1 +0 ", await DcronAsync("node list --role executor --group-by host"));

        await CloneAsync(x);
        await TakeOverWhileWorkRunsAsync(first);
        await SleepUntilTakenOutAsync(y);
        await CrashAsync(y);
        await DcronAsync("node drain y --wait 2m");
        await DcronAsync("cluster leave y");
        await UntilLoggedAsync(y, "dcrond has stopped");
        await UntilUpAsync("x");
        await UntilItRunsAsync();
        await UntilAsync("the clone is forgotten", async () => !await HasNameClashAsync());

        // Only attempts that were starting during the suspend or the crash may be lost.
        var unrun = await Runs.UnrunAsync(Asked, AllLogs);
        Assert.All(unrun, due => Assert.Equal("Lost y", $"{due.GetProperty("outcome")} {due.GetProperty("node")}"));
        (await Asked.Http.PostAsJsonAsync("/api/cluster/down?force=true", new { node = "x", reason = "its disk burns" })).EnsureSuccessStatusCode();
        await UntilLoggedAsync(x, "its disk burns");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes) await node.DisposeAsync();
        await Folders.DeleteAsync(folder);
    }

    private async Task CloneAsync(TestNode original)
    {
        var ports = FreePorts.Next(2);
        string[] settings = [$"akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.1:{Asked.Port}"];
        await using var clone = TestNode.Start(InProcessNode.Of, original.Name, ports[0], ports[1], $"{folder}/clone", settings, "executor.conf");
        await UntilAsync("the clone is reported", HasNameClashAsync);
    }

    private async Task<bool> HasNameClashAsync() => $"{await Asked.GetAsync("/api/findings")}".Contains("name-clash", StringComparison.Ordinal);

    private async Task TakeOverWhileWorkRunsAsync(TestNode scheduler)
    {
        var gate = Path.Combine(folder, "gate");
        var work = new { kind = "shell", command = $"echo begun; until [ -e {gate} ]; do sleep 1; done" };
        await Asked.PutJobAsync("long", new { schedule = "@manually", work, target = new { tags = new { host = "x" } } });
        await DcronAsync("job run long");
        var id = (await Asked.GetAsync("/api/jobs/long/executions")).GetProperty("items")[0].GetProperty("id").GetString();
        await UntilAsync("live output comes", async () => await Asked.Http.GetStringAsync($"/api/executions/{id}/output") == "begun\n");
        await UntilAsync("x says what it runs", async () => (await DcronAsync("node show x")).Contains(id!, StringComparison.Ordinal));

        await scheduler.KillAsync();
        await UntilLoggedAsync(Asked, "began on node b");
        await File.WriteAllTextAsync(gate, "");
        await UntilAsync("it ends well", async () => $"{JsonNode.Parse(await Asked.Http.GetStringAsync($"/api/executions/{id}"))!["outcome"]}" == "Succeeded");
    }

    // On resume, the node still holds overdue attempts, some of which have moved to another node.
    private async Task SleepUntilTakenOutAsync(TestNode node)
    {
        await node.SignalAsync("STOP");
        var asleep = TimeProvider.System.GetUtcNow();
        await UntilLoggedAsync(Asked, $"Node {node.Name} was downed: no scheduler node received its heartbeats");
        await UntilItRunsAsync(TimeSpan.FromSeconds(5));
        await node.SignalAsync("CONT");
        await UntilLoggedAsync(node, "this node was removed from the cluster");
        await UntilAsync("it has ended", () => Task.FromResult(node.HasExited));
        node.Restart();
        await UntilUpAsync("x y");
        Assert.DoesNotContain(await Runs.UnrunAsync(Asked, AllLogs), due => due.GetProperty("due").GetDateTimeOffset() > asleep);
    }

    private async Task CrashAsync(TestNode node)
    {
        await node.KillAsync();
        await UntilLoggedAsync(Asked, $"Node {node.Name} was downed: it has crashed");
        // The node list lags behind the log, so the dead process could be mistaken for the restarted one.
        await UntilUpAsync("x");
        node.Restart();
        await UntilUpAsync("x y");
    }

    private TestNode StartExecutor(string name, params TestNode[] seeds) => Start(
        name, "executor.conf", $"dcron.node.tags.host={name}",
        $"akka.cluster.seed-nodes={string.Join(',', seeds.Select(seed => $"akka.tcp://dcron@127.0.0.1:{seed.Port}"))}");

    private TestNode Start(string name, string conf, params string[] settings)
    {
        var ports = FreePorts.Next(2);
        nodes.Add(TestNode.Start(name, ports[0], ports[1], Path.Combine(folder, name), [TestNode.DetectsPauses, .. settings], TestNode.Conf(conf)));
        return nodes[^1];
    }

    private async Task<string> DcronAsync(string line) =>
        TestMachine.Done(await CliRun.OfAsync(line.Split(' '), endpointVariable: Asked.Http.BaseAddress!.ToString()));

    private Task UntilUpAsync(string names) => UntilAsync($"{names} are linked", async () => names == string.Join(' ',
        from node in (await Asked.GetAsync("/api/nodes?status=linked")).GetProperty("items").EnumerateArray()
        select $"{node.GetProperty("armed")}" == "" ? "without a pulse" : node.GetProperty("name").GetString()));

    private Task UntilItRunsAsync(TimeSpan ahead = default)
    {
        var after = TimeProvider.System.GetUtcNow() + ahead;
        return UntilAsync($"a run due after {after:T}", () => Task.FromResult(Runs.Read().Any(run => run.Due > after)));
    }

    private Task UntilLoggedAsync(TestNode node, string text) =>
        UntilAsync($"{node.Name} logs '{text}'", () => Task.FromResult(node.Log.Contains(text, StringComparison.Ordinal)));

    private Task UntilAsync(string what, Func<Task<bool>> holds) => Until.TrueAsync(what, holds, AllLogs);

    private string AllLogs() => string.Join('\n', nodes.Select(node => $"===== {node.Name}\n{node.Log}"));
}

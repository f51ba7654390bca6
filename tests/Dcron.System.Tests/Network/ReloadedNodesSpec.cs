using System.Text.Json;
using System.Text.RegularExpressions;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Network;

/// <summary>Tests configuration reload by SIGHUP on a scheduler process and a linked executor process.</summary>
[Collection(ClustersCollection.Name)]
public sealed class ReloadedNodesSpec : IAsyncDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-reload-").FullName;
    private readonly WebhookReceiver receiver = new();
    private readonly List<TestNode> nodes = [];

    private TestNode Scheduler => nodes[0];

    [Fact]
    public async Task Nodes_reload_a_changed_configuration_file_while_a_job_keeps_running()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "It sends SIGHUP and SIGUSR1, and reads /proc.");
        StartNode("s", "single.conf", "", "akka.cluster.roles=scheduler,api", "dcron.scheduler.no-node-grace=5m");
        const string initial = "dcron.node.tags.dc = eu\ndcron.executor.limits.cpu-time = 555s";
        var executor = StartNode(
            "x",
            "executor.conf",
            initial,
            $"akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.1:{Scheduler.Port}"
        );
        await UntilAsync("the scheduler node catches SIGHUP", () => Task.FromResult(CatchesHangUp(Scheduler)));
        await ReloadAsync(Scheduler, "dcron.node.tags.rack = r1");
        await UntilLoggedAsync(executor, "dcron is ready: linked");
        var gate = Path.Combine(folder, "gate");
        await RunJobAsync("long", $"touch {gate}.begun; until [ -e {gate} ]; do sleep 0.2; done; ulimit -t", "eu");
        await UntilAsync("the long job runs", () => Task.FromResult(File.Exists($"{gate}.begun")));

        await executor.SignalAsync("USR1");
        await ReloadAsync(executor, "dcron.node.tags.dc = us\ndcron.executor.limits.memory = lots", "Reload failed");
        await UntilLoggedAsync(executor, "Ignoring SIGUSR1");
        Assert.Contains("dcron.executor.limits.memory: is invalid", executor.Log, StringComparison.Ordinal);
        await UntilDoctorSaysAsync(
            @"reload +warning +.* not in effect on x\. On x: The reload failed.*dcron\.executor\.limits\.memory: is invalid"
        );
        await ReloadAsync(Scheduler, "dcron.limits.cluster = many", "Reload failed");
        await UntilDoctorSaysAsync(
            @"reload +warning +.* not in effect on s, x\. On s: The reload failed.*dcron\.limits\.cluster: is invalid"
        );
        Assert.Equal("s rack=r1, x dc=eu", await GetNodeTagsAsync());

        await ReloadAsync(
            Scheduler,
            $"dcron {{ limits.cluster = 4, log.level = debug, alerts {{ group-wait = 0s, webhook.url = \"{receiver.Address}\" }} }}",
            "applied dcron.alerts.group-wait, dcron.alerts.webhook.url, dcron.limits.cluster, dcron.log.level, dcron.node.tags.rack"
        );
        await ReloadAsync(
            executor,
            "dcron.node.tags.dc = us\ndcron.executor { allow.commands = [\"ulimit -t\"], limits.cpu-time = 77s, max-running = 3 }",
            "Restart the node to apply dcron.executor.max-running"
        );
        await UntilLoggedAsync(Scheduler, "DBG Executor x resent its ledger");
        await UntilAsync("the list has the new tags", async () => await GetNodeTagsAsync() == "s , x dc=us");
        await UntilDoctorSaysAsync(
            @"reload +warning +.* not in effect on x\. On x: Restart the node to apply dcron\.executor\.max-running\."
        );

        await RunJobAsync("allowed", "ulimit -t", "us");
        Assert.Equal(
            "77\n",
            await Scheduler.Http.GetStringAsync(
                $"/api/executions/{await UntilEndedAsync("allowed", "Succeeded")}/output"
            )
        );
        await RunJobAsync("forbidden", "true", "us");
        await UntilEndedAsync("forbidden", "Failed");
        await UntilAsync("an alert is sent", () =>
            Task.FromResult(receiver.Received.Any(body => body.Contains("forbidden", StringComparison.Ordinal)))
        );
        await UntilAsync("the long job counts", async () => await GetLimitUsageAsync() == "1 of 4");

        await File.WriteAllTextAsync(gate, "");
        var outputOfLong = $"/api/executions/{await UntilEndedAsync("long", "Succeeded")}/output";
        await UntilAsync("the long job has kept its limit", async () =>
            await Scheduler.Http.GetStringAsync(outputOfLong) == "555\n"
        );
        Assert.DoesNotContain("Term 2", Scheduler.Log, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes)
            await node.DisposeAsync();
        receiver.Dispose();
        await Folders.DeleteAsync(folder);
    }

    private static bool CatchesHangUp(TestNode node)
    {
        // SigCgt is a hexadecimal mask of caught signals, and its lowest bit is SIGHUP.
        var caughtSignals = File.ReadLines($"/proc/{node.Id}/status")
            .Single(line => line.StartsWith("SigCgt", StringComparison.Ordinal));
        return Convert.ToInt32(caughtSignals[^1..], 16) % 2 == 1;
    }

    private string GetConfigPath(string node) => Path.Combine(folder, $"{node}.conf");

    private TestNode StartNode(string name, string conf, string text, params string[] settings)
    {
        var ports = FreePorts.Next(2);
        File.WriteAllText(GetConfigPath(name), text);
        nodes.Add(
            TestNode.Start(
                name,
                ports[0],
                ports[1],
                Path.Combine(folder, name),
                settings,
                TestNode.ConfigPath(conf),
                GetConfigPath(name)
            )
        );
        return nodes[^1];
    }

    private async Task ReloadAsync(TestNode node, string text, string logged = "Reloaded the configuration")
    {
        // Replace the file atomically, because a starting node may be reading it.
        await File.WriteAllTextAsync(GetConfigPath("next"), text);
        File.Move(GetConfigPath("next"), GetConfigPath(node.Name), overwrite: true);
        await node.SignalAsync("HUP");
        await UntilLoggedAsync(node, logged);
    }

    private async Task RunJobAsync(string job, string command, string dc)
    {
        await Scheduler.PutJobAsync(
            job,
            new
            {
                schedule = "@manually",
                work = new { kind = "shell", command },
                target = new { tags = new { dc } },
            }
        );
        await UntilAsync($"{job} is accepted", async () =>
            (await Scheduler.Http.PostAsync($"/api/jobs/{job}/run", null)).IsSuccessStatusCode
        );
    }

    private async Task<string> UntilEndedAsync(string job, string outcome)
    {
        JsonElement run = default;
        await UntilAsync($"{job} has ended", async () =>
            await GetArrayAsync($"/api/jobs/{job}/executions", "items") is [var first]
            && $"{(run = first).GetProperty("outcome")}" != ""
        );
        Assert.Equal(outcome, run.GetProperty("outcome").GetString());
        return run.GetProperty("id").GetString()!;
    }

    private Task<string> UntilDoctorSaysAsync(string pattern) =>
        Until.SeenAsync(
            $"doctor says {pattern}",
            async () =>
                (
                    await CliRun.RunAsync(["doctor"], "", $"{Scheduler.Http.BaseAddress}", terminal =>
                        terminal with
                        {
                            Clock = TimeProvider.System,
                        }
                    )
                ).Out,
            output => Regex.IsMatch(output, pattern, RegexOptions.Singleline, Until.Patience)
        );

    private async Task<string> GetNodeTagsAsync() =>
        string.Join(
            ", ",
            from node in await GetArrayAsync("/api/nodes", "items")
            let tags = node.GetProperty("tags")
                .EnumerateObject()
                .Where(tag => tag.Name is "dc" or "rack")
                .Select(tag => $"{tag.Name}={tag.Value}")
            select $"{node.GetProperty("name")} {string.Join(' ', tags)}"
        );

    private async Task<string> GetLimitUsageAsync() =>
        string.Concat(
            (await GetArrayAsync("/api/queue", "limits")).Select(limit =>
                $"{limit.GetProperty("taken")} of {limit.GetProperty("most")}"
            )
        );

    private async Task<JsonElement[]> GetArrayAsync(string path, string member) =>
        [.. (await Scheduler.GetAsync(path)).GetProperty(member).EnumerateArray()];

    private Task UntilLoggedAsync(TestNode node, string text) =>
        UntilAsync($"{node.Name} logs '{text}'", () =>
            Task.FromResult(node.Log.Contains(text, StringComparison.Ordinal))
        );

    private Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Until.TrueAsync(what, condition, () => string.Join('\n', nodes.Select(node => node.Log)));
}

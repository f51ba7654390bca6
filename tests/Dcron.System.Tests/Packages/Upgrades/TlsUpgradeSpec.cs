using System.Text.Json.Nodes;

namespace Dcron.SystemTests.Packages.Upgrades;

/// <summary>A cluster as <c>init</c> and <c>join</c> of release 0.2.0 set it up: TLS, tokens, its own etcd and a linked executor.</summary>
public sealed class TlsUpgradeSpec : IAsyncDisposable
{
    // Little is armed ahead, so that each scheduler has to plan. Snapshots and packs are frequent, so that each release reads the other's.
    private static readonly string[] Settings =
        ["dcron.scheduler.arm-ahead=3s", "dcron.scheduler.snapshot-after-events=100", "dcron.history.pack-above=0"];

    private readonly Ticks ticks = new();
    private readonly Machine a = new("a", store: null), b = new("b", store: null), c = new("c", store: null), worker = new("worker", store: null);
    private readonly List<string> executions = [];

    [Fact]
    public async Task Upgrades_and_rolls_back_node_by_node_and_no_second_is_lost_or_doubled()
    {
        var (old, today) = (await OldRelease.Second.FolderAsync(), await Machine.TodayAsync());
        await FormClusterAsync(old);
        var from = Ticks.Now + 1;

        // The scheduler node that has been up longest is the active one, so each release schedules for API nodes and executors of the other.
        await ReplaceAsync(worker, today);
        await ReplaceAsync(c, today, "dcron.cluster.keep-way-back=on");
        await WorksAsync(scheduler: a, a, c);
        await c.DoctorSaysAsync("0.2.0 on a, b", "Storage format 2", "format 3 is held back by a, b, c");

        await ReplaceAsync(b, today);
        await ReplaceAsync(a, today);
        await WorksAsync(scheduler: c, a);
        await a.DoctorSaysAsync(Machine.AllUpgraded, "rollback to 0.2.0 is possible; format 3 is held back by c");

        await ReplaceAsync(worker, old);
        await ReplaceAsync(a, old);
        await WorksAsync(scheduler: c, a, b);
        await ReplaceAsync(b, old);
        await ReplaceAsync(c, old);
        await WorksAsync(scheduler: a, c);

        var through = Ticks.Now + 4;
        foreach (var job in Ticks.Jobs) await ticks.AssertWholeAsync(job, from, through);
        await Until.SeenAsync(
            "the audit to have every run", () => a.Api.GetAsync("/api/audit?action=job.run&outcome=Done"),
            audit => audit["items"]!.AsArray().Count == executions.Count);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var machine in (Machine[])[worker, a, b, c]) await machine.DisposeAsync();
        ticks.Dispose();
    }

    private async Task FormClusterAsync(string release)
    {
        var token = TokenIn(await a.SetUpAsync(release, ["init", "--store", "etcd"], Settings));
        a.Authenticate(token);
        await a.StartAsync(release);
        await ticks.PutJobsAsync(a);
        await Task.WhenAll(JoinAsync(b, "scheduler,executor,api"), JoinAsync(c, "scheduler,executor,api"), JoinAsync(worker, "executor"));
        await IsWholeAsync();

        async Task JoinAsync(Machine machine, string roles)
        {
            var invitation = JsonNode.Parse(await a.SendAsync(HttpMethod.Post, "/api/invitations", $$"""{"roles": "{{roles}}"}"""))!;
            await machine.SetUpAsync(release, ["join", $"{invitation["address"]}", $"{invitation["token"]}"], Settings);
            machine.Authenticate(token);
            await machine.StartAsync(release);
            await ticks.RunsAsync(null, machine);
        }

        static string TokenIn(string said) => said.Split().Single(word => word.StartsWith("dcron_", StringComparison.Ordinal));
    }

    private async Task ReplaceAsync(Machine machine, string release, params string[] settings)
    {
        await ticks.StopAsync(machine, a, b, c);
        await machine.StartAsync(release, settings);
        await ticks.ResumeAsync(machine, a);
        await IsWholeAsync();
    }

    // The next node may stop only when the store has all its voters again.
    private async Task IsWholeAsync()
    {
        await Until.SeenAsync(
            "four nodes to be up", () => a.Api.GetAsync("/api/nodes"), nodes => nodes["items"]!.AsArray().Count(n => (string?)n!["status"] == "up") == 4);
        await Until.SeenAsync(
            "the store to have three voters", () => a.Api.SendAsync(HttpMethod.Get, "/health/ready"),
            // Node a runs either release, and 0.2.0 has the second wording.
            ready => ready.Contains("can tolerate 1 failure", StringComparison.Ordinal) || ready.Contains("survives the loss of 1", StringComparison.Ordinal));
    }

    /// <summary>Through each of these nodes: an edit, a failing run on the linked executor, and what was stored at every earlier step.</summary>
    private async Task WorksAsync(Machine scheduler, params Machine[] asked)
    {
        foreach (var machine in asked)
        {
            await Until.SeenAsync(
                $"{machine.Name} to see {scheduler.Name} schedule", () => machine.Api.GetAsync("/api/cluster"),
                cluster => (string?)cluster["scheduler"]!["node"] == scheduler.Name);
            var job = $"step-{executions.Count}";
            await machine.SendAsync(HttpMethod.Put, $"/api/jobs/{job}", """
                {"schedule": "@manually", "target": {"tags": {"name": "worker"}}, "work": {"kind": "shell", "command": "echo $DCRON_NODE; exit 3"}}
                """);
            executions.Add($"{JsonNode.Parse(await machine.Api.SendAsync(HttpMethod.Post, $"/api/jobs/{job}/run"))!["executionId"]}");

            foreach (var id in executions)
            {
                var ended = await Until.SeenAsync(
                    $"{id} to be recorded", () => machine.Api.GetAsync($"/api/executions/{id}"),
                    run => run["outcome"] is not null && $"{run["attempts"]![0]!["output"]}".Length > 0);
                Assert.Equal(("Failed", "worker\n"), ((string?)ended["outcome"], (string?)ended["attempts"]![0]!["output"]));
            }

            foreach (var path in (string[])["jobs", "nodes/worker", "timeline", "alerts/status", "tokens", "certificates", "jobs/anywhere/why"])
                await machine.SendAsync(HttpMethod.Get, $"/api/{path}");
        }
    }
}

using System.Net.Http.Json;
using System.Text.Json;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Three real nodes on PostgreSQL, with a job that is due every second. Whatever happens to the active
/// scheduler, no due time runs twice and none disappears. To test a feature across a failover, add a step
/// here.</summary>
[Collection(ClustersCollection.Name)]
public sealed class PostgreSqlClusterSpec(SharedPostgres postgres) : IAsyncLifetime
{
    private ThreeNodes cluster = null!;
    private RunFile runs = null!;

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public async ValueTask InitializeAsync()
    {
        cluster = await ThreeNodes.StartAsync(
            await postgres.CreateDatabaseAsync(),
            ThreeNodes.ShortArmAheadSetting,
            [2, 1, 0],
            UntilJoiningAsync
        );
        runs = new RunFile(Path.Combine(cluster.Directory, "runs"));
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    [Fact]
    public async Task No_due_time_is_lost_or_duplicated_through_shutdown_drain_handover_and_crash()
    {
        await Nodes_started_in_reverse_seed_order_form_one_cluster();
        await cluster.Nodes[0].PutJobAsync(RunFile.Job, runs.CreateJobDocument("* * * * * *"));
        await UntilMoreRunsAsync();

        await Sigterm_of_the_active_scheduler_loses_nothing_and_it_returns_as_a_standby();
        await A_drained_node_hands_over_the_scheduler_and_runs_jobs_after_undrain();
        await Sigkill_of_the_active_scheduler_keeps_marked_results_and_loses_only_local_attempts();
        await A_node_that_is_stopped_during_a_handover_exits();
    }

    private async Task Nodes_started_in_reverse_seed_order_form_one_cluster()
    {
        var views = new List<string>();
        foreach (var node in cluster.Nodes)
        {
            var view = await node.GetAsync("/api/cluster");
            var scheduler = view.GetProperty("scheduler");
            views.Add(
                $"{scheduler.GetProperty("node")} of term {scheduler.GetProperty("term")}, {view.GetProperty("members").GetArrayLength()} members"
            );
        }

        Assert.Matches("^n[123] of term 1, 3 members$", Assert.Single(views.Distinct()));
    }

    private async Task Sigterm_of_the_active_scheduler_loses_nothing_and_it_returns_as_a_standby()
    {
        var (active, standby, term) = await GetRolesAsync();

        var loggedBefore = active.Log.Length;
        Assert.Equal(0, await active.TerminateAsync());
        Assert.DoesNotContain(") left the cluster.", active.Log[loggedBefore..], StringComparison.Ordinal);
        await UntilFailoverAsync(standby, term);
        await RestartAsStandbyAsync(active);

        await UntilMoreRunsAsync();
        Assert.Empty(await runs.FindMissingRunsAsync(standby, () => cluster.AllLogs));
    }

    private async Task A_drained_node_hands_over_the_scheduler_and_runs_jobs_after_undrain()
    {
        var (active, standby, term) = await GetRolesAsync();

        Assert.True(
            (await PostAsync(standby, $"/api/nodes/{active.Name}/drain?wait=60s")).GetProperty("empty").GetBoolean()
        );
        var drained = runs.Read().Count;
        await UntilMoreRunsAsync();

        await PostAsync(standby, "/api/cluster/handover");
        await UntilFailoverAsync(standby, term);
        await active.UntilReadyAsync();
        await cluster.UntilAllUpAsync();
        Assert.NotEqual(active, await cluster.GetActiveSchedulerAsync());
        Assert.False(active.HasExited);
        await UntilMoreRunsAsync();
        Assert.DoesNotContain(runs.Read().Skip(drained), run => run.Node == active.Name);

        Assert.Equal(
            "deleted",
            (await PostAsync(standby, $"/api/nodes/{active.Name}/undrain")).GetProperty("change").GetString()
        );
        await UntilAsync("the node works again", () => runs.Read().Skip(drained).Any(run => run.Node == active.Name));
        Assert.Empty(await runs.FindMissingRunsAsync(standby, () => cluster.AllLogs));
    }

    private async Task Sigkill_of_the_active_scheduler_keeps_marked_results_and_loses_only_local_attempts()
    {
        var (active, standby, term) = await GetRolesAsync();
        var failed = await RestartSteps.FailUpstreamAsync(standby);
        await standby.UntilResponseContainsAsync("/api/alerts/status", "extract failed");
        // Pause the dependent job, or its run could be lost with the node that is killed below.
        await PostAsync(standby, "/api/jobs/load/pause");
        Assert.True(await MarkSucceededAsync());

        await active.KillAsync();
        await UntilFailoverAsync(standby, term);
        Assert.Contains($"Node {active.Name} was downed: it has crashed", cluster.AllLogs);
        Assert.All(await runs.FindMissingRunsAsync(standby, () => cluster.AllLogs), unrun =>
            Assert.Equal(
                ("Lost", active.Name),
                (unrun.GetProperty("outcome").GetString(), unrun.GetProperty("node").GetString())
            )
        );

        await standby.UntilResponseContainsAsync(
            "/api/jobs/extract/executions",
            "marked as succeeded by ada: loaded manually"
        );
        Assert.False(await MarkSucceededAsync());
        await PostAsync(standby, "/api/jobs/load/resume");
        await standby.UntilResponseContainsAsync("/api/jobs/load", """recent":["Succeeded","Skipped"]""");
        await Until.SeenAsync(
            "the alerts of the marked run are resolved",
            () => standby.GetAsync("/api/alerts/status"),
            status =>
                $"{status.GetProperty("open")}" is var open && !open.Contains("extract") && !open.Contains("\"load")
        );
        await RestartAsStandbyAsync(active);

        async Task<bool> MarkSucceededAsync() =>
            (
                await PostAsync(
                    standby,
                    $"/api/executions/{failed}/mark-succeeded",
                    new { reason = "loaded manually", by = "ada" }
                )
            )
                .GetProperty("changed")
                .GetBoolean();
    }

    private async Task A_node_that_is_stopped_during_a_handover_exits()
    {
        var active = await cluster.GetActiveSchedulerAsync();
        await PostAsync(active, "/api/cluster/handover");
        Assert.Equal(0, await active.TerminateAsync());
    }

    private async Task<(TestNode Active, TestNode Standby, long Term)> GetRolesAsync()
    {
        var active = await cluster.GetActiveSchedulerAsync();
        return (active, cluster.Nodes.First(node => node != active), await cluster.GetTermAsync(active));
    }

    private async Task UntilFailoverAsync(TestNode asked, long term)
    {
        await Until.TrueAsync(
            $"a term above {term}",
            async () => await cluster.GetTermAsync(asked) > term,
            () => cluster.AllLogs
        );
        var planned = Now + ThreeNodes.BeyondArmAhead;
        await UntilAsync("a run that the new scheduler planned", () => runs.Read().Any(run => run.Due > planned));
    }

    private async Task RestartAsStandbyAsync(TestNode node)
    {
        node.Restart();
        await node.UntilReadyAsync();
        await cluster.UntilAllUpAsync();
        Assert.NotEqual(node, await cluster.GetActiveSchedulerAsync());
    }

    private Task UntilMoreRunsAsync()
    {
        var before = runs.Read().Count;
        return UntilAsync("three more runs", () => runs.Read().Count >= before + 3);
    }

    private Task UntilAsync(string what, Func<bool> condition) =>
        Until.TrueAsync(what, condition, () => cluster.AllLogs);

    private static Task UntilJoiningAsync(TestNode node) =>
        Until.TrueAsync(
            $"{node.Name} joins",
            () => node.Log.Contains("Forming a new cluster") || node.Log.Contains("Joining the existing cluster at"),
            () => node.Log
        );

    private static async Task<JsonElement> PostAsync(TestNode node, string path, object? body = null)
    {
        using var answer = await node.Http.PostAsync(path, body is null ? null : JsonContent.Create(body));
        Assert.True(
            answer.IsSuccessStatusCode,
            $"POST {path}: {(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}\n{node.Log}"
        );
        return await answer.Content.ReadFromJsonAsync<JsonElement>();
    }
}

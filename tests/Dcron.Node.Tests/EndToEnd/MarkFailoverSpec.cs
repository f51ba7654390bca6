using System.Net;
using System.Net.Http.Json;

namespace Dcron.Node.Tests.EndToEnd;

/// <summary>Marking a run as succeeded on real nodes.</summary>
[Collection(ClustersCollection.Name)]
public sealed class MarkFailoverSpec(SharedPostgres postgres)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    [Fact]
    public async Task A_mark_outlives_the_scheduler_that_accepted_it_and_resolves_the_alert()
    {
        await using var cluster = await ThreeNodes.StartAsync(await postgres.CreateDatabaseAsync());
        var scheduler = await cluster.SchedulerAsync();
        var other = cluster.Nodes.First(node => node != scheduler);
        var failed = await BreakAsync(other);
        await UntilAsync(other, "/api/alerts/status", text => text.Contains("extract failed"));
        // Otherwise the dependent job could be lost with the node.
        (await other.Http.PostAsync("/api/jobs/load/pause", null)).EnsureSuccessStatusCode();

        (await MarkAsync(other, failed)).EnsureSuccessStatusCode();
        await scheduler.KillAsync();

        await UntilAsync(other, "/api/jobs/extract/executions", text => text.Contains("marked as succeeded by ada: loaded manually"));
        await UntilAsync(other, "/api/cluster", text => !text.Contains($"\"name\":\"{scheduler.Name}\""));
        Assert.Contains("\"changed\":false", await (await MarkAsync(other, failed)).Content.ReadAsStringAsync());
        (await other.Http.PostAsync("/api/jobs/load/resume", null)).EnsureSuccessStatusCode();
        await UntilAsync(other, "/api/jobs/load", text => text.Contains("""recent":["Succeeded","Skipped"]"""));
        await UntilAsync(other, "/api/alerts/status", text => text.Contains("""open":[]"""));
    }

    [Fact]
    public async Task A_mark_is_refused_while_a_rollback_is_kept_open()
    {
        await using var node = await OneNode.StartAsync("dcron.cluster.keep-way-back=on");

        var run = await node.TryDcronAsync("execution", "mark-succeeded", await BreakAsync(node.Process), "--reason", "loaded manually");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("needs storage format 3. That format is held back by only.", run.Error);
        Assert.DoesNotContain("Upgraded the store", node.Process.Log);
    }

    [Fact]
    public async Task A_mark_outlives_a_restart()
    {
        await using var node = await OneNode.StartAsync();
        var failed = await BreakAsync(node.Process);
        await node.DcronAsync("execution", "mark-succeeded", failed, "--reason", "loaded manually", "--by", "ada");

        await node.Process.KillAsync();
        node.Process.Restart();
        await node.Process.UntilReadyAsync();

        await UntilAsync(node.Process, "/api/jobs/extract/executions", text => text.Contains("marked as succeeded by ada: loaded manually"));
        Assert.Contains("already marked", (await node.DcronAsync("execution", "mark-succeeded", failed, "--reason", "again")).Out);
        Assert.Contains("Upgraded the store to format 3", node.Process.Log);
    }

    private static async Task<string> BreakAsync(TestNode node)
    {
        await node.PutJobAsync("extract", new { schedule = "@manually", work = new { kind = "shell", command = "false" } });
        await node.PutJobAsync("load", new { after = new { jobs = new[] { "extract" } }, work = new { kind = "noop" } });
        using var run = await node.Http.PostAsync("/api/jobs/extract/run", null);
        await UntilAsync(node, "/api/jobs/load", text => text.Contains("""recent":["Skipped"]"""));
        return run.Headers.Location!.ToString().Split('/')[^1];
    }

    private static Task<HttpResponseMessage> MarkAsync(TestNode node, string id) =>
        node.Http.PostAsJsonAsync($"/api/executions/{id}/mark-succeeded", new { reason = "loaded manually", by = "ada" });

    private static Task UntilAsync(TestNode node, string path, Func<string, bool> holds)
    {
        var text = "";
        return Until.TrueAsync(path, Patience, async () =>
        {
            using var answer = await node.Http.GetAsync(path);
            text = await answer.Content.ReadAsStringAsync();
            return answer.StatusCode == HttpStatusCode.OK && holds(text);
        }, () => text);
    }
}

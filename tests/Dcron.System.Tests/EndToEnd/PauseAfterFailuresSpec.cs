using System.Text.Json;

namespace Dcron.SystemTests.EndToEnd;

[Collection(EndToEndCollection.Name)]
public sealed class PauseAfterFailuresSpec
{
    [Fact]
    public async Task A_frequent_job_runs_exactly_as_often_as_it_may_fail_across_restarts()
    {
        using var hook = new WebhookReceiver();
        await using var node = await OneNode.StartAsync($"dcron.alerts.webhook.url={hook.Address}", "dcron.alerts.group-wait=0");
        var runs = Path.Combine(node.Directory, "runs");
        var work = new { kind = "shell", command = $"echo run >> {runs}; exit 1" };
        await node.Process.PutJobAsync("flaky", new { schedule = "* * * * * *", work, pauseAfterFailures = 3, alerts = new { afterFailures = 3 } });

        var pause = await PauseAsync(node);
        Assert.Equal("failure guard", pause.GetProperty("by").GetString());
        Assert.StartsWith("3 consecutive executions failed", pause.GetProperty("reason").GetString());
        await node.UntilAsync("the last failure has raised an alert", () => hook.Taken.Any(body => body.Contains("flaky failed", StringComparison.Ordinal)));

        await node.Process.KillAsync();
        node.Process.Restart();
        await node.Process.UntilReadyAsync();
        Assert.Equal(pause.ToString(), (await PauseAsync(node)).ToString());
        Assert.Equal(3, File.ReadAllLines(runs).Length);
        Assert.Contains("Job flaky was paused by the failure guard", node.Process.Log);

        await node.DcronAsync("job", "resume", "flaky");
        Assert.NotEqual(pause.ToString(), (await PauseAsync(node)).ToString());
        Assert.Equal(6, File.ReadAllLines(runs).Length);
    }

    private static async Task<JsonElement> PauseAsync(OneNode node)
    {
        JsonElement pause = default;
        await node.UntilAsync("the job is paused", async () =>
            (await node.Process.GetAsync("/api/jobs/flaky")).TryGetProperty("paused", out pause) && pause.ValueKind == JsonValueKind.Object);
        return pause;
    }
}

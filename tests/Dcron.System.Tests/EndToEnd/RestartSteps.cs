using System.Text.Json;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Features whose state must survive the restarts of <see cref="RestartSpec"/>. Each step returns what it checks after the restart.</summary>
internal static class RestartSteps
{
    /// <summary>The lists decide the outcome and the retries, and the real exit code is kept.</summary>
    public static async Task<Func<Task>> ExitCodeListsAsync(OneNode node)
    {
        foreach (var code in new[] { 24, 2, 3 })
        {
            var work = new { kind = "shell", command = $"exit {code}", successExitCodes = new[] { 24 }, noRetryExitCodes = new[] { 2 } };
            await node.Process.PutJobAsync($"exit-{code}", new { schedule = "@manually", work, retry = new { attempts = 2, delay = "0s" } });
        }

        await node.Process.PutJobAsync("downstream", new { after = new { jobs = new[] { "exit-24" } }, work = new { kind = "noop" } });
        var listed = await node.RunJobAsync("exit-24");
        Assert.Equal("Succeeded 24", Summary(listed));
        Assert.Equal("Failed 2", Summary(await node.RunJobAsync("exit-2")));
        Assert.Equal("Failed 3 3", Summary(await node.RunJobAsync("exit-3")));
        await node.UntilAsync("the downstream job has succeeded", async () =>
            (await node.Process.GetAsync("/v1/jobs/downstream")).GetProperty("success_count").GetInt32() == 1);
        Assert.Equal("success", (await node.Process.GetAsync("/v1/jobs/exit-24")).GetProperty("status").GetString());

        return async () =>
        {
            Assert.Equal("Succeeded 24", Summary(await node.EndOfAsync(listed.GetProperty("id").GetString()!)));
            Assert.Equal("Failed 2", Summary(await node.RunJobAsync("exit-2")));
        };

        static string Summary(JsonElement run) =>
            $"{run.GetProperty("outcome")} {string.Join(' ', run.GetProperty("attempts").EnumerateArray().Select(a => a.GetProperty("exitCode")))}";
    }

    /// <summary>A frequent job runs exactly as often as it may fail.</summary>
    public static async Task<Func<Task>> PauseAfterFailuresAsync(OneNode node, WebhookReceiver alerts)
    {
        var runs = Path.Combine(node.Directory, "flaky-runs");
        var work = new { kind = "shell", command = $"echo run >> {runs}; exit 1" };
        await node.Process.PutJobAsync("flaky", new { schedule = "* * * * * *", work, pauseAfterFailures = 3, alerts = new { afterFailures = 3 } });

        var pause = await PauseAsync();
        Assert.Equal("failure guard", pause.GetProperty("by").GetString());
        Assert.StartsWith("3 consecutive executions failed", pause.GetProperty("reason").GetString());
        await node.UntilAsync("the last failure has raised an alert", () => alerts.Taken.Any(body => body.Contains("flaky failed", StringComparison.Ordinal)));

        return async () =>
        {
            Assert.Equal(pause.ToString(), (await PauseAsync()).ToString());
            Assert.Equal(3, File.ReadAllLines(runs).Length);
            Assert.Contains("Job flaky was paused by the failure guard", node.Process.Log);

            await node.DcronAsync("job", "resume", "flaky");
            Assert.NotEqual(pause.ToString(), (await PauseAsync()).ToString());
            Assert.Equal(6, File.ReadAllLines(runs).Length);
        };

        async Task<JsonElement> PauseAsync() => (await Until.SeenAsync(
            "the job is paused", () => node.Process.GetAsync("/api/jobs/flaky"),
            job => job.TryGetProperty("paused", out var paused) && paused.ValueKind == JsonValueKind.Object)).GetProperty("paused");
    }

    public static async Task<Func<Task>> MarkAsync(OneNode node)
    {
        var failed = await FailUpstreamAsync(node.Process);
        await node.DcronAsync("execution", "mark-succeeded", failed, "--reason", "loaded manually", "--by", "ada");

        return async () =>
        {
            await node.Process.UntilAnswersAsync("/api/jobs/extract/executions", "marked as succeeded by ada: loaded manually");
            Assert.Contains("already marked", (await node.DcronAsync("execution", "mark-succeeded", failed, "--reason", "again")).Out);
            Assert.Contains("Upgraded the store to format 3", node.Process.Log);
        };
    }

    /// <summary>The job extract fails, so that load is skipped. Returns the failed execution.</summary>
    public static async Task<string> FailUpstreamAsync(TestNode node)
    {
        await node.PutJobAsync("extract", new { schedule = "@manually", work = new { kind = "shell", command = "false" } });
        await node.PutJobAsync("load", new { after = new { jobs = new[] { "extract" } }, work = new { kind = "noop" } });
        using var run = await node.Http.PostAsync("/api/jobs/extract/run", null);
        await node.UntilAnswersAsync("/api/jobs/load", """recent":["Skipped"]""");
        return run.Headers.Location!.ToString().Split('/')[^1];
    }
}

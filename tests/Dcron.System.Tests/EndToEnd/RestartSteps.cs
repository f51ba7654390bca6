using System.Text.Json;
using System.Text.RegularExpressions;
using Dcron.SystemTests.RunReports;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Features whose state must survive the restarts of <see cref="RestartSpec"/>. Each step returns a check to
/// run after the restart.</summary>
internal static class RestartSteps
{
    /// <summary>Exit code lists decide the outcome and the retries, and the real exit code is kept.</summary>
    public static async Task<Func<Task>> ExitCodeListsAsync(OneNode node)
    {
        foreach (var code in new[] { 24, 2, 3 })
        {
            var work = new
            {
                kind = "shell",
                command = $"exit {code}",
                successExitCodes = new[] { 24 },
                noRetryExitCodes = new[] { 2 },
            };
            await node.Process.PutJobAsync(
                $"exit-{code}",
                new
                {
                    schedule = "@manually",
                    work,
                    retry = new { attempts = 2, delay = "0s" },
                }
            );
        }

        await node.Process.PutJobAsync(
            "downstream",
            new { after = new { jobs = new[] { "exit-24" } }, work = new { kind = "noop" } }
        );
        var listed = await node.RunJobAsync("exit-24");
        Assert.Equal("Succeeded 24", Summary(listed));
        Assert.Equal("Failed 2", Summary(await node.RunJobAsync("exit-2")));
        Assert.Equal("Failed 3 3", Summary(await node.RunJobAsync("exit-3")));
        await node.UntilAsync("the downstream job has succeeded", async () =>
            (await node.Process.GetAsync("/v1/jobs/downstream")).GetProperty("success_count").GetInt32() == 1
        );
        Assert.Equal("success", (await node.Process.GetAsync("/v1/jobs/exit-24")).GetProperty("status").GetString());

        return async () =>
        {
            Assert.Equal("Succeeded 24", Summary(await node.WaitForResultAsync(listed.GetProperty("id").GetString()!)));
            Assert.Equal("Failed 2", Summary(await node.RunJobAsync("exit-2")));
        };

        static string Summary(JsonElement run) =>
            $"{run.GetProperty("outcome")} {string.Join(' ', run.GetProperty("attempts").EnumerateArray().Select(a => a.GetProperty("exitCode")))}";
    }

    /// <summary>A frequent, failing job is paused after exactly the configured number of failures.</summary>
    public static async Task<Func<Task>> PauseAfterFailuresAsync(OneNode node, WebhookReceiver alerts)
    {
        var runs = Path.Combine(node.Directory, "flaky-runs");
        var work = new { kind = "shell", command = $"echo run >> {runs}; exit 1" };
        await node.Process.PutJobAsync(
            "flaky",
            new
            {
                schedule = "* * * * * *",
                work,
                pauseAfterFailures = 3,
                alerts = new { afterFailures = 3 },
            }
        );

        var pause = await WaitForPauseAsync();
        Assert.Equal("failure guard", pause.GetProperty("by").GetString());
        Assert.StartsWith("3 consecutive executions failed", pause.GetProperty("reason").GetString());
        await node.UntilAsync("the last failure has raised an alert", () =>
            alerts.Received.Any(body => body.Contains("flaky failed", StringComparison.Ordinal))
        );

        return async () =>
        {
            Assert.Equal(pause.ToString(), (await WaitForPauseAsync()).ToString());
            Assert.Equal(3, File.ReadAllLines(runs).Length);
            Assert.Contains("Job flaky was paused by the failure guard", node.Process.Log);

            await node.DcronAsync("job", "resume", "flaky");
            Assert.NotEqual(pause.ToString(), (await WaitForPauseAsync()).ToString());
            Assert.Equal(6, File.ReadAllLines(runs).Length);
        };

        async Task<JsonElement> WaitForPauseAsync() =>
            (
                await Until.SeenAsync(
                    "the job is paused",
                    () => node.Process.GetAsync("/api/jobs/flaky"),
                    job => job.TryGetProperty("paused", out var paused) && paused.ValueKind == JsonValueKind.Object
                )
            ).GetProperty("paused");
    }

    public static async Task<Func<Task>> MarkSucceededAsync(OneNode node)
    {
        var failed = await FailUpstreamAsync(node.Process);
        await node.DcronAsync("execution", "mark-succeeded", failed, "--reason", "loaded manually", "--by", "ada");

        return async () =>
        {
            await node.Process.UntilResponseContainsAsync(
                "/api/jobs/extract/executions",
                "marked as succeeded by ada: loaded manually"
            );
            Assert.Contains(
                "already marked",
                (await node.DcronAsync("execution", "mark-succeeded", failed, "--reason", "again")).Out
            );
            Assert.Contains("Upgraded the store to format 3", node.Process.Log);
        };
    }

    public static async Task<Func<Task>> SilenceAndAcknowledgementAsync(OneNode node, WebhookReceiver alerts)
    {
        var until = $"{TimeProvider.System.GetUtcNow().AddHours(2):yyyy-MM-ddTHH:mm:ssZ}";
        await node.DcronAsync("silence", "create", "backup-*", "--until", until, "--reason", "disk");
        foreach (var job in new[] { "backup-db", "payroll" })
        {
            await node.Process.PutJobAsync(
                job,
                new { schedule = "@manually", work = new { kind = "shell", command = "exit 3" } }
            );
            await node.RunJobAsync(job);
        }

        await UntilMatchesAsync("/api/alerts/status", "backup-db.*silencedUntil");
        await node.UntilAsync("the alert is sent", () => IsSent("payroll failed"));
        await node.DcronAsync("alert", "ack", "payroll", "--reason", "restoring");

        return async () =>
        {
            Assert.Contains("restoring", (await node.DcronAsync("alert", "status", "-o", "json")).Out);
            Assert.False(IsSent("backup-db"));
            await node.DcronAsync(
                "silence",
                "delete",
                (await node.DcronAsync("silence", "list", "-o", "name")).Out.Trim()
            );
            await node.UntilAsync("the silenced alert is sent", () => IsSent("backup-db failed"));
            await UntilMatchesAsync("/api/audit", "silence.delete.*alert.acknowledge.*silence.create");
        };

        bool IsSent(string text) => alerts.Received.Any(body => body.Contains(text, StringComparison.Ordinal));

        Task UntilMatchesAsync(string path, string pattern) =>
            Until.SeenAsync(
                $"{path} matches {pattern}",
                () => node.Process.Http.GetStringAsync(path),
                text => Regex.IsMatch(text, pattern, RegexOptions.Singleline, Patience)
            );
    }

    /// <summary>Queued reruns are in the memory of one node. A restart cancels them, and the report offers them
    /// again.</summary>
    public static async Task<Func<Task>> QueuedRerunsAsync(OneNode node, bool killed)
    {
        var labels = new { team = "repair" };
        string[] rerun = ["night", "1h", "--label", "team=repair", "--run-from", "head", "--yes"];
        await PutHeadAsync("@manually");
        // No node has this tag, so the rerun of the first due time waits for a node. It blocks the second rerun without
        // starting a process.
        await PutTailAsync(new { tags = new { gpu = "none" }, wait = "1h" });
        var due = "";
        for (var i = 1; i <= 2; i++)
        {
            due = await DueSoon.PutAsync(PutHeadAsync);
            await UntilReportedAsync($"{i} failed, {i} did not run");
        }

        Assert.Contains("A restart of the API node cancels", (await node.DcronAsync(rerun)).Error);
        await UntilReportedAsync("4 scheduled, 1 succeeded, 1 failed");
        await node.UntilAsync("the queue is logged", () =>
            node.Process.Log.Contains($"Queued 1 reruns of head, due {due} to {due}.")
        );

        return async () =>
        {
            Assert.Equal(
                !killed,
                node.Process.Log.Contains($"Cancelled the queued rerun of head.{due.Replace("-", "").Replace(":", "")}")
            );
            await PutTailAsync(target: null);
            await UntilReportedAsync("2 succeeded, 1 failed, 1 did not run");
            await node.DcronAsync(rerun);
            await UntilReportedAsync("4 scheduled, 4 succeeded");
        };

        async Task<JsonElement> PutHeadAsync(string schedule)
        {
            await node.Process.PutJobAsync(
                "head",
                new
                {
                    schedule,
                    labels,
                    work = new { kind = "shell", command = "test $DCRON_TRIGGER = backfill" },
                }
            );
            return await node.Process.GetAsync("/api/jobs/head");
        }

        Task PutTailAsync(object? target) =>
            node.Process.PutJobAsync(
                "tail",
                new
                {
                    after = new { jobs = new[] { "head" } },
                    labels,
                    target,
                    work = new { kind = "noop" },
                }
            );

        Task UntilReportedAsync(string counts) =>
            node.Process.UntilResponseContainsAsync("/api/night?when=1h&format=text&label=team%3Drepair", counts);
    }

    /// <summary>Makes the job <c>extract</c> fail, so that <c>load</c> is skipped. Returns the failed execution's
    /// ID.</summary>
    public static async Task<string> FailUpstreamAsync(TestNode node)
    {
        await node.PutJobAsync(
            "extract",
            new { schedule = "@manually", work = new { kind = "shell", command = "false" } }
        );
        await node.PutJobAsync(
            "load",
            new { after = new { jobs = new[] { "extract" } }, work = new { kind = "noop" } }
        );
        using var run = await node.Http.PostAsync("/api/jobs/extract/run", null);
        await node.UntilResponseContainsAsync("/api/jobs/load", """recent":["Skipped"]""");
        return run.Headers.Location!.ToString().Split('/')[^1];
    }
}

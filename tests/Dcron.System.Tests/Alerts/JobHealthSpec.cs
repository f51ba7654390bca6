using System.Net.Http.Json;
using System.Text.RegularExpressions;

namespace Dcron.SystemTests.Alerts;

/// <summary>Tests that every view shows the same job health. The node is a separate process, because meters are shared
/// within a process.</summary>
public sealed class JobHealthSpec : IAsyncDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-health-").FullName;
    private readonly WebhookReceiver hook = new();
    private readonly TestNode node;

    public JobHealthSpec()
    {
        var ports = FreePorts.Next(2);
        string[] settings = ["dcron.alerts.group-wait=0", "dcron.alerts.per-hour=3600"];
        node = TestNode.Start(
            "n1",
            ports[0],
            ports[1],
            Path.Combine(folder, "n1"),
            settings,
            TestNode.ConfigPath("single.conf")
        );
    }

    [Fact]
    public async Task An_SLA_violation_shows_in_badge_report_status_and_metrics_without_a_channel()
    {
        await node.UntilReadyAsync();
        await PutJobAsync("hasty", "true", expect: new { runsAtLeast = "1h" });
        await PutJobAsync("fine", "sleep 0.2");
        await RunJobsAsync("hasty", "fine");

        await UntilResponseMatchesAsync(
            "/metrics",
            MetricPattern("dcron_job_last_duration_seconds", "fine", @"[\d.]+")
        );
        Assert.Matches(
            MetricPattern("dkron_job_executions_failed_total", "fine", "0"),
            await node.Http.GetStringAsync("/metrics")
        );
        await AssertFailingAsync();

        await node.KillAsync();
        node.Restart();
        await node.UntilReadyAsync();
        await AssertFailingAsync();

        await PutJobAsync("hasty", "sleep 1.1", expect: new { runsAtLeast = "1s" });
        await RunJobsAsync("hasty");
        await UntilResponseMatchesAsync("/api/badge", "2 ok");
        await UntilResponseMatchesAsync("/metrics", MetricPattern("dcron_job_healthy", "hasty", "1"));
        Assert.Contains(
            "Resolved: `hasty` finished too quickly",
            await node.Http.GetStringAsync("/api/night?when=1h&format=text")
        );

        await DcronAsync("job pause fine");
        (await node.Http.DeleteAsync("/api/jobs/hasty")).EnsureSuccessStatusCode();
        await Until.TrueAsync("no health is exported", async () =>
            !(await node.Http.GetStringAsync("/metrics")).Contains("dcron_job_healthy{")
        );

        await AssertFailedDeliveryCounterStartsAtZeroAsync();
        await AssertAlertFollowsItsCauseAsync();

        async Task AssertFailingAsync()
        {
            await UntilResponseMatchesAsync("/api/badge", "1 of 2 failing");
            await UntilResponseMatchesAsync("/metrics", MetricPattern("dcron_job_healthy", "hasty", "0"));
            var metrics = await node.Http.GetStringAsync("/metrics");
            Assert.Matches(MetricPattern("dcron_job_healthy", "fine", "1"), metrics);
            Assert.Matches(MetricPattern("dcron_job_last_success_timestamp_seconds", "fine", @"\d{10}"), metrics);
            var report = await node.GetAsync("/api/night?when=1h");
            Assert.Equal(
                (false, "too-short"),
                (report.GetProperty("quiet").GetBoolean(), $"{report.GetProperty("alerts")[0].GetProperty("kind")}")
            );
            Assert.Matches("degraded(?s:.*)1 firing", await DcronAsync("status"));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        hook.Dispose();
        await Folders.DeleteAsync(folder);
    }

    private static string MetricPattern(string name, string job, string value) =>
        $$"""{{name}}\{[^}]*job_name="{{job}}"\} {{value}}\s""";

    private async Task AssertFailedDeliveryCounterStartsAtZeroAsync()
    {
        const string Failed = """dcron_alerts_tries_total\{[^}]*channel="hook",result="failed"\} """;
        await DcronAsync($"channel set hook type=webhook url={hook.Address}");
        await UntilResponseMatchesAsync("/metrics", Failed + "0");
        hook.StatusCodes.Enqueue(404);
        await PutJobAsync("payroll", "exit 4");

        await RunJobsAsync("payroll");

        await UntilResponseMatchesAsync("/metrics", Failed + "1");
    }

    private async Task AssertAlertFollowsItsCauseAsync()
    {
        await FailAsync("password expired");
        await FailAsync("table orders is missing");
        await DcronAsync("alert close payroll");
        await UntilResponseMatchesAsync("/api/findings", "\"status\":\"healthy\"");
        await FailAsync("password expired again");
        await DcronAsync("job pause payroll");
        await UntilResponseMatchesAsync("/api/findings", "\"status\":\"healthy\"");

        await DcronAsync("job resume fine");
        await UntilResponseMatchesAsync("/metrics", MetricPattern("dcron_job_healthy", "fine", "1"));
        await DcronAsync("node drain n1");
        await UntilResponseMatchesAsync("/metrics", @"\A(?!.*dcron_job_healthy\{)");

        async Task FailAsync(string error)
        {
            await PutJobAsync("payroll", $"echo {error}; exit 4");
            await RunJobsAsync("payroll");
            await UntilResponseMatchesAsync("/api/findings", $"exit code 4: {error}");
            await Until.TrueAsync("the cause is notified", () =>
                Task.FromResult(hook.Received.Any(body => body.Contains(error, StringComparison.Ordinal)))
            );
        }
    }

    private Task PutJobAsync(string name, string command, object? expect = null) =>
        node.PutJobAsync(
            name,
            new
            {
                schedule = "@manually",
                expect,
                work = new { kind = "shell", command },
            }
        );

    private async Task RunJobsAsync(params string[] jobs)
    {
        foreach (var job in jobs)
            (await node.Http.PostAsJsonAsync($"/api/jobs/{job}/run", new { })).EnsureSuccessStatusCode();
    }

    private async Task<string> DcronAsync(string line)
    {
        var run = await CliRun.RunAsync(line.Split(' '), endpointVariable: node.Http.BaseAddress!.ToString());
        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        return run.Out;
    }

    private Task UntilResponseMatchesAsync(string path, string pattern)
    {
        var response = "";
        var wanted = new Regex(pattern, RegexOptions.Singleline, Until.Patience);
        async Task<bool> MatchesAsync() => wanted.IsMatch(response = await node.Http.GetStringAsync(path));
        return Until.TrueAsync($"{path} matches {pattern}", MatchesAsync, () => response);
    }
}

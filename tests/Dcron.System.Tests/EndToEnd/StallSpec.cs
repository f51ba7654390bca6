using Dcron.SystemTests.Ui;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>A scheduler process and a linked executor whose only slot is held by a hung job. The settings only shorten
/// waits.</summary>
public sealed class StallSpec : IAsyncDisposable
{
    private const string Finding =
        "Node x is stalled (slots-full): 1 attempt overdue and waiting for a free slot, 1 of 1 in use. Jobs: hung";

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-stall-").FullName;
    private readonly WebhookReceiver hook = new();
    private readonly WebhookReceiver heartbeats = new();
    private readonly List<TestNode> nodes = [];

    private TestNode Scheduler => nodes[0];

    private string Gate => Path.Combine(folder, "gate");

    [Fact]
    public async Task A_stalled_executor_is_reported_in_every_view_until_a_slot_is_free()
    {
        StartNode(
            "s",
            "single.conf",
            "akka.cluster.roles=scheduler,api",
            "dcron.scheduler.stall-after=3s",
            "dcron.scheduler.no-node-grace=5m",
            $"dcron.alerts.webhook.url={hook.Address}",
            "dcron.alerts.group-wait=0",
            $"dcron.alerts.heartbeat.url={heartbeats.Address}",
            "dcron.alerts.heartbeat.every=1s"
        );
        await Scheduler.UntilReadyAsync();
        StartNode(
            "x",
            "executor.conf",
            "dcron.node.connection=link",
            "dcron.executor.max-running=1",
            $"akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.1:{Scheduler.Port}"
        );
        await using var browser = await UiBrowser.StartAsync();
        await UntilAsync("x is linked", async () =>
            (await GetAsync("/api/nodes?status=linked")).Contains("\"x\"", StringComparison.Ordinal)
        );
        await RunJobAsync("hung", $"touch {folder}/begun; until [ -e {Gate} ]; do sleep 0.2; done");
        await UntilAsync("the job hangs", () => Task.FromResult(File.Exists(Path.Combine(folder, "begun"))));
        await RunJobAsync("healthy", "true");

        await UntilAsync("doctor fails", async () =>
            await DoctorAsync() is { ExitCode: 1 } run && run.Out.Contains(Finding, StringComparison.Ordinal)
        );
        await UntilAsync("it is logged", () =>
            Task.FromResult(Scheduler.Log.Contains(Finding, StringComparison.Ordinal))
        );
        await UntilNotifiedAsync("Node x is stalled");
        await UntilAsync("the metric is 1", async () => await GetStalledMetricAsync() == "1");
        Assert.Contains("Stalled: x (slots-full)", await GetAsync("/health/ready"), StringComparison.Ordinal);
        Assert.Contains("jobs: stalled", await GetAsync("/api/badge"), StringComparison.Ordinal);
        heartbeats.Received.Clear();
        await AssertPagesAsync(browser);
        Assert.Empty(heartbeats.Received);

        await File.WriteAllTextAsync(Gate, "", TestContext.Current.CancellationToken);
        await UntilAsync("doctor passes", async () => (await DoctorAsync()).ExitCode == 0);
        await UntilNotifiedAsync("Node x is no longer stalled");
        await UntilAsync("the metric is 0", async () => await GetStalledMetricAsync() == "0");
        await UntilAsync("the heartbeat resumes", () => Task.FromResult(!heartbeats.Received.IsEmpty));
    }

    public async ValueTask DisposeAsync()
    {
        await File.WriteAllTextAsync(Gate, "");
        foreach (var node in nodes)
            await node.DisposeAsync();
        hook.Dispose();
        heartbeats.Dispose();
        await Folders.DeleteAsync(folder);
    }

    private async Task AssertPagesAsync(UiBrowser browser)
    {
        await using var page = await browser.OpenAsync(Scheduler.Http.BaseAddress!.ToString(), () => Scheduler.Log);
        await page.LoadAsync("");
        await page.WaitForTextAsync(Finding);
        await page.TakeScreenshotAsync("stalled-now");
        await page.LoadAsync("wall");
        await Microsoft
            .Playwright.Assertions.Expect(page.Page.Locator(".wall.bad h1"))
            .ToHaveTextAsync("Jobs are stalled");
        await page.TakeScreenshotAsync("stalled-wall");
    }

    private void StartNode(string name, string conf, params string[] settings)
    {
        var ports = FreePorts.Next(2);
        nodes.Add(
            TestNode.Start(name, ports[0], ports[1], Path.Combine(folder, name), settings, TestNode.ConfigPath(conf))
        );
    }

    private async Task RunJobAsync(string job, string command)
    {
        await Scheduler.PutJobAsync(job, new { schedule = "@manually", work = new { kind = "shell", command } });
        using var answer = await Scheduler.Http.PostAsync(
            $"/api/jobs/{job}/run",
            null,
            TestContext.Current.CancellationToken
        );
        answer.EnsureSuccessStatusCode();
    }

    private Task<CliRun> DoctorAsync() =>
        CliRun.RunAsync(["doctor"], endpointVariable: Scheduler.Http.BaseAddress!.ToString());

    // Throws unless the response has a success status.
    private Task<string> GetAsync(string path) =>
        Scheduler.Http.GetStringAsync(path, TestContext.Current.CancellationToken);

    private async Task<string?> GetStalledMetricAsync() =>
        (await GetAsync("/metrics"))
            .Split('\n')
            .Where(line => line.StartsWith("dcron_node_stalled{", StringComparison.Ordinal))
            .FirstOrDefault(line =>
                line.Contains("node=\"x\"", StringComparison.Ordinal)
                && line.Contains("cause=\"slots-full\"", StringComparison.Ordinal)
            )
            ?.Split(' ')[1];

    private Task UntilNotifiedAsync(string title) =>
        UntilAsync($"the webhook gets '{title}'", () =>
            Task.FromResult(hook.Received.Any(body => body.Contains($"\"{title}\"", StringComparison.Ordinal)))
        );

    private Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Until.TrueAsync(what, condition, () => string.Join('\n', nodes.Select(node => node.Log)));
}

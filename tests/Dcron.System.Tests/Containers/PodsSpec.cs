using System.Net;
using System.Net.Http.Json;
using Dcron.SystemTests.EndToEnd;
using k8s.Models;
using static Dcron.Fixtures.Deployment;

namespace Dcron.SystemTests.Containers;

/// <summary>Runs the manifests' pods as real processes, with a mock Kubernetes API and an OTLP collector. It is one
/// test, because processes are expensive to start.</summary>
[Trait("tier", "release")]
public sealed class PodsSpec(SharedPostgres postgres) : IAsyncLifetime
{
    private const string FirstScheduler = "dcron-scheduler-0",
        SecondScheduler = "dcron-scheduler-1",
        Worker = "dcron-executor-a",
        Secret = "hush-hush";

    private readonly Deployment deployment = new("kubernetes");
    private readonly MockKubernetes kubernetes = new();
    private readonly Collector collector = new();
    private readonly List<RunningPod> pods = [];
    private Dictionary<string, string> variables = [];

    private string Logs => string.Concat(pods.Select(pod => $"\n{pod.Process.Name}:\n{pod.Process.Log}"));

    public async ValueTask InitializeAsync()
    {
        deployment.StoreConnectionString = await postgres.CreateDatabaseAsync();
        await deployment.RunDocumentedCertifyCommandsAsync();
        await deployment.CertifyAsync("member");
        await collector.StartAsync();
        variables = new(await kubernetes.StartAsync(deployment.Folder))
        {
            ["OTEL_EXPORTER_OTLP_ENDPOINT"] = collector.Http,
            ["OTEL_EXPORTER_OTLP_HEADERS"] = Collector.Header,
            ["OTEL_EXPORTER_OTLP_TIMEOUT"] = "200000",
            ["OTEL_BSP_SCHEDULE_DELAY"] = "200",
            ["OTEL_METRIC_EXPORT_INTERVAL"] = "5000",
        };
    }

    [Fact]
    public async Task Pods_discover_their_cluster_and_export_telemetry()
    {
        var worker = StartPod(
            Executor,
            Worker,
            [.. TelemetrySettings(collector.Grpc), "dcron.telemetry.protocol=grpc", "dcron.node.tags.is=worker"]
        );
        var member = StartPod(
            Executor,
            "member",
            [
                .. TelemetrySettings($"{collector.Http}/away"),
                "dcron.node.connection=member",
                "dcron.node.tags.is=member",
                "dcron.probes.metrics=off",
                $"dcron.trust.certificate={deployment.PathOf("certificates/member.pem")}",
                "akka.remote.dot-netty.tcp.public-hostname=127.0.0.1",
            ]
        );
        await AssertNotReadyWithoutSchedulerAsync(worker, member);

        var first = await StartSchedulerAsync(FirstScheduler, worker);
        await UntilAsync("the linked executor has found it", worker.IsReadyAsync);
        await UntilAsync("the member has found it", member.IsReadyAsync);
        await AssertJobsRunWithoutCollectorAsync(first, member);
        await AssertRetriesShareOneTraceAsync(first);
        await AssertDashboardAndRuleMetricsExistAsync(first, worker);
        var second = await TraceAcrossFailoverAsync(first, worker);

        foreach (
            var (node, metric) in new[]
            {
                (Worker, "dcron.attempt.lateness"),
                (SecondScheduler, "dcron.executions.ended"),
            }
        )
        {
            await UntilAsync($"metrics and log of {node} arrive", () =>
                collector.Metrics.Contains((node, metric))
                && collector.Logs.Any(line =>
                    line.Node == node && line.Body.StartsWith("dcron is ready", StringComparison.Ordinal)
                )
            );
        }

        Assert.DoesNotContain(collector.Bodies, body => body.Contains(Secret));
        await AssertExecutorsShareCertificateAsync(second, worker);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var pod in pods)
            await pod.Process.DisposeAsync();
        await collector.DisposeAsync();
        await kubernetes.DisposeAsync();
        await Folders.DeleteAsync(deployment.Folder);
    }

    private static string[] TelemetrySettings(string endpoint) =>
        [$"dcron.telemetry.endpoint={endpoint}", $"dcron.telemetry.headers={Collector.Header}"];

    private async Task AssertNotReadyWithoutSchedulerAsync(RunningPod worker, RunningPod member)
    {
        await UntilAsync("it says that it may not ask", () => worker.Process.Log.Contains("Check RBAC"));
        kubernetes.Pods = [MockKubernetes.CreatePod(Executor, worker.RemotingPort)];
        await UntilAsync("it says that none is there", () =>
            worker.Process.Log.Contains("No running pod has the labels")
        );
        // With wrong labels a node discovers itself, which Akka treats as the signal to form a cluster.
        kubernetes.Pods = [MockKubernetes.CreatePod(Scheduler, member.RemotingPort)];
        await UntilAsync("the member finds itself", () =>
            member.Process.Log.Contains($"scheduler nodes through Kubernetes: 127.0.0.1:{member.RemotingPort}")
        );
        foreach (var pod in pods)
            Assert.Equal((true, false), (await pod.IsLiveAsync(), await pod.IsReadyAsync()));
    }

    private async Task AssertJobsRunWithoutCollectorAsync(RunningPod scheduler, RunningPod member)
    {
        await UntilAsync("it says that its collector is away", () =>
            member.Process.Log.Contains("Telemetry is being dropped")
        );
        await RunJobAsync(scheduler, "unseen", "member", new { kind = "noop" });

        Assert.Equal("Succeeded", (await WaitForSpanAsync("unseen", "job unseen")).Tags["dcron.outcome"]);
        Assert.Equal(
            HttpStatusCode.Forbidden,
            (await Assert.ThrowsAsync<HttpRequestException>(member.ScrapeAsync)).StatusCode
        );
        Assert.Equal(0, await member.Process.TerminateAsync());
    }

    private async Task AssertRetriesShareOneTraceAsync(RunningPod scheduler)
    {
        using var server = new WebhookReceiver();
        server.StatusCodes.Enqueue(500);
        server.StatusCodes.Enqueue(500);
        await RunJobAsync(
            scheduler,
            "call",
            "worker",
            new { kind = "http", url = $"{server.Address}?key={Secret}" },
            attempts: 2
        );

        var root = await WaitForSpanAsync("call", "job call");
        var runs = collector.Spans.Where(span => span.Trace == root.Trace && span.Name == "run").ToList();
        Assert.True(root.Failed);
        Assert.Equal(
            [("1", "500"), ("2", "500")],
            runs.Select(run => (run.Tags["dcron.attempt"], run.Tags["dcron.exit_code"]))
        );
        Assert.Equal($"00-{root.Trace}-{runs[1].Id}-01", server.Headers["traceparent"]);
    }

    private async Task AssertDashboardAndRuleMetricsExistAsync(RunningPod scheduler, RunningPod worker)
    {
        await UntilAsync("the alert of the failure is tried", () =>
            collector.Metrics.Contains((FirstScheduler, "dcron.alerts.tries"))
        );
        var queries = ShippedQueries.All();
        queries.Add(("min by (job_name) (dcron_job_healthy)", ""));
        var lacking = "";
        await Until.TrueAsync(
            "nodes have all that the queries name",
            async () =>
            {
                var scraped = await scheduler.ScrapeAsync() + await worker.ScrapeAsync();
                return (
                    lacking = string.Join(
                        '\n',
                        queries.SelectMany(one => ShippedQueries.FindMissingSeries(scraped, one.Query, one.Texts))
                    )
                )
                    is "";
            },
            () => lacking + Logs
        );
        Assert.Matches("""dcron_executions_ended_total\{[^}]*outcome="Failed"\} 1\b""", await scheduler.ScrapeAsync());
    }

    // The second scheduler node's address can only be discovered through Kubernetes.
    private async Task<RunningPod> TraceAcrossFailoverAsync(RunningPod first, RunningPod worker)
    {
        var gate = deployment.PathOf("gate");
        var command = $"echo {Secret}; until [ -e {gate} ]; do sleep 1; done; echo $TRACEPARENT >{gate}";
        await RunJobAsync(first, "long", "worker", new { kind = "shell", command });
        await WaitForSpanAsync("long", "persist");
        await WaitForSpanAsync("long", "start");
        Assert.Equal(0, await first.Process.TerminateAsync());
        await File.WriteAllTextAsync(gate, "");
        var second = await StartSchedulerAsync(SecondScheduler, worker);

        var root = await WaitForSpanAsync("long", "job long");
        var run = await WaitForSpanAsync("long", "run");
        Assert.Equal(("", "Succeeded", Worker), (root.Parent, root.Tags["dcron.outcome"], run.Tags["dcron.node"]));
        Assert.Equal(
            [
                ("arm", Worker),
                ("end", SecondScheduler),
                ("persist", FirstScheduler),
                ("plan", FirstScheduler),
                ("run", SecondScheduler),
                ("start", Worker),
            ],
            collector
                .Spans.Where(span => span.Trace == root.Trace && span.Parent == root.Id)
                .Select(span => (span.Name, span.Node))
                .Distinct()
                .Order()
        );
        Assert.Equal($"00-{root.Trace}-{run.Id}-01\n", await File.ReadAllTextAsync(gate));
        return second;
    }

    private async Task AssertExecutorsShareCertificateAsync(RunningPod scheduler, RunningPod worker)
    {
        variables.Clear();
        string[] bySeeds =
        [
            "dcron.cluster.kubernetes.selector=",
            $"akka.cluster.seed-nodes=akka.tcp://dcron@localhost:{scheduler.RemotingPort}",
        ];
        var plain = StartPod(Executor, "dcron-executor-b", bySeeds);
        await UntilAsync("a second pod is taken in", plain.IsReadyAsync);
        Assert.True(await worker.IsReadyAsync());
        if (OperatingSystem.IsLinux())
            Assert.DoesNotMatch(
                "Kubernetes|OpenTelemetryProtocol",
                await File.ReadAllTextAsync($"/proc/{plain.Process.Id}/maps")
            );

        await PostAsync(scheduler, "/api/nodes/dcron-executor-*/revoke");

        await UntilAsync("both end", () => worker.Process.HasExited && plain.Process.HasExited);
    }

    private async Task<RunningPod> StartSchedulerAsync(string name, RunningPod worker)
    {
        var pod = StartPod(
            Scheduler,
            name,
            [
                "dcron.limits.labels.\"pool=db\"=1",
                $"dcron.alerts.webhook.url={collector.Http}/away",
                "dcron.alerts.group-wait=1s",
                "dcron.scheduler.no-node-grace=4m",
                "dcron.scheduler.partitions=1",
            ]
        );
        kubernetes.Pods =
        [
            MockKubernetes.CreatePod(Executor, worker.RemotingPort),
            MockKubernetes.CreatePod(Scheduler, pod.RemotingPort),
        ];
        await UntilAsync($"{name} has started", () => pod.Process.Log.Contains("dcron is ready"));
        await UntilAsync($"{name} is ready", async () => await pod.IsLiveAsync() && await pod.IsReadyAsync());
        await UntilAsync("it wants a token", async () =>
            (await pod.Process.Http.GetAsync("/api/jobs")).StatusCode == HttpStatusCode.Unauthorized
        );
        var token = await RunDcrondAsync(["admin-token", .. pod.Container.Args], pod.Container.Variables);
        pod.Process.Http.DefaultRequestHeaders.Authorization = new("Bearer", token.Out.Trim());
        await UntilAsync("the token counts", async () =>
            (await pod.Process.Http.GetAsync("/api/jobs")).IsSuccessStatusCode
        );
        return pod;
    }

    private RunningPod StartPod(V1PodTemplateSpec template, string name, string[] settings)
    {
        pods.Add(
            new RunningPod(deployment, template, name, variables, ["dcron.trust.nodes.member=executor", .. settings])
        );
        return pods[^1];
    }

    private async Task RunJobAsync(RunningPod scheduler, string job, string on, object work, int attempts = 1)
    {
        var target = new { tags = new { @is = on } };
        await scheduler.Process.PutJobAsync(
            job,
            new
            {
                schedule = "@manually",
                work,
                target,
                retry = new { attempts, delay = "1s" },
            }
        );
        await PostAsync(scheduler, $"/api/jobs/{job}/run");
    }

    // Retries the request, which is rejected until an eligible node is available.
    private Task PostAsync(RunningPod scheduler, string path) =>
        UntilAsync($"{path} is taken", async () =>
            (await scheduler.Process.Http.PostAsJsonAsync(path, new { })).EnsureSuccessStatusCode().IsSuccessStatusCode
        );

    private async Task<ReceivedSpan> WaitForSpanAsync(string job, string name)
    {
        var spans = collector.Spans.Where(span => span.Name == name && span.Tags["dcron.job"] == job);
        await UntilAsync($"the span {name} of {job} arrives", () => spans.Any());
        return spans.First();
    }

    private Task UntilAsync(string phase, Func<bool> condition) => Until.TrueAsync(phase, condition, () => Logs);

    private Task UntilAsync(string phase, Func<Task<bool>> condition) => Until.TrueAsync(phase, condition, () => Logs);
}

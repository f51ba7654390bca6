using System.Diagnostics.Metrics;
using System.Net;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Api.Metrics;
using Dcron.Application.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;

namespace Dcron.Api.Tests.Metrics;

public sealed class MetricsEndpointSpec
{
    [Fact]
    public async Task Exposes_Dcron_meters_in_Prometheus_format()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddDcronMetrics("n1");
        await using var app = builder.Build().MapDcronMetrics();
        await app.StartAsync();
        using var meter = new Meter("Dcron.Executor");
        meter
            .CreateCounter<long>("dkron.job.executions.succeeded")
            .Add(3, new KeyValuePair<string, object?>("job_name", "backup"));
        var failures = meter.CreateCounter<long>("dkron.job.executions.failed");
        for (var job = 1; job < 2000; job++)
            failures.Add(1, new KeyValuePair<string, object?>("job_name", $"job-{job}"));
        var buckets = new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.125] };
        meter.CreateHistogram("dcron.attempt.lateness", "s", advice: buckets).Record(0.1);
        using var http = new HttpClient();
        using var response = await http.GetAsync(new Uri(app.Urls.Single() + "/metrics"));
        var text = await response.Content.ReadAsStringAsync();

        Assert.Equal("text/plain", response.Content.Headers.ContentType!.MediaType);
        Assert.Matches("""dkron_job_executions_succeeded_total\{[^}]*job_name="backup"[^}]*\} 3""", text);
        Assert.Contains("job_name=\"job-1999\"", text, StringComparison.Ordinal);
        Assert.Contains("le=\"0.125\"", text, StringComparison.Ordinal);
        Assert.Contains("""service_name="dcron",service_instance_id="n1" """.TrimEnd(), text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_scrape_reports_a_job_without_an_eligible_node_as_unhealthy_and_names_each_line()
    {
        var client = new FakeClient();
        var name = JobId.Parse("stranded");
        var job = new JobDefinition
        {
            Name = name,
            Schedule = ScheduleParser.Parse("@daily", null, name),
            Work = new NoopWork(),
        };
        client.SetJob(new JobView(job, 1, FakeClient.Now, FakeClient.Now, null, FakeClient.Now, [], [], []));
        var line = job with
        {
            Name = JobId.Parse("rotate-fz57zas674ka"),
            Crontab = new()
            {
                File = "/etc/crontab",
                Line = 1,
                Key = "k",
                Digest = "d",
                Nodes = ["web1"],
                IsLocal = true,
            },
        };
        client.SetJob(new JobView(line, 1, FakeClient.Now, FakeClient.Now, null, FakeClient.Now, [], [], []));
        client.Nodes = [new("a", "", ["api"], job.Target.Tags, NodeStatus.Up, 0, 0, 0, TimeSpan.Zero)];
        await using var app = CreateApp(client, client.Projection, TimeProvider.System);
        await app.StartAsync();
        using var http = new HttpClient();

        var metrics = await http.GetStringAsync(new Uri(app.Urls.Single() + "/metrics"));

        Assert.Matches(@"dcron_job_healthy\{[^}]*stranded[^}]*\} 0", metrics);
        Assert.Matches(
            """dcron_job_crontab_info\{[^}]*job_name="rotate-fz57zas674ka",line="rotate",node="web1"\} 1""",
            metrics
        );
    }

    [Fact]
    public async Task Reports_every_job_while_jobs_are_added_and_replaced()
    {
        var clock = new FakeTimeProvider(FakeClient.Now);
        List<JobView> jobs = [];
        var exporter = new HealthyJobsExporter();
        using var export = OpenTelemetry
            .Sdk.CreateMeterProviderBuilder()
            .AddDcronMeters()
            .AddReader(new BaseExportingMetricReader(exporter))
            .Build();
        export.ReclaimUnobservedSeries();
        await using var app = CreateApp(new FakeClient(), new FakeProjection(() => jobs), clock, withOtlp: true);
        await app.StartAsync();
        using var http = new HttpClient();
        var schedule = ScheduleParser.Parse("@daily", null, JobId.Parse("any"));

        foreach (var (round, count) in Enumerable.Repeat(21_000, 3).Prepend(10).Index())
        {
            jobs =
            [
                .. from i in Enumerable.Range(0, count)
                let job = new JobDefinition
                {
                    Name = JobId.Parse($"round{round}-{i}"),
                    Schedule = schedule,
                    Work = new NoopWork(),
                }
                select new JobView(job, 1, FakeClient.Now, FakeClient.Now, null, FakeClient.Now, [], [], []),
            ];
            clock.Advance(TimeSpan.FromMinutes(1));

            var lines = (await http.GetStringAsync(new Uri(app.Urls.Single() + "/metrics"))).Split('\n');

            Assert.Single(lines, "# TYPE dcron_job_healthy gauge");
            var series = Array.FindAll(lines, line => line.StartsWith("dcron_job_healthy", StringComparison.Ordinal));
            Assert.Equal((count, count), (series.Length, series.Count(line => line.Contains($"round{round}-"))));

            clock.Advance(TimeSpan.FromMinutes(1));
            export.ForceFlush();
            Assert.Equal(count, exporter.SeriesCount);
        }
    }

    private sealed class HealthyJobsExporter : OpenTelemetry.BaseExporter<Metric>
    {
        public int SeriesCount { get; private set; }

        public override OpenTelemetry.ExportResult Export(in OpenTelemetry.Batch<Metric> batch)
        {
            SeriesCount = 0;
            foreach (var metric in batch)
                if (metric.Name == "dcron.job.healthy")
                    foreach (ref readonly var point in metric.GetMetricPoints())
                        SeriesCount++;
            return OpenTelemetry.ExportResult.Success;
        }
    }

    [Theory]
    [InlineData("text/plain", DecompressionMethods.None)]
    [InlineData("text/plain", DecompressionMethods.GZip)]
    [InlineData("application/openmetrics-text", DecompressionMethods.GZip)]
    public async Task Writes_job_series_once_in_the_negotiated_format(string format, DecompressionMethods compression)
    {
        var name = JobId.Parse("grüße");
        var job = new JobDefinition
        {
            Name = name,
            Schedule = ScheduleParser.Parse("@daily", null, name),
            Work = new NoopWork(),
        };
        var view = new JobView(job, 1, FakeClient.Now, FakeClient.Now, null, FakeClient.Now, [], [], [])
        {
            Counters = Counters.None with { LastSuccess = DateTimeOffset.FromUnixTimeSeconds(1798924680) },
        };
        await using var app = CreateApp(
            new FakeClient(),
            new FakeProjection(() => [view]),
            TimeProvider.System,
            withOtlp: true
        );
        await app.StartAsync();
        using var http = new HttpClient(new SocketsHttpHandler { AutomaticDecompression = compression });
        http.DefaultRequestHeaders.Accept.ParseAdd($"{format};version=1.0.0");

        var lines = (await http.GetStringAsync(new Uri(app.Urls.Single() + "/metrics"))).TrimEnd().Split('\n');

        const string metric = "dcron_job_last_success_timestamp_seconds";
        Assert.Single(lines, $"# TYPE {metric} gauge");
        Assert.Single(lines, metric + """{otel_scope_name="Dcron.Jobs",job_name="grüße"} 1798924680""");
        Assert.Equal(format != "text/plain", lines.Contains($"# UNIT {metric} seconds"));
        Assert.Equal(format == "text/plain" ? -1 : lines.Length - 1, Array.IndexOf(lines, "# EOF"));
        Assert.Contains(lines, line => line.StartsWith("dotnet_gc_", StringComparison.Ordinal));
    }

    private static WebApplication CreateApp(
        FakeClient client,
        FakeProjection jobs,
        TimeProvider clock,
        bool withOtlp = false
    )
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder
            .Services.AddDcronMetrics("n1")
            .AddJobMetrics(withOtlp)
            .AddSingleton(clock)
            .Configure<PrometheusAspNetCoreOptions>(options => options.ScrapeResponseCacheDurationMilliseconds = 0)
            .AddKeyedSingleton<IJobProjection>(Unguarded.ServiceKey, jobs)
            .AddKeyedSingleton<IDcronClient>(Unguarded.ServiceKey, client);
        return builder.Build().MapDcronMetrics();
    }
}

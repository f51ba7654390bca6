using System.Net;
using System.Net.Sockets;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Node.Telemetry;
using Serilog;

namespace Dcron.Node.Tests.Telemetry;

/// <summary>Covers telemetry settings and log export. PodsSpec covers the traces and metrics of real nodes.</summary>
public sealed class TelemetrySpec
{
    private const string Otlp = "OTEL_EXPORTER_OTLP_",
        EndpointVariable = $"{Otlp}ENDPOINT=http://v",
        EndpointSetting = "endpoint=http://s/otlp/";

    [Theory]
    [InlineData("  ")]
    [InlineData("  ", EndpointVariable, "OTEL_SDK_DISABLED=TRUE")]
    [InlineData("http://v/v1/traces http://v/v1/metrics http://v/v1/logs", EndpointVariable)]
    [InlineData(
        "http://s/otlp/v1/traces  ",
        EndpointVariable,
        EndpointSetting,
        "metrics=off",
        "OTEL_LOGS_EXPORTER=none"
    )]
    [InlineData(" http://m/in ", $"{Otlp}METRICS_ENDPOINT=http://m/in")]
    [InlineData(
        "http://v/ http://v/ http://v/v1/logs",
        EndpointVariable,
        $"{Otlp}PROTOCOL=grpc",
        $"{Otlp}LOGS_PROTOCOL=http/protobuf"
    )]
    public void Endpoints_come_from_settings_and_otherwise_from_OTEL_variables(string expected, params string[] given)
    {
        var telemetry = Load(given).Telemetry;

        Assert.Equal(
            expected,
            $"{telemetry?.Traces?.Endpoint} {telemetry?.Metrics?.Endpoint} {telemetry?.Logs?.Endpoint}"
        );
    }

    [Theory]
    [InlineData(1.0)]
    [InlineData(0.0, "OTEL_TRACES_SAMPLER=always_off")]
    [InlineData(0.25, "OTEL_TRACES_SAMPLER=parentbased_traceidratio", "OTEL_TRACES_SAMPLER_ARG=0.25")]
    [InlineData(0.5, "OTEL_TRACES_SAMPLER=always_off", "sample-ratio=0.5")]
    public void Reads_the_sample_ratio_from_settings_or_OTEL_variables(double ratio, params string[] given) =>
        Assert.Equal(ratio, Load([EndpointVariable, .. given]).Telemetry!.SampleRatio);

    [Theory]
    [InlineData($"{Otlp}TRACES_PROTOCOL=http/json")]
    [InlineData($"{Otlp}LOGS_ENDPOINT=collector:4317")]
    [InlineData("OTEL_TRACES_SAMPLER=xray")]
    public void An_unsupported_OTEL_variable_only_causes_a_warning(string variable) =>
        Assert.Contains(variable.Split('=')[0], Assert.Single(Load(EndpointVariable, variable).Warnings));

    [Fact]
    public void Reports_all_invalid_settings_at_once()
    {
        var problems = Assert
            .Throws<ConfigException>(() =>
                Load("endpoint=c:4318", "protocol=udp", "sample-ratio=NaN", "headers=Bearer hush")
            )
            .Problems;

        Assert.Equal(
            ["endpoint", "headers", "protocol", "sample-ratio"],
            problems.Select(problem => problem.Field.Split('.')[^1])
        );
        Assert.DoesNotContain("hush", string.Concat(problems));
    }

    [Fact]
    public void Credentials_are_never_printed_or_sent_to_another_collector()
    {
        Assert.DoesNotContain("hush", Load(EndpointSetting, "headers=key=hush").MaskedHocon);
        Assert.Equal(
            "key=hush",
            Load(EndpointSetting, $"{Otlp}HEADERS=key=hush").Telemetry!.Logs!.OtelVariables[$"{Otlp}HEADERS"]
        );
        Assert.Null(
            Load(EndpointSetting, EndpointVariable, $"{Otlp}HEADERS=key=hush").Telemetry!.Logs!.OtelVariables[
                $"{Otlp}HEADERS"
            ]
        );
    }

    [Fact]
    public async Task Exports_logs_with_passwords_masked()
    {
        await using var collector = new Collector();
        await collector.StartAsync();
        await using var export = CreateLogExport(collector.Http);
        await using var log = new LoggerConfiguration().WriteTo.Sink(export.LogSink).CreateLogger();
        export.Start(log);

        log.Warning(new IOException("https://me:hush@db"), "No store at {Where}", "Host=db;Password=hush");

        await Until.TrueAsync("it arrives", () =>
            collector.Logs.Contains(("named", "Warning", "No store at Host=db;Password=***"))
        );
        Assert.Contains("https://me:***@db", string.Concat(collector.Bodies));
        Assert.DoesNotContain("hush", string.Concat(collector.Bodies));
    }

    [Fact]
    public async Task Retries_a_batch_after_a_transient_HTTP_error()
    {
        await using var collector = new Collector();
        collector.Refusals.Enqueue(503);
        collector.Refusals.Enqueue(429);
        await collector.StartAsync();
        await using var export = CreateLogExport(collector.Http);
        await using var log = new LoggerConfiguration().WriteTo.Sink(export.LogSink).CreateLogger();
        export.Start(Serilog.Core.Logger.None);

        log.Information("only once");

        await Until.TrueAsync("it arrives", () => collector.Logs.Any(line => line.Body == "only once"));
        Assert.Empty(collector.Refusals);
    }

    [Fact]
    public async Task An_unresponsive_collector_blocks_neither_logging_nor_shutdown()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var export = CreateLogExport($"http://{silent.LocalEndpoint}");
        await using var log = new LoggerConfiguration().WriteTo.Sink(export.LogSink).CreateLogger();
        export.Start(log);
        log.Information("the first");
        await Until.TrueAsync("an export hangs", silent.Pending);

        var done = Task.Run(async () =>
        {
            for (var line = 0; line < 5000; line++)
                log.Information("more than its queue holds");
            await export.DisposeAsync();
        });

        await Until.TrueAsync("it has ended", () => done.IsCompletedSuccessfully);
    }

    [Fact]
    public void The_check_of_shipped_Prometheus_queries_detects_missing_metrics_and_labels()
    {
        const string query = """sum by (job, kind) (rate(ends_total{job="$job", outcome=~"Lost|lost"}[5m])) / gone""";

        Assert.Equal(
            ["ends_total,kind=", "ends_total,outcome=\"lost\"", "gone", "gone,kind=", "gone,outcome="],
            ShippedQueries.FindMissingSeries("""ends_total{outcome="Lost"} 1""", query, "{{outcome}}")
        );
        Assert.InRange(ShippedQueries.All().Count, 30, int.MaxValue);
    }

    private static OtlpExport CreateLogExport(string endpoint)
    {
        var config = Load(
            $"endpoint={endpoint}",
            "traces=off",
            "metrics=off",
            $"headers={Collector.Header}",
            $"{Otlp}TIMEOUT=600000",
            "OTEL_BLRP_SCHEDULE_DELAY=50",
            "OTEL_RESOURCE_ATTRIBUTES=service.instance.id=named"
        );
        return new OtlpExport(config, config.Telemetry!);
    }

    // Upper-case arguments are environment variables. The others are settings under dcron.telemetry.
    private static NodeConfig Load(params string[] given)
    {
        using var loading = new TestConfigLoader();
        foreach (var one in given)
        {
            if (char.IsLower(one[0]))
                loading.Set($"dcron.telemetry.{one}");
            else
                loading.WithVariable(one.Split('=')[0], one.Split('=', 2)[1]);
        }

        return loading.Load();
    }
}

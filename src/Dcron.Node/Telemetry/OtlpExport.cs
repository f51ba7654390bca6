using Dcron.Actors.Telemetry;
using Dcron.Api.Metrics;
using Dcron.Node.Configuration;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using ILogger = Serilog.ILogger;

namespace Dcron.Node.Telemetry;

/// <summary>Exports traces, metrics and logs for the lifetime of the process, even while it waits for its cluster. Each
/// signal has its own bounded queue and library thread, so exporting never blocks the node.</summary>
internal sealed class OtlpExport(NodeConfig config, TelemetrySettings settings) : IAsyncDisposable
{
    private static readonly TimeSpan FinalFlushTimeout = TimeSpan.FromSeconds(3);

    private static readonly Dictionary<string, string?> DefaultOtelVariables = new()
    {
        // Cron jobs start in bursts, and the library's default of 2048 spans holds only 300 executions.
        ["OTEL_BSP_MAX_QUEUE_SIZE"] = "32768",
        // Export metrics every 15 s, because a rate query needs several samples in its time window.
        ["OTEL_METRIC_EXPORT_INTERVAL"] = "15000",
        // The OTLP specification requires retries. These honor Retry-After and stop at the export timeout.
        ["OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY"] = "in_memory",
    };

    private readonly List<ServiceProvider> signalProviders = [];
    private ExportFailureListener? failureListener;

    /// <summary>The Serilog sink that exports the node's log.</summary>
    public OtlpLogSink LogSink { get; } = new();

    public void Start(ILogger log)
    {
        failureListener = new ExportFailureListener(log, TimeProvider.System);
        LogSink.LoggerFactory = StartExporter<ILoggerFactory>("logs", settings.Logs, log, (builder, aim) =>
            builder.WithLogging(logs => logs.AddOtlpExporter(aim), options => options.IncludeFormattedMessage = true)
        );
        StartExporter<MeterProvider>("metrics", settings.Metrics, log, (builder, aim) =>
            builder.WithMetrics(metrics => metrics.AddDcronMeters().AddOtlpExporter(aim))
        )
            ?.ReclaimUnobservedSeries();
        // Sampling happens before a span is created, so export every span.
        StartExporter<TracerProvider>("traces", settings.Traces, log, (builder, aim) =>
            builder.WithTracing(traces =>
                traces
                    .AddSource(ExecutionTraces.ActivitySourceName)
                    .SetSampler(new AlwaysOnSampler())
                    .AddOtlpExporter(aim)
            )
        );
    }

    /// <summary>Flushes the remaining telemetry, with a short timeout.</summary>
    public async ValueTask DisposeAsync()
    {
        failureListener?.Dispose();
        LogSink.LoggerFactory = null;
        await Task.WhenAll(signalProviders.Select(signal => Task.Run(signal.Dispose)))
            .WaitAsync(FinalFlushTimeout, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // Each signal gets its own container, because the library honors signal-specific variables only when it exports all
    // three.
    private T? StartExporter<T>(
        string signal,
        OtlpTarget? target,
        ILogger log,
        Action<OpenTelemetryBuilder, Action<OtlpExporterOptions>> add
    )
        where T : class
    {
        if (target is null)
            return null;
        var services = new ServiceCollection()
            .AddSingleton<IConfiguration>(
                new ConfigurationBuilder()
                    .AddInMemoryCollection(DefaultOtelVariables)
                    .AddInMemoryCollection(target.OtelVariables)
                    .Build()
            )
            .AddLogging(logging => logging.SetMinimumLevel(LogLevel.Trace));
        add(services.AddOpenTelemetry().ConfigureResource(ConfigureResource), options =>
        {
            options.Protocol = target.IsGrpc ? OtlpExportProtocol.Grpc : OtlpExportProtocol.HttpProtobuf;
            options.Endpoint = target.Endpoint;
        });
        signalProviders.Add(services.BuildServiceProvider());
        try
        {
            var started = signalProviders[^1].GetRequiredService<T>();
            var endpoint = target.Endpoint.GetLeftPart(UriPartial.Path);
            log.Information("Exporting {Signal:l} to {Endpoint:l} over OTLP", signal, endpoint);
            return started;
        }
        catch (Exception e)
        {
            // No telemetry error may prevent jobs from running.
            var reason = e.GetBaseException().Message;
            log.Warning("Not exporting {Signal:l}; check the OTEL_ variables. {Reason:l}", signal, reason);
            return null;
        }
    }

    private void ConfigureResource(ResourceBuilder resource) =>
        resource
            .Clear()
            .AddTelemetrySdk()
            .AddService("dcron", serviceVersion: Release.Version, serviceInstanceId: config.Name)
            .AddAttributes([new("dcron.cluster", config.Hocon.GetString("dcron.cluster.name"))])
            .AddEnvironmentVariableDetector();
}

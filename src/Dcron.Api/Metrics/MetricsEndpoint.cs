using System.Diagnostics.Metrics;
using Dcron.Api.Http;
using Dcron.Application.Alerts;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Dcron.Api.Metrics;

/// <summary>Serves Dcron, .NET runtime and web server metrics to Prometheus at <c>/metrics</c>.</summary>
public static class MetricsEndpoint
{
    // The library allocates 200 KB per metric for its default limit of 2,000 series. Most metrics have a few series.
    private const int DefaultSeriesLimit = 100;

    // Metrics with a label for a job, node, limit, channel, route or error type. They keep the library's limit.
    private static readonly string[] HighCardinalityPrefixes =
    [
        "dkron.job.",
        "dcron.job.",
        "dcron.node.",
        "dcron.slots.",
        "dcron.alerts.tries",
        "dotnet.exceptions",
        "http.server.request.duration",
        "kestrel.connection.duration",
        "kestrel.tls_handshake.duration",
    ];

    // The exported meters are selected by name and not by instance, because the executor creates its own meter.
    private static readonly string[] MeterNames =
    [
        "Dcron.*",
        "otel.sdk.*",
        "Akka.Persistence.Etcd",
        "System.Runtime",
        "Microsoft.AspNetCore.Hosting",
        "Microsoft.AspNetCore.Server.Kestrel",
    ];

    public static IServiceCollection AddDcronMetrics(this IServiceCollection services, string node)
    {
        services
            .AddOpenTelemetry()
            .ConfigureResource(resource => resource.Clear().AddService("dcron", serviceInstanceId: node))
            .WithMetrics(metrics => metrics.AddDcronMeters(withJobGauges: false).AddPrometheusExporter());
        return services;
    }

    public static MeterProviderBuilder AddDcronMeters(this MeterProviderBuilder metrics, bool withJobGauges = true) =>
        metrics
            .AddMeter(MeterNames)
            .AddView(instrument =>
                !withJobGauges && instrument.Meter.Name == JobMeters.MeterName
                    ? MetricStreamConfiguration.Drop
                    : new MetricStreamConfiguration { CardinalityLimit = GetSeriesLimit(instrument) }
            );

    /// <summary>Requires the job read model.</summary>
    /// <param name="exportsOverOtlp">Whether the metrics are read even without a scrape.</param>
    public static IServiceCollection AddJobMetrics(this IServiceCollection services, bool exportsOverOtlp = false) =>
        services
            .AddSingleton(provider =>
            {
                var jobs = provider.GetRequiredKeyedService<IJobProjection>(Unguarded.ServiceKey);
                var clock = provider.GetRequiredService<TimeProvider>();
                IDcronClient GetClient() => provider.GetRequiredKeyedService<IDcronClient>(Unguarded.ServiceKey);
                return new JobMeters(jobs, () => new JobWarningProvider(GetClient(), jobs, jobs, clock), clock)
                {
                    ExportsOverOtlp = exportsOverOtlp,
                };
            })
            .AddHostedService(provider => provider.GetRequiredService<JobMeters>());

    public static WebApplication MapDcronMetrics(this WebApplication app)
    {
        app.Services.GetRequiredService<MeterProvider>().ReclaimUnobservedSeries();
        var route = app.MapPrometheusScrapingEndpoint("/metrics").Needs(Right.SeeAll);
        if (app.Services.GetService<AccessSettings>() is { AllowsAnonymousMetrics: true })
            route.WithoutAuthentication();
        route.Add(endpoint =>
            endpoint.RequestDelegate = AddJobSeries(app.Services.GetService<JobMeters>, endpoint.RequestDelegate!)
        );
        return app;
    }

    /// <summary>Serves the same metrics on a server that has no routing, and outlives the node's host.</summary>
    /// <param name="getJobMeters">Returns null while no host with a read model is running.</param>
    public static void UseDcronMetrics(this WebApplication app, Func<JobMeters?> getJobMeters)
    {
        app.Services.GetRequiredService<MeterProvider>().ReclaimUnobservedSeries();
        app.UseOpenTelemetryPrometheusScrapingEndpoint(
            meterProvider: null,
            predicate: null,
            path: "/metrics",
            branch => branch.Use(scrape => AddJobSeries(getJobMeters, scrape)),
            optionsName: null
        );
    }

    internal static bool HasHighCardinality(string metric) =>
        HighCardinalityPrefixes.Any(prefix => metric.StartsWith(prefix, StringComparison.Ordinal));

    private static int? GetSeriesLimit(Instrument instrument)
    {
        if (JobMeters.GetSeriesLimit(instrument.Meter) is { } limit)
            return limit;
        return HasHighCardinality(instrument.Name) ? null : DefaultSeriesLimit;
    }

    private static RequestDelegate AddJobSeries(Func<JobMeters?> getMeters, RequestDelegate scrape) =>
        http => getMeters() is { } meters ? JobSeriesWriter.ScrapeAsync(http, meters, scrape) : scrape(http);
}

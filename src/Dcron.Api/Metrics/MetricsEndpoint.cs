using Dcron.Api.Http;
using Dcron.Application.Alerts;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Dcron.Api.Metrics;

/// <summary>Serves Dcron, .NET runtime and web server metrics to Prometheus at <c>/metrics</c>.</summary>
public static class MetricsEndpoint
{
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
            .WithMetrics(metrics => metrics.AddDcronMeters().AddPrometheusExporter());
        return services;
    }

    public static MeterProviderBuilder AddDcronMeters(this MeterProviderBuilder metrics) =>
        metrics
            .AddMeter(MeterNames)
            .AddView(instrument =>
                instrument.Meter.Name == JobMeters.MeterName
                    ? new MetricStreamConfiguration { CardinalityLimit = JobMeters.MaxJobs }
                    : null
            );

    /// <summary>Requires the job read model.</summary>
    public static IServiceCollection AddJobMetrics(this IServiceCollection services) =>
        services
            .AddSingleton(provider =>
            {
                var jobs = provider.GetRequiredKeyedService<IJobProjection>(Unguarded.ServiceKey);
                var clock = provider.GetRequiredService<TimeProvider>();
                IDcronClient GetClient() => provider.GetRequiredKeyedService<IDcronClient>(Unguarded.ServiceKey);
                return new JobMeters(jobs, () => new JobWarningProvider(GetClient(), jobs, jobs, clock), clock);
            })
            .AddHostedService(provider => provider.GetRequiredService<JobMeters>());

    public static WebApplication MapDcronMetrics(this WebApplication app)
    {
        var route = app.MapPrometheusScrapingEndpoint("/metrics").Needs(Right.SeeAll);
        if (app.Services.GetService<AccessSettings>() is { AllowsAnonymousMetrics: true })
            route.WithoutAuthentication();
        if (app.Services.GetService<JobMeters>() is { } meters)
            route.Add(endpoint =>
                endpoint.RequestDelegate = WrapScrapeWithMeterRefresh(meters, endpoint.RequestDelegate!)
            );
        return app;
    }

    private static RequestDelegate WrapScrapeWithMeterRefresh(JobMeters meters, RequestDelegate scrape) =>
        async http =>
        {
            await meters.RefreshBeforeScrapeAsync(http.RequestAborted);
            await scrape(http);
        };
}

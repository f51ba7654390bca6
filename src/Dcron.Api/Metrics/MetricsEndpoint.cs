using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Core.Identity;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Dcron.Api.Metrics;

/// <summary>What this node measures, at <c>/metrics</c> for Prometheus: its own meters, those of .NET and those of its web server.</summary>
public static class MetricsEndpoint
{
    // By name, since the executor's meter is a thing of its own.
    public static readonly string[] Meters =
        ["Dcron.*", "otel.sdk.*", "Akka.Persistence.Etcd", "System.Runtime", "Microsoft.AspNetCore.Hosting", "Microsoft.AspNetCore.Server.Kestrel"];

    public static IServiceCollection AddDcronMetrics(this IServiceCollection services, string node)
    {
        services.AddOpenTelemetry()
            .ConfigureResource(resource => resource.Clear().AddService("dcron", serviceInstanceId: node))
            .WithMetrics(metrics => metrics.AddMeter(Meters).AddPrometheusExporter());
        return services;
    }

    public static WebApplication MapDcronMetrics(this WebApplication app)
    {
        var route = app.MapPrometheusScrapingEndpoint("/metrics").Needs(Right.SeeAll);
        if (app.Services.GetService<AccessSettings>() is { OpenMetrics: true }) route.Open();
        return app;
    }
}

using Dcron.Api.Authentication;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Health;
using Dcron.Core.Findings;

namespace Dcron.Api.Native;

/// <summary>Endpoints for health findings, and the liveness and readiness probes.</summary>
internal static class HealthApi
{
    private static readonly string[] ProbeHttpMethods = [HttpMethods.Get, HttpMethods.Head];

    public static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet("/api/findings", ListFindingsAsync)
            .Needs(Right.See)
            .Describe(
                "listFindings",
                "Returns the findings of all health checks. It responds even if no scheduler does."
            )
            .Returns(200, "Findings");
        app.MapMethods("/health/live", ProbeHttpMethods, CheckLiveness)
            .WithoutAuthentication()
            .Describe("showLive", "Liveness probe. Succeeds as long as the process responds.")
            .Returns(200, "Health");
        app.MapMethods("/health/ready", ProbeHttpMethods, CheckReadinessAsync)
            .WithoutAuthentication()
            .Describe(
                "showReady",
                """
                Readiness probe. The node is ready if it is a cluster member, and the active scheduler responds within 2 s and can write to the
                journal. Warnings do not affect readiness.
                """
            )
            .Returns(200, "Health")
            .Returns(503, "Health", "The node is not ready. See `checks` for the reason.");
    }

    private static async Task<IResult> ListFindingsAsync(HttpContext http, HealthReader health, CallerContext access) =>
        QueryReader.ValidateNoParameters(http.Request) is { } refusal
            ? refusal
            : JsonReply.Create(
                (await health.ReadAsync(access.RequirePermission(Right.See), http.RequestAborted)).ToResponse()
            );

    private static JsonReply CheckLiveness() =>
        JsonReply.Create(new HealthReport([]).ToReadinessResponse(hasDetails: false));

    private static async Task<IResult> CheckReadinessAsync(HttpContext http, HealthReader health)
    {
        var caller = await FindCallerAsync(http);
        var report = await health.ReadForProbeAsync(caller ?? Caller.Anonymous, http.RequestAborted);
        var ready = report.ToReadinessResponse(hasDetails: caller is not null);
        var status = ready.Status == "ok" ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        return JsonReply.Create(ready, status);
    }

    private static async Task<Caller?> FindCallerAsync(HttpContext http)
    {
        try
        {
            var authentication = http.RequestServices.GetRequiredService<RequestAuthentication>();
            return (await authentication.IdentifyCallerAsync(http))?.Caller;
        }
        catch (SchedulerUnavailableException)
        {
            return null;
        }
    }
}

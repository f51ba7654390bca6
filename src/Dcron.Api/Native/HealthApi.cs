using Dcron.Actors.Protocol;
using Dcron.Api.Authentication;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Application.Health;
using Dcron.Core.Findings;
using Dcron.Core.Identity;

namespace Dcron.Api.Native;

/// <summary>Endpoints for health findings, and the liveness and readiness probes.</summary>
internal static class HealthApi
{
    private static readonly string[] Methods = [HttpMethods.Get, HttpMethods.Head];

    public static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet("/api/findings", FindingsAsync).Needs(Right.See)
            .Describe("listFindings", "Returns the findings of all health checks. It responds even if no scheduler does.")
            .Answers(200, "Findings");
        app.MapMethods("/health/live", Methods, Live).Open()
            .Describe("showLive", "Liveness probe. Succeeds as long as the process responds.")
            .Answers(200, "Health");
        app.MapMethods("/health/ready", Methods, ReadyAsync).Open()
            .Describe("showReady", """
                Readiness probe. The node is ready if it is a cluster member, and the active scheduler responds within 2 s and can write to the
                journal. Warnings do not affect readiness.
                """)
            .Answers(200, "Health")
            .Answers(503, "Health", "The node is not ready. See `checks` for the reason.");
    }

    private static async Task<IResult> FindingsAsync(HttpContext http, HealthReader health, CallerContext access) =>
        QueryReader.RefuseAny(http.Request) is { } refusal
            ? refusal
            : JsonAnswer.Of((await health.ReadAsync(access.Demand(Right.See), http.RequestAborted)).ToResponse());

    private static JsonAnswer Live() => JsonAnswer.Of(new HealthReport([]).ToReadiness(hasDetails: false));

    private static async Task<IResult> ReadyAsync(HttpContext http, HealthReader health)
    {
        var ready = (await health.ProbeAsync(http.RequestAborted)).ToReadiness(await IsKnownAsync(http));
        return JsonAnswer.Of(ready, ready.Status == "ok" ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable);
    }

    private static async Task<bool> IsKnownAsync(HttpContext http)
    {
        try
        {
            return (await http.RequestServices.GetRequiredService<RequestAuthentication>().IdentifyAsync(http))?.Caller is not null;
        }
        catch (SchedulerUnavailableException)
        {
            return false;
        }
    }
}

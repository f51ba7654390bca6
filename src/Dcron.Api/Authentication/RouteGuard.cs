using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Application.Errors;
using Dcron.Contracts.Client;
using Dcron.Contracts.Errors;
using Microsoft.AspNetCore.RateLimiting;

namespace Dcron.Api.Authentication;

/// <summary>Checks each request against its route's permission before the body is read. It runs after each routing step, since the Dkron API has its own.</summary>
internal static class RouteGuard
{
    /// <exception cref="RefusalException">Access is denied. Each API formats the error in its own way.</exception>
    public static async Task AdmitAsync(HttpContext http, RequestDelegate next)
    {
        // A request without a route is harmless: it gets 404 or 405.
        if (http.GetEndpoint() is not RouteEndpoint route || route.Metadata.GetMetadata<IAdmission>() is { Right: null })
        {
            await next(http);
            return;
        }

        var services = http.RequestServices;
        var proof = await services.GetRequiredService<RequestAuthentication>().IdentifyAsync(http);
        if (!HttpMethods.IsGet(http.Request.Method))
        {
            // A console keeps its connection for many unrelated commands.
            var isConsole = services.GetRequiredService<CallerContext>().Door == "ops";
            services.GetRequiredService<ChangeRecorder>().GroupBy(isConsole ? null : http.Request.Headers[ApiConnection.ChangeKeyHeader].ToString());
        }

        if (!services.GetRequiredService<AccessSettings>().Required)
        {
            await next(http);
            return;
        }

        var access = services.GetRequiredService<CallerContext>();
        var asked = new Change("request", $"{http.Request.Method} {Excerpt.Within(http.Request.Path.ToUriComponent(), 200)}");
        if (proof?.Caller is null)
        {
            if (services.GetServices<IAuthenticator>().Any(way => way.Challenge(http))) return;
            throw RefuseStranger(http, access, asked, proof?.Refusal);
        }

        var right = route.Metadata.GetMetadata<IAdmission>()?.Right ?? throw access.Refuse(asked, "Access denied: this route declares no permission.");
        access.Demand(right, asked);
        // Routes without rate limiting are streams. Abort them when access ends, so that the client does not mistake that for the end of the data.
        await using var cut = route.Metadata.GetMetadata<DisableRateLimitingAttribute>() is null ? default : access.Ended.Register(http.Abort);
        await next(http);
    }

    private static RefusalException RefuseStranger(HttpContext http, CallerContext access, Change asked, string? refusal)
    {
        if (refusal is null) return access.Refuse(asked, CallerContext.NoCaller, ProblemKind.Unauthenticated);
        var failed = http.RequestServices.GetRequiredService<FailedAttempts>();
        if (failed.IsBlocked(http))
            return access.Refuse(asked, $"Too many failed authentication attempts from this address ({FailedAttempts.Most} in one minute). {refusal}",
                ProblemKind.TooManyAttempts);
        failed.Note(http);
        return access.Refuse(asked, refusal, ProblemKind.Unauthenticated);
    }
}

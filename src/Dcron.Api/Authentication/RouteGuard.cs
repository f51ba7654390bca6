using Dcron.Actors.Trust;
using Dcron.Api.Http;
using Dcron.Contracts.Client;
using Microsoft.AspNetCore.RateLimiting;

namespace Dcron.Api.Authentication;

/// <summary>Checks each request against its route's permission before the body is read. It runs after each routing
/// step, since the Dkron API has its own.</summary>
internal static class RouteGuard
{
    /// <exception cref="RefusalException">Access is denied. Each API formats the error in its own way.</exception>
    public static async Task AuthorizeAsync(HttpContext http, RequestDelegate next)
    {
        // A request without a route is harmless: it gets 404 or 405.
        if (
            http.GetEndpoint() is not RouteEndpoint route
            || route.Metadata.GetMetadata<IAccessRequirement>() is { Right: null }
        )
        {
            await next(http);
            return;
        }

        var services = http.RequestServices;
        var authentication = await services.GetRequiredService<RequestAuthentication>().IdentifyCallerAsync(http);
        if (!HttpMethods.IsGet(http.Request.Method))
        {
            // The ops console uses one connection for unrelated commands, so do not group its changes.
            var isConsole = services.GetRequiredService<CallerContext>().ClientInterface == "ops";
            services
                .GetRequiredService<ChangeRecorder>()
                .GroupIntoOneChange(isConsole ? null : http.Request.Headers[ApiConnection.ChangeKeyHeader].ToString());
        }

        if (!services.GetRequiredService<AccessSettings>().IsAuthenticationRequired)
        {
            await next(http);
            return;
        }

        var access = services.GetRequiredService<CallerContext>();
        var path = Excerpt.Truncate(http.Request.Path.ToUriComponent(), 200);
        var asked = new Change("request", $"{http.Request.Method} {path}");
        if (authentication?.Caller is null)
        {
            if (services.GetServices<IAuthenticator>().Any(way => way.TryRedirectToSignIn(http)))
                return;
            throw RefuseUnauthenticated(http, access, asked, authentication?.FailureReason);
        }

        var right = route.Metadata.GetMetadata<IAccessRequirement>()?.Right
            ?? throw access.RecordDenial(asked, "Access denied: this route declares no permission.");
        access.RequirePermission(right, asked);
        AnnounceApiNodes(http);
        // Routes without rate limiting are streams. Abort them when the credentials expire, so that the client does not
        // assume the data is complete.
        await using var abortOnAccessEnd = route.Metadata.GetMetadata<DisableRateLimitingAttribute>() is null
            ? default
            : access.CredentialsExpiredToken.Register(http.Abort);
        await next(http);
    }

    private static void AnnounceApiNodes(HttpContext http)
    {
        const int maxNodes = 7;
        if (http.RequestServices.GetService<NodeTrust>()?.Current.Cluster is not { } cluster)
            return;
        var addresses = cluster
            .Nodes.SchedulerAndApiNodes.Where(node => node is { RevokedAt: null, RetiredAt: null, Https.Length: > 0 })
            .Select(node => node.Https)
            .Where(address => address.All(c => c is > ' ' and <= '~'));
        http.Response.Headers[ApiConnection.ApiNodesHeader] = string.Join(',', addresses.Take(maxNodes));
    }

    private static RefusalException RefuseUnauthenticated(
        HttpContext http,
        CallerContext access,
        Change asked,
        string? refusal
    )
    {
        if (refusal is null)
            return access.RecordDenial(asked, CallerContext.UnauthenticatedMessage, ProblemKind.Unauthenticated);
        var failed = http.RequestServices.GetRequiredService<AuthenticationFailures>();
        if (failed.IsBlocked(http))
            return access.RecordDenial(
                asked,
                $"Too many failed authentication attempts from this address ({AuthenticationFailures.MaxFailures} in one minute). {refusal}",
                ProblemKind.TooManyAttempts
            );
        failed.RecordFailure(http);
        return access.RecordDenial(asked, refusal, ProblemKind.Unauthenticated);
    }
}

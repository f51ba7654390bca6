using Microsoft.AspNetCore.RateLimiting;

namespace Dcron.Api.Http;

/// <summary>Limits concurrent API requests per client address, so that one client cannot starve the others. Streams and
/// the UI are exempt, because they are mostly idle. ASP.NET's rate limiter is not used, because its timers would wake an
/// idle node thirty times a second.</summary>
internal sealed class ClientConcurrencyLimit(ApiSettings settings)
{
    private readonly Dictionary<IPAddress, int> requestCountsByClient = [];

    /// <summary>Adds the limit to a pipeline. All pipelines share the counts.</summary>
    /// <param name="reword">Adapts the error message to the pipeline's API.</param>
    public static void AddTo(IApplicationBuilder app, Func<string, string>? reword = null)
    {
        var limit = app.ApplicationServices.GetRequiredService<ClientConcurrencyLimit>();
        app.Use((http, next) => IsLimited(http) ? limit.InvokeAsync(http, next, reword) : next(http));
    }

    private static bool IsLimited(HttpContext http) =>
        http.GetEndpoint()?.Metadata.GetMetadata<DisableRateLimitingAttribute>() is null
        && (
            http.Request.Path.StartsWithSegments("/api", StringComparison.OrdinalIgnoreCase)
            || http.Request.Path.StartsWithSegments("/v1", StringComparison.OrdinalIgnoreCase)
        );

    private async Task InvokeAsync(HttpContext http, RequestDelegate next, Func<string, string>? reword)
    {
        var client = http.Connection.RemoteIpAddress ?? IPAddress.None;
        if (!TryAddRequest(client))
        {
            var detail =
                $"This address has reached its limit of {settings.MaxConcurrentRequestsPerClient} concurrent requests "
                + "(dcron.http.requests-per-client). Wait for a response before sending more.";
            await new ApiProblem(ProblemKind.TooManyRequests, reword?.Invoke(detail) ?? detail).ExecuteAsync(http);
            return;
        }

        try
        {
            await next(http);
        }
        finally
        {
            RemoveRequest(client);
        }
    }

    private bool TryAddRequest(IPAddress client)
    {
        lock (requestCountsByClient)
        {
            var count = requestCountsByClient.GetValueOrDefault(client);
            if (count >= settings.MaxConcurrentRequestsPerClient)
                return false;
            requestCountsByClient[client] = count + 1;
            return true;
        }
    }

    private void RemoveRequest(IPAddress client)
    {
        lock (requestCountsByClient)
        {
            if (--requestCountsByClient[client] == 0)
                requestCountsByClient.Remove(client);
        }
    }
}

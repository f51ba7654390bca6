using System.Net;
using System.Threading.RateLimiting;
using Dcron.Contracts.Errors;
using Microsoft.AspNetCore.RateLimiting;

namespace Dcron.Api.Http;

/// <summary>
/// Bounds how many requests to the API are worked on at once for one address, so that a client that floods holds up nobody else. Streams do
/// not count, nor does the UI: they wait more than they work.
/// </summary>
internal static class ClientLimit
{
    public static IServiceCollection AddClientLimit(this IServiceCollection services)
    {
        services.AddRateLimiter(_ => { });
        services.AddOptions<RateLimiterOptions>().Configure<ApiSettings>(Configure);
        return services;
    }

    private static void Configure(RateLimiterOptions limits, ApiSettings settings)
    {
        var each = new ConcurrencyLimiterOptions { PermitLimit = settings.RequestsPerClient, QueueLimit = 0 };
        limits.GlobalLimiter = PartitionedRateLimiter.Create<HttpContext, IPAddress>(http => IsApi(http.Request.Path)
            ? RateLimitPartition.GetConcurrencyLimiter(http.Connection.RemoteIpAddress ?? IPAddress.None, _ => each)
            : RateLimitPartition.GetNoLimiter(IPAddress.Broadcast));
        limits.OnRejected = (rejected, _) => new ValueTask(TooMany(settings).ExecuteAsync(rejected.HttpContext));
    }

    private static bool IsApi(PathString path) => path.StartsWithSegments("/api", StringComparison.OrdinalIgnoreCase) || path.StartsWithSegments("/v1", StringComparison.OrdinalIgnoreCase);

    private static ApiProblem TooMany(ApiSettings settings) => new(
        ProblemKind.TooManyRequests,
        $"{settings.RequestsPerClient} requests from this address are being worked on, the most that are (dcron.http.requests-per-client). Wait for their answers before you send more.");
}

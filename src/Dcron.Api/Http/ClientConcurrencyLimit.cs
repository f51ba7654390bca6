using System.Threading.RateLimiting;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.Options;

namespace Dcron.Api.Http;

/// <summary>Limits concurrent API requests per client address, so that one client cannot starve the others. Streams and
/// the UI are exempt, because they are mostly idle.</summary>
internal static class ClientConcurrencyLimit
{
    public static IServiceCollection AddClientLimit(this IServiceCollection services)
    {
        services.AddRateLimiter(_ => { });
        services.AddOptions<RateLimiterOptions>().Configure<ApiSettings>(Configure);
        return services;
    }

    /// <summary>Adds the client limit to a pipeline that needs its own wording of the error message. The limit and its
    /// counters are shared with the main pipeline.</summary>
    public static IApplicationBuilder UseClientLimit(this IApplicationBuilder app, Func<string, string> reword)
    {
        var refusal = CreateTooManyRequestsProblem(app.ApplicationServices.GetRequiredService<ApiSettings>());
        var reworded = refusal with { Detail = reword(refusal.Detail) };
        var shared = app.ApplicationServices.GetRequiredService<IOptions<RateLimiterOptions>>().Value;
        var options = new RateLimiterOptions
        {
            GlobalLimiter = shared.GlobalLimiter,
            OnRejected = (rejected, _) => new ValueTask(reworded.ExecuteAsync(rejected.HttpContext)),
        };
        return app.UseRateLimiter(options);
    }

    private static void Configure(RateLimiterOptions limits, ApiSettings settings)
    {
        var each = new ConcurrencyLimiterOptions
        {
            PermitLimit = settings.MaxConcurrentRequestsPerClient,
            QueueLimit = 0,
        };
        limits.GlobalLimiter = PartitionedRateLimiter.Create<HttpContext, IPAddress>(http =>
            IsApiPath(http.Request.Path)
                ? RateLimitPartition.GetConcurrencyLimiter(http.Connection.RemoteIpAddress ?? IPAddress.None, _ => each)
                : RateLimitPartition.GetNoLimiter(IPAddress.Broadcast)
        );
        limits.OnRejected = (rejected, _) =>
            new ValueTask(CreateTooManyRequestsProblem(settings).ExecuteAsync(rejected.HttpContext));
    }

    private static bool IsApiPath(PathString path) =>
        path.StartsWithSegments("/api", StringComparison.OrdinalIgnoreCase)
        || path.StartsWithSegments("/v1", StringComparison.OrdinalIgnoreCase);

    private static ApiProblem CreateTooManyRequestsProblem(ApiSettings settings) =>
        new(
            ProblemKind.TooManyRequests,
            $"This address has reached its limit of {settings.MaxConcurrentRequestsPerClient} concurrent requests (dcron.http.requests-per-client). "
                + "Wait for a response before sending more."
        );
}

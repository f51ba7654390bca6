using Dcron.Api.Authentication;
using Dcron.Api.Http;
using Dcron.Application.Health;
using Dcron.Core.Findings;

namespace Dcron.Api;

/// <summary>The HTTP API of a node without its store or cluster. Only the health routes work; others return the cause
/// as an error.</summary>
public static class StandaloneApi
{
    /// <param name="tokens">Null if authentication is disabled.</param>
    public static void UseStandaloneApi(
        this IApplicationBuilder app,
        ApiSettings settings,
        StandaloneStatus status,
        OfflineTokens? tokens
    )
    {
        app.Use(new BrowserGuard(settings).InvokeAsync);
        app.Run(http =>
        {
            http.Response.Headers.XContentTypeOptions = "nosniff";
            http.Response.Headers.CacheControl = "no-store";
            var hasDetails = tokens?.IsValidToken(RequestCredentials.FromHeaders(http.Request)) ?? true;
            var report = status.CreateHealthReport(hasDetails);
            var isRead = HttpMethods.IsGet(http.Request.Method) || HttpMethods.IsHead(http.Request.Method);
            IResult answer = (isRead ? http.Request.Path.Value : null) switch
            {
                "/health/live" => JsonReply.Create(new HealthReport([]).ToReadinessResponse(hasDetails: false)),
                "/health/ready" => JsonReply.Create(
                    report.ToReadinessResponse(hasDetails),
                    StatusCodes.Status503ServiceUnavailable
                ),
                "/api/findings" => JsonReply.Create(report.ToResponse()),
                _ => new ApiProblem(
                    ProblemKind.SchedulerUnavailable,
                    $"{report.Problems[0].Cause.TrimEnd('.')}. {report.Problems[0].Remedy}"
                ),
            };
            return answer.ExecuteAsync(http);
        });
    }
}

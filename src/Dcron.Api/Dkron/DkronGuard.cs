using Dcron.Api.Http;

namespace Dcron.Api.Dkron;

/// <summary>Applies CORS to the Dkron API. Dkron allows every origin, which on a node without authentication would let
/// any open web page run commands. This allows only the node's own origin, those in <c>dcron.http.origins</c>, and
/// loopback origins if the request is addressed to a loopback host.</summary>
internal sealed class DkronGuard(ApiSettings apiSettings, DkronSettings settings)
{
    private readonly BrowserGuard browserGuard = new(apiSettings);

    public Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        var request = http.Request;
        var response = http.Response;
        if (browserGuard.ValidateHost(request.Host) is { } foreign)
            return DkronReply.Text(StatusCodes.Status403Forbidden, foreign.Detail).ExecuteAsync(http);

        var origins = request.Headers.Origin;
        if (origins.Count == 0)
            return next(http);
        foreach (var origin in origins)
            if (!IsAllowedOrigin(origin ?? "", request.Host))
                return RejectOriginAsync(http, origin ?? "");

        response.Headers.AccessControlAllowOrigin = "*";
        response.Headers.AccessControlExposeHeaders = "*";
        if (!HttpMethods.IsOptions(request.Method))
            return next(http);
        response.Headers.AccessControlAllowMethods = "GET, POST, PUT, PATCH, DELETE";
        response.Headers.AccessControlAllowHeaders = request.Headers.AccessControlRequestHeaders is { Count: > 0 } asked
            ? asked
            : "*";
        response.Headers.AccessControlMaxAge = "600";
        // Browsers send this header when the page is on a less private network than this node.
        if (request.Headers.ContainsKey("Access-Control-Request-Private-Network"))
            response.Headers["Access-Control-Allow-Private-Network"] = "true";
        return DkronReply.Empty(StatusCodes.Status204NoContent).ExecuteAsync(http);
    }

    private static Task RejectOriginAsync(HttpContext http, string origin)
    {
        var message =
            $"The request was made by a page of '{Excerpt.TruncateForErrorMessage(origin)}', not of this node. Name that origin in dcron.http.origins to let its pages call /v1.";
        return DkronReply.Text(StatusCodes.Status403Forbidden, message).ExecuteAsync(http);
    }

    private bool IsAllowedOrigin(string origin, HostString host)
    {
        var allowed = settings.AllowedOrigins;
        if (allowed.Contains("*") || allowed.Contains(origin, StringComparer.OrdinalIgnoreCase))
            return true;
        if (BrowserGuard.IsSameHost(origin, host) || browserGuard.IsPublicOrigin(origin))
            return true;
        if (!IsLoopback(host.Host))
            return false;
        return Uri.TryCreate(origin, UriKind.Absolute, out var page)
            && page.Scheme is "http" or "https"
            && IsLoopback(page.Host);
    }

    private static bool IsLoopback(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address));
}

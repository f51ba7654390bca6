namespace Dcron.Api.Http;

/// <summary>Protects a node without authentication from other sites' pages, which can make a local browser send
/// requests to loopback. The <c>Origin</c> check stops cross-site requests, and the <c>Host</c> check stops DNS
/// rebinding. Other clients send no <c>Origin</c> and are unaffected. Request bodies must also be declared as JSON,
/// which a plain HTML form cannot do.</summary>
internal sealed class BrowserGuard(ApiSettings settings)
{
    public Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        var refusal = ValidateHost(http.Request.Host) ?? ValidateOrigin(http.Request);
        return refusal is null ? next(http) : refusal.ExecuteAsync(http);
    }

    public ApiProblem? ValidateHost(HostString host)
    {
        if (settings.AllowAnyHost || IsTrustedHost(host.Host))
            return null;
        return new ApiProblem(
            ProblemKind.ForeignHost,
            $"Unrecognized host name '{Excerpt.TruncateForErrorMessage(host.Host)}'. Use the node's IP address or localhost. "
                + "If a reverse proxy forwards that name, set dcron.http.public-url to the proxy's URL."
        );
    }

    // IP addresses are safe, because DNS rebinding needs a host name. An empty Host means HTTP/1.0, which browsers do
    // not use.
    private bool IsTrustedHost(string host) =>
        host.Length == 0
        || host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || host.Equals(settings.Host, StringComparison.OrdinalIgnoreCase)
        || host.Equals(settings.PublicUrl?.Host, StringComparison.OrdinalIgnoreCase)
        || IPAddress.TryParse(host, out _)
        || (Uri.CheckHostName(host) == UriHostNameType.Dns && settings.Certificate?.MatchesHostname(host) == true);

    private ApiProblem? ValidateOrigin(HttpRequest request)
    {
        foreach (var origin in request.Headers.Origin)
            if (!IsSameHost(origin, request.Host) && !IsPublicOrigin(origin))
                return new ApiProblem(
                    ProblemKind.CrossOrigin,
                    $"Cross-origin request from '{Excerpt.TruncateForErrorMessage(origin ?? "")}' rejected. If that is your reverse proxy, set dcron.http.public-url to its URL."
                );

        return null;
    }

    /// <summary>Whether the origin matches <c>dcron.http.public-url</c>, this node's URL behind a proxy.</summary>
    public bool IsPublicOrigin(string? origin) =>
        settings.PublicUrl is { } url
        && string.Equals(origin, url.GetLeftPart(UriPartial.Authority), StringComparison.OrdinalIgnoreCase);

    // Ignores the scheme: behind a TLS-terminating proxy, the page is https and the request http.
    public static bool IsSameHost(string? origin, HostString host) =>
        Uri.TryCreate(origin, UriKind.Absolute, out var page)
        && page.Scheme is "http" or "https"
        && string.Equals(page.Host, host.Host, StringComparison.OrdinalIgnoreCase)
        && page.Port == (host.Port ?? (page.Scheme == "https" ? 443 : 80));
}

using Dcron.Api.Http;

namespace Dcron.Api.SignIn;

/// <summary>Recognizes this node's own origin and URLs. Browsers send cookies and client certificates regardless of
/// which page makes the request.</summary>
public sealed class NodeOrigin(ApiSettings settings)
{
    private const int MaxReturnPathLength = 1000;

    private readonly BrowserGuard browserGuard = new(settings);

    public bool IsPublicUrlHttps => settings.PublicUrl?.Scheme == Uri.UriSchemeHttps;

    /// <summary>The URL at which browsers reach the node, without a trailing slash.</summary>
    public string GetBaseUrl(HttpRequest request) =>
        settings.PublicUrl?.AbsoluteUri.TrimEnd('/') ?? $"{request.Scheme}://{request.Host}{request.PathBase}";

    /// <summary>Browsers send <c>Origin</c> with every POST and WebSocket request, and pages cannot forge it.</summary>
    public bool IsSameOrigin(HttpRequest request)
    {
        if (request.Headers.Origin is not [{ } origin])
            return false;
        if (browserGuard.IsPublicOrigin(origin))
            return true;
        var isDowngrade = request.IsHttps && !origin.StartsWith("https:", StringComparison.Ordinal);
        return BrowserGuard.IsSameHost(origin, request.Host) && !isDowngrade;
    }

    public bool IsCrossOrigin(HttpRequest request) => request.Headers.Origin.Count > 0 && !IsSameOrigin(request);

    /// <summary>Prevents open redirects: returns the requested path and query, or <c>/</c> if they could lead to
    /// another site.</summary>
    public static string SanitizeReturnPath(string? to) =>
        to is ['/', not '/', ..] and { Length: <= MaxReturnPathLength }
        && to.All(c => c is > ' ' and <= '~' and not '\\')
            ? to
            : "/";
}

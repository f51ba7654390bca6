using Dcron.Api.Http;

namespace Dcron.Api.SignIn;

/// <summary>Recognizes this node's own origin and URLs. Browsers send cookies and client certificates regardless of which page makes the request.</summary>
public sealed class OwnSite(ApiSettings settings)
{
    private const int LongestPage = 1000;

    private readonly BrowserGuard guard = new(settings);

    public bool IsBehindHttps => settings.PublicUrl?.Scheme == Uri.UriSchemeHttps;

    /// <summary>The URL at which browsers reach the node, without a trailing slash.</summary>
    public string Address(HttpRequest request) => settings.PublicUrl?.AbsoluteUri.TrimEnd('/') ?? $"{request.Scheme}://{request.Host}{request.PathBase}";

    /// <summary>Browsers send <c>Origin</c> with every POST and WebSocket request, and pages cannot forge it.</summary>
    public bool HasMade(HttpRequest request)
    {
        if (request.Headers.Origin is not [{ } origin]) return false;
        if (guard.IsPublic(origin)) return true;
        var isDowngrade = request.IsHttps && !origin.StartsWith("https:", StringComparison.Ordinal);
        return BrowserGuard.SameHost(origin, request.Host) && !isDowngrade;
    }

    public bool IsForeign(HttpRequest request) => request.Headers.Origin.Count > 0 && !HasMade(request);

    /// <summary>Prevents open redirects: returns the requested path and query, or <c>/</c> if they could lead to another site.</summary>
    public static string Page(string? to) =>
        to is ['/', not '/', ..] and { Length: <= LongestPage } && to.All(c => c is > ' ' and <= '~' and not '\\') ? to : "/";
}

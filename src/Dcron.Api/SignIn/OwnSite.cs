using Dcron.Api.Http;

namespace Dcron.Api.SignIn;

/// <summary>Which pages and addresses are this node's own. A browser shows its cookie and its certificate whichever page makes the request.</summary>
public sealed class OwnSite(ApiSettings settings)
{
    private const int LongestPage = 1000;

    private readonly BrowserGuard guard = new(settings);

    public bool IsBehindHttps => settings.PublicUrl?.Scheme == Uri.UriSchemeHttps;

    /// <summary>Where browsers reach it, without a slash at the end.</summary>
    public string Address(HttpRequest request) => settings.PublicUrl?.AbsoluteUri.TrimEnd('/') ?? $"{request.Scheme}://{request.Host}{request.PathBase}";

    /// <summary>Browsers name the page in every POST and for every web socket, and no page can change that.</summary>
    public bool HasMade(HttpRequest request) =>
        request.Headers.Origin is [{ } origin]
        && (guard.IsPublic(origin)
            || (BrowserGuard.SameHost(origin, request.Host) && (!request.IsHttps || origin.StartsWith("https:", StringComparison.Ordinal))));

    public bool IsForeign(HttpRequest request) => request.Headers.Origin.Count > 0 && !HasMade(request);

    /// <summary>The path and query that a link has named, or the first page where that could lead to another site.</summary>
    public static string Page(string? to) =>
        to is ['/', not '/', ..] and { Length: <= LongestPage } && to.All(c => c is > ' ' and <= '~' and not '\\') ? to : "/";
}

using System.Security.Cryptography.X509Certificates;

namespace Dcron.Api.Http;

/// <summary>Node settings that the API needs.</summary>
/// <param name="Host"><c>dcron.http.host</c>. Requests addressed to this host are accepted.</param>
/// <param name="AllowAnyHost"><c>dcron.security.allow-insecure</c>: accept requests addressed to any host
/// name.</param>
public sealed record ApiSettings(string Host, bool AllowAnyHost)
{
    /// <summary><c>dcron.http.public-url</c>: the node's URL behind a reverse proxy, or null.</summary>
    public Uri? PublicUrl { get; init; }

    /// <summary>The server certificate, if any. Requests addressed to its host names are also accepted.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary><c>dcron.http.requests-per-client</c>.</summary>
    public int MaxConcurrentRequestsPerClient { get; init; } = 500;

    /// <summary><c>dcron.http.public-badges</c>.</summary>
    public IReadOnlyList<string> PublicBadges { get; init; } = [];

    public static readonly ApiSettings Loopback = new("localhost", AllowAnyHost: false);
}

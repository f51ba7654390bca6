using System.Security.Cryptography.X509Certificates;

namespace Dcron.Api.Http;

/// <summary>What the API has to know of the node's configuration.</summary>
/// <param name="Host">The name or address that <c>dcron.http.host</c> gives; requests addressed to it are answered.</param>
/// <param name="AllowInsecure"><c>dcron.security.allow-insecure</c>: answer requests addressed to any host name.</param>
public sealed record ApiSettings(string Host, bool AllowInsecure)
{
    /// <summary><c>dcron.http.public-url</c>: where browsers reach the node behind a proxy; null: there is none.</summary>
    public Uri? PublicUrl { get; init; }

    /// <summary>Requests addressed to its names are answered too; null: there is none.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary><c>dcron.http.requests-per-client</c>.</summary>
    public int RequestsPerClient { get; init; } = 500;

    /// <summary><c>dcron.http.public-badges</c>.</summary>
    public IReadOnlyList<string> PublicBadges { get; init; } = [];

    public static readonly ApiSettings Loopback = new("localhost", AllowInsecure: false);
}

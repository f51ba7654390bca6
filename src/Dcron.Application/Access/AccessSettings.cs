using System.Net;

namespace Dcron.Application.Access;

public sealed record AccessSettings(bool IsAuthenticationRequired)
{
    public static readonly AccessSettings NoAuthentication = new(IsAuthenticationRequired: false);

    public bool AllowsAnonymousMetrics { get; init; }

    /// <summary>The reverse proxies whose forwarded client addresses are trusted.</summary>
    public ImmutableArray<IPNetwork> TrustedProxies { get; init; } = [];

    public Restrictions Restrictions { get; init; } = Restrictions.None;
}

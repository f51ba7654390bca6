using System.Net;

namespace Dcron.Application.Access;

/// <param name="Required">Whether callers must authenticate.</param>
public sealed record AccessSettings(bool Required)
{
    public static readonly AccessSettings Open = new(Required: false);

    /// <summary>Whether <c>/metrics</c> allows anonymous access.</summary>
    public bool OpenMetrics { get; init; }

    /// <summary>Trusted proxies, whose forwarded client addresses are accepted.</summary>
    public ImmutableArray<IPNetwork> Proxies { get; init; } = [];

    public Restrictions Restrictions { get; init; } = Restrictions.None;
}

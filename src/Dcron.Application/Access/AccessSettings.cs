using System.Net;

namespace Dcron.Application.Access;

public sealed record AccessSettings(bool Required)
{
    public static readonly AccessSettings Open = new(Required: false);

    public bool OpenMetrics { get; init; }

    /// <summary>Client addresses that these proxies forward are accepted.</summary>
    public ImmutableArray<IPNetwork> Proxies { get; init; } = [];

    public Restrictions Restrictions { get; init; } = Restrictions.None;
}

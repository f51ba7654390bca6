using System.Collections.Immutable;
using System.Net;
using Dcron.Core.Access;

namespace Dcron.Application.Access;

/// <param name="Required">Every caller has to show who they are.</param>
public sealed record AccessSettings(bool Required)
{
    public static readonly AccessSettings Open = new(Required: false);

    /// <summary><c>/metrics</c> answers anybody.</summary>
    public bool OpenMetrics { get; init; }

    /// <summary>Who is believed when they say for whom they ask.</summary>
    public ImmutableArray<IPNetwork> Proxies { get; init; } = [];

    public Restrictions Restrictions { get; init; } = Restrictions.None;
}

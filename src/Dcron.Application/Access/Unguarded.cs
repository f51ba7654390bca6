namespace Dcron.Application.Access;

/// <summary>Identifies the node's own client and read model, which perform no authorization. Their data must not reach
/// a caller unfiltered.</summary>
public static class Unguarded
{
    /// <summary>Resolving without this key returns the services of the current <see cref="CallerContext"/>.</summary>
    public const string ServiceKey = "unguarded";
}

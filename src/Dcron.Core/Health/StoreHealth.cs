namespace Dcron.Core.Health;

/// <param name="IsCritical">The store cannot serve requests.</param>
public sealed record StoreStatus(string Description, bool IsHealthy, bool IsCritical, string Remedy);

/// <summary>The result of the latest check of this node's store. Reading it costs nothing.</summary>
public sealed class StoreHealth(Func<StoreStatus?> latest)
{
    /// <summary>Null before the first check.</summary>
    public StoreStatus? Latest => latest();
}

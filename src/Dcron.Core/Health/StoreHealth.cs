namespace Dcron.Core.Health;

/// <param name="IsCritical">The store cannot serve requests.</param>
public sealed record StoreStatus(string Description, bool IsHealthy, bool IsCritical, string Remedy)
{
    /// <inheritdoc cref="Findings.Finding.PublicText"/>
    public string PublicText { get; init; } = "";
}

/// <summary>The result of the latest check of this node's store. Reading it never waits for the store.</summary>
public sealed class StoreHealth(Func<StoreStatus?> getLatestStatus)
{
    /// <summary>Null until there is a result to report.</summary>
    public StoreStatus? LatestStatus => getLatestStatus();
}

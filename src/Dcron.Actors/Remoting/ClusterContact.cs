using Dcron.Actors.Trust;

namespace Dcron.Actors.Remoting;

/// <summary>How a node reaches its cluster.</summary>
/// <param name="Seeds">The configured seed nodes, each as host:port.</param>
/// <param name="Trust">The node's certificate and trusted CAs. Null if the cluster has no certificates.</param>
/// <param name="DiscoverSeeds">Returns the last discovered seeds at once, and triggers a new discovery.</param>
public sealed record ClusterContact(
    ImmutableArray<string> Seeds,
    NodeTrust? Trust = null,
    Func<ImmutableArray<string>>? DiscoverSeeds = null
)
{
    /// <summary>Returns the configured and discovered seeds. Each call triggers a discovery, so call it whenever the
    /// other nodes are unreachable, and only then.</summary>
    public ImmutableArray<string> RefreshSeeds() => DiscoverSeeds is null ? Seeds : [.. Seeds.Union(DiscoverSeeds())];
}

using System.Collections.Immutable;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Remoting;

/// <summary>How a node reaches its cluster.</summary>
/// <param name="Seeds">The configured ones, each as host:port.</param>
/// <param name="Trust">Its certificate, and whose it accepts. Null: the cluster has no certificates.</param>
/// <param name="Discover">Gives at once the seeds that were last found, and has them looked for again.</param>
public sealed record ClusterContact(ImmutableArray<string> Seeds, NodeTrust? Trust = null, Func<ImmutableArray<string>>? Discover = null)
{
    /// <summary>Call it whenever the other nodes are missed, and only then.</summary>
    public ImmutableArray<string> FindSeeds() => Discover is null ? Seeds : [.. Seeds.Union(Discover())];
}

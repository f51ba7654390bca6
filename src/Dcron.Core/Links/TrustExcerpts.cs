using System.Collections.Immutable;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;

namespace Dcron.Core.Links;

/// <summary>Who belongs to a cluster, as far as a linked executor must know: all but the other executors that are in good standing.</summary>
public sealed class TrustExcerpts(ClusterTrust whole)
{
    private readonly ImmutableArray<TrustedNode> common = [.. whole.Nodes.Where(ConcernsAll)];
    private readonly ILookup<string, TrustedNode> others = whole.Nodes.Where(node => !ConcernsAll(node)).ToLookup(node => node.Name);

    public long Version => whole.Version;

    public ClusterTrust For(string node) => whole with { Nodes = [.. common, .. others[node]] };

    private static bool ConcernsAll(TrustedNode node) => node.RevokedAt is not null || node.Roles is not [NodeRoles.Executor];
}

using Dcron.Core.Nodes;
using Dcron.Core.Trust;

namespace Dcron.Core.Links;

/// <summary>Extracts the part of the cluster's trust list that a linked executor needs. Other executors are left out,
/// unless they are revoked.</summary>
public sealed class TrustExcerpts(ClusterTrust fullTrustList)
{
    private readonly ImmutableArray<TrustedNode> nodesRelevantToAll =
    [
        .. fullTrustList.Nodes.Where(IsRelevantToAllNodes),
    ];
    private readonly ILookup<string, TrustedNode> executorsByName = fullTrustList
        .Nodes.Where(node => !IsRelevantToAllNodes(node))
        .ToLookup(node => node.Name);

    public long Version => fullTrustList.Version;

    public ClusterTrust ForNode(string node) =>
        fullTrustList with
        {
            Nodes = [.. nodesRelevantToAll, .. executorsByName[node]],
        };

    private static bool IsRelevantToAllNodes(TrustedNode node) =>
        node.RevokedAt is not null || node.Roles is not [NodeRoles.Executor];
}

using Dcron.Core.Trust;

namespace Dcron.Core.Membership;

/// <summary>The revocations that matter to a scheduler node that is looking for its cluster.</summary>
/// <param name="IncludesSelf">This node's own certificate is revoked.</param>
/// <param name="Names">Revoked node names that no replacement has taken over. The member list identifies nodes by name,
/// not by key.</param>
public sealed record RevokedNodes(bool IncludesSelf, ImmutableHashSet<string> Names)
{
    public static readonly RevokedNodes None = new(IncludesSelf: false, []);

    /// <summary>The newer of two trust records. The node's file is newer after a store restore, and older after the
    /// node was offline.</summary>
    /// <param name="stored">Null if the store has no trust record yet.</param>
    public static ClusterTrust SelectNewerTrust(ClusterTrust own, ClusterTrust? stored) =>
        stored is not null && stored.Id == own.Id && stored.Version > own.Version ? stored : own;

    public static RevokedNodes FromTrust(NodeCredentials own, ClusterTrust? stored)
    {
        var cluster = SelectNewerTrust(own.Cluster, stored);
        var unrevoked = cluster.GetUnrevokedNodes().Select(node => node.Name);
        var isRevoked = (own with { Cluster = cluster }).GetRevocationTime(own.Certificate) is not null;
        return new RevokedNodes(isRevoked, [.. cluster.Nodes.Select(node => node.Name).Except(unrevoked)]);
    }
}

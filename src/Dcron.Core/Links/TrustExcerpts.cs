using Dcron.Core.Trust;

namespace Dcron.Core.Links;

/// <summary>Extracts the part of the cluster's trust list that a linked executor needs. It never connects to other
/// executors, so their joins, renewals and revocations do not concern it.</summary>
public sealed class TrustExcerpts(ClusterTrust all)
{
    private readonly HashSet<string> revokedNames =
    [
        .. all.Nodes.Where(node => node.RevokedAt is not null).Select(node => node.Name),
    ];

    public long Version => all.Version;

    /// <param name="node">The name in the executor's certificate.</param>
    public long GetVersion(string node) =>
        all.ExcerptVersion == 0 ? all.Version
        : revokedNames.Contains(node) ? all.Version - 1
        : all.ExcerptVersion;

    // An excerpt with the whole list's version needs all revocations, because its node may later run as a member.
    public ClusterTrust ForNode(string node) =>
        all with
        {
            Version = GetVersion(node),
            Nodes =
            [
                .. all.Nodes.Where(one =>
                    !one.IsOnlyExecutor() || one.Name == node || (all.ExcerptVersion == 0 && one.RevokedAt is not null)
                ),
            ],
        };
}

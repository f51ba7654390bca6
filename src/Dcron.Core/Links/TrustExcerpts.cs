using Dcron.Core.Trust;

namespace Dcron.Core.Links;

/// <summary>Extracts the part of the cluster's trust list that a linked executor needs. It never connects to other
/// executors, so their joins, renewals and revocations do not concern it.</summary>
public sealed class TrustExcerpts(ClusterTrust all)
{
    public long Version => all.Version;

    /// <param name="node">The name in the executor's certificate.</param>
    /// <param name="key">If this key is valid, the revocation of an earlier machine with that name does not count.</param>
    public long GetVersion(string node, string key = "") =>
        all.ExcerptVersion == 0 ? all.Version
        : all.FindByKey(key) is not { RevokedAt: null }
        && all.Nodes.FindAllByName(node).Any(one => one.RevokedAt is not null)
            ? all.Version - 1
        : all.ExcerptVersion;

    // An excerpt with the whole list's version needs all revocations, because its node may later run as a member.
    public ClusterTrust ForNode(string node) =>
        all with
        {
            Version = GetVersion(node),
            Nodes =
            [
                .. all.Nodes.SchedulerAndApiNodes,
                .. all.ExcerptVersion == 0 ? all.Nodes.Where(one => one.RevokedAt is not null) : [],
                .. all.Nodes.FindAllByName(node),
            ],
        };
}

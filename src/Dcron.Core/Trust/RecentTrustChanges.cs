namespace Dcron.Core.Trust;

/// <summary>Remembers which keys the latest versions changed, so that a member gets only those.</summary>
public sealed class RecentTrustChanges
{
    // These fit into one message.
    private const int MaxKeys = 4000;

    private readonly Queue<(long VersionBefore, string[] Keys)> changes = new();
    private int keyCount;

    /// <param name="change">Null if a CA has changed.</param>
    public void Record(long versionBefore, TrustChange? change)
    {
        if (change is null)
        {
            changes.Clear();
            keyCount = 0;
            return;
        }

        if (change.Changed.Cluster.Version == versionBefore)
            return;
        string[] keys = [.. change.Changed.Cluster.Nodes.Select(node => node.Key), .. change.DroppedNodes];
        changes.Enqueue((versionBefore, keys));
        keyCount += keys.Length;
        while (Math.Max(keyCount, changes.Count) > MaxKeys)
            keyCount -= changes.Dequeue().Keys.Length;
    }

    /// <summary>Null if the version is too old or unknown.</summary>
    public TrustChange? GetChangeSince(long version, ClusterTrust current)
    {
        var later = changes.SkipWhile(change => change.VersionBefore != version).ToList();
        if (later.Count == 0)
            return null;
        var keys = later.SelectMany(change => change.Keys).ToHashSet();
        var changed = current with { Authority = "", Next = null, Nodes = [.. current.Nodes.ByKey.FindAll(keys)] };
        return new(new(changed, [], []), [.. keys.Except(changed.Nodes.Select(node => node.Key))], [], []);
    }
}

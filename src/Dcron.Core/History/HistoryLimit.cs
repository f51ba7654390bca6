namespace Dcron.Core.History;

/// <summary>A size limit of the history, and how every store divides it. <see cref="HistoryShares"/> divides the room of the rows among jobs.</summary>
/// <param name="Setting">Its name in the configuration, for messages.</param>
public sealed record HistoryLimit(string Setting, long Bytes)
{
    private const string RemovedPrefix = OutputNotes.Removed;

    /// <summary>How much a node may write before it measures the history again. An eviction also frees this much extra, so that evictions are rare.</summary>
    public long Slack => Bytes / 20;

    /// <summary>The most that packs may take. Rows get what packs leave.</summary>
    public long ForPacks => Bytes / 2;

    /// <summary>Replaces evicted output. ASCII, so its length is its size.</summary>
    public string OutputRemoved => $"{RemovedPrefix}{Setting}]\n";

    public static bool IsOutputRemoved(string output) => output == OutputNotes.Deleted || output.StartsWith(RemovedPrefix, StringComparison.Ordinal);

    public static HistoryLimit InEtcd(long bytes) => new("dcron.history.etcd.max-size", bytes);

    public static HistoryLimit InSql(long bytes) => new("dcron.history.sql.max-size", bytes);

    /// <summary>The due time through which packed results must be deleted. Null: the packs fit.</summary>
    /// <param name="sizes">The bytes of the packs, by their last due time.</param>
    public long? PackExcess(IReadOnlyDictionary<long, long> sizes)
    {
        if (sizes.Values.Sum() <= ForPacks) return null;

        // A tenth is left for the last runs of jobs that have none later.
        var kept = 0L;
        foreach (var (due, size) in sizes.OrderByDescending(second => second.Key))
            if ((kept += size) > ForPacks - (ForPacks / 10)) return due;
        return null;
    }
}

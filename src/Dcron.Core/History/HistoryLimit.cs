namespace Dcron.Core.History;

/// <summary>A size limit for the history, and its split between packs (compressed batches) and rows.
/// <see cref="HistoryShares"/> divides the rows' part among jobs.</summary>
public sealed record HistoryLimit(string SettingName, long MaxBytes)
{
    private const string OutputRemovedPrefix = OutputNotes.HistoryFullPrefix;

    /// <summary>How much a node may write before it measures the history again. An eviction also frees this much extra,
    /// so that evictions are rare.</summary>
    public long HeadroomBytes => MaxBytes / 20;

    /// <summary>The maximum total size of packs. Rows get the remainder.</summary>
    public long MaxPackBytes => MaxBytes / 2;

    /// <summary>The note that replaces evicted output. It is ASCII, so its length equals its size in bytes.</summary>
    public string OutputRemovedNote => $"{OutputRemovedPrefix}{SettingName}]\n";

    public static bool IsOutputRemoved(string output) =>
        output == OutputNotes.DeletedNote || output.StartsWith(OutputRemovedPrefix, StringComparison.Ordinal);

    public static HistoryLimit ForEtcd(long bytes) => new("dcron.history.etcd.max-size", bytes);

    public static HistoryLimit ForSql(long bytes) => new("dcron.history.sql.max-size", bytes);

    /// <summary>The due time through which packed results must be deleted, or null if the packs fit.</summary>
    /// <param name="sizes">The bytes of the packs, by their last due time.</param>
    public long? FindPackEvictionCutoff(IReadOnlyDictionary<long, long> sizes)
    {
        if (sizes.Values.Sum() <= MaxPackBytes)
            return null;

        // A tenth of the packs' size limit is reserved for keeping each job's last run.
        var kept = 0L;
        foreach (var (due, size) in sizes.OrderByDescending(second => second.Key))
            if ((kept += size) > MaxPackBytes - (MaxPackBytes / 10))
                return due;
        return null;
    }
}

namespace Dcron.Core.History;

/// <summary>Merges adjacent entries of one job, so that <see cref="HistoryShares"/> can plan for millions of rows in
/// little memory. A group's size is at most 1/16 of all newer records and output. The newest entries therefore stay
/// separate, and a cut between groups evicts at most 1/16 too much.</summary>
public sealed class HistoryEntryGroups
{
    private const int MaxGroupSizeDivisor = 16;

    private readonly List<HistoryEntry> groups = [];
    private (long Records, long Output) newerGroupBytes;

    /// <summary>Newest first. A group has the due time of its newest entry.</summary>
    public IReadOnlyList<HistoryEntry> Groups => groups;

    /// <param name="entry">Must be older than all previously added entries, and of the same kind.</param>
    public void Add(HistoryEntry entry)
    {
        if (groups is [.., var last])
        {
            var merged = last with
            {
                RecordBytes = last.RecordBytes + entry.RecordBytes,
                OutputBytes = last.OutputBytes + entry.OutputBytes,
            };
            if (
                merged.RecordBytes <= newerGroupBytes.Records / MaxGroupSizeDivisor
                && merged.OutputBytes <= newerGroupBytes.Output / MaxGroupSizeDivisor
            )
            {
                groups[^1] = merged;
                return;
            }

            newerGroupBytes = (newerGroupBytes.Records + last.RecordBytes, newerGroupBytes.Output + last.OutputBytes);
        }

        groups.Add(entry);
    }
}

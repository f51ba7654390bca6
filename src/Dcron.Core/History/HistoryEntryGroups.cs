namespace Dcron.Core.History;

/// <summary>
/// Merges neighbouring entries of one job, so that <see cref="HistoryShares"/> can plan for millions of rows in little memory. A group holds at most
/// a sixteenth of the records and output that are newer. The newest entries therefore stay single, and a cut between groups is at most that much too deep.
/// </summary>
public sealed class HistoryEntryGroups
{
    private const int Precision = 16;

    private readonly List<HistoryEntry> groups = [];
    private (long Records, long Output) newer;

    /// <summary>Newest first. A group has the due time of its newest entry.</summary>
    public IReadOnlyList<HistoryEntry> Groups => groups;

    /// <param name="entry">Older than all that were added before, and of the same kind.</param>
    public void Add(HistoryEntry entry)
    {
        if (groups is [.., var last])
        {
            var merged = last with { RecordBytes = last.RecordBytes + entry.RecordBytes, OutputBytes = last.OutputBytes + entry.OutputBytes };
            if (merged.RecordBytes <= newer.Records / Precision && merged.OutputBytes <= newer.Output / Precision)
            {
                groups[^1] = merged;
                return;
            }

            newer = (newer.Records + last.RecordBytes, newer.Output + last.OutputBytes);
        }

        groups.Add(entry);
    }
}

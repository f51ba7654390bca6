using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Snapshot;

/// <summary>One entry of the index of a persistence id's snapshots.</summary>
/// <param name="Revision">The etcd revision at which the entry was read. Its chunks must be read at the same
/// one.</param>
internal sealed record IndexedSnapshot(string PersistenceId, long SequenceNr, Proto.Index IndexEntry, long Revision)
{
    public SnapshotMetadata Metadata =>
        new(PersistenceId, SequenceNr, new DateTime(IndexEntry.Timestamp, DateTimeKind.Utc));

    public bool Matches(SnapshotSelectionCriteria criteria) =>
        SequenceNr <= criteria.MaxSequenceNr
        && SequenceNr >= criteria.MinSequenceNr
        && IndexEntry.Timestamp <= criteria.MaxTimeStamp.Ticks
        && IndexEntry.Timestamp >= (criteria.MinTimestamp?.Ticks ?? 0);
}

internal sealed class SnapshotIndex(EtcdConnection connection, EtcdKeys keys)
{
    public async Task<IndexedSnapshot?> FindLatestAsync(
        string persistenceId,
        SnapshotSelectionCriteria criteria,
        CancellationToken stop
    )
    {
        // The last snapshot in the range matches unless a timestamp bound excludes it.
        var request = BuildRangeRequest(persistenceId, criteria);
        request.Limit = 1;
        request.SortOrder = RangeRequest.Types.SortOrder.Descend;
        request.SortTarget = RangeRequest.Types.SortTarget.Key;
        var last = await ReadEntriesAsync(persistenceId, request, stop);
        if (last.Count == 0 || last[0].Matches(criteria))
            return last.FirstOrDefault();

        return (await FindAllAsync(persistenceId, criteria, stop)).LastOrDefault();
    }

    /// <returns>All matching snapshots, in sequence number order.</returns>
    public async Task<IReadOnlyList<IndexedSnapshot>> FindAllAsync(
        string persistenceId,
        SnapshotSelectionCriteria criteria,
        CancellationToken stop
    )
    {
        var entries = await ReadEntriesAsync(persistenceId, BuildRangeRequest(persistenceId, criteria), stop);
        return [.. entries.Where(s => s.Matches(criteria))];
    }

    private async Task<List<IndexedSnapshot>> ReadEntriesAsync(string id, RangeRequest request, CancellationToken stop)
    {
        var answer = await connection.RangeAsync($"Listing the snapshots of '{id}'", request, stop);
        return [.. answer.Kvs.Select(ToSnapshot)];

        IndexedSnapshot ToSnapshot(Mvccpb.KeyValue kv) =>
            new(id, EtcdKeys.ParseSequenceNr(kv.Key), Parse(kv), answer.Header.Revision);
    }

    private RangeRequest BuildRangeRequest(string persistenceId, SnapshotSelectionCriteria criteria) =>
        new()
        {
            Key = keys.SnapshotKey(persistenceId, Math.Max(0, criteria.MinSequenceNr)),
            RangeEnd =
                criteria.MaxSequenceNr == long.MaxValue
                    ? keys.SnapshotsRangeEnd(persistenceId)
                    : keys.SnapshotKey(persistenceId, Math.Max(0, criteria.MaxSequenceNr + 1)),
        };

    private static Proto.Index Parse(Mvccpb.KeyValue kv)
    {
        try
        {
            return Proto.Index.Parser.ParseFrom(kv.Value);
        }
        catch (InvalidProtocolBufferException e)
        {
            var problem = $"The value of {kv.Key.ToStringUtf8()} is not a valid snapshot index entry: {e.Message}";
            var message = $"{problem} Check whether another application writes under this key-prefix.";
            throw new EtcdException(EtcdFault.Damaged, message, e);
        }
    }
}

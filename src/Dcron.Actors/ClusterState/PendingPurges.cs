namespace Dcron.Actors.ClusterState;

/// <summary>Holds the replies to requests that remove a secret, until the store has deleted the older data.</summary>
internal sealed class PendingPurges
{
    private readonly List<(long SnapshotNr, IActorRef Asker, object Reply)> waiting = [];
    private long entriesDeletedThrough,
        snapshotsDeletedThrough;

    /// <summary>The first snapshot without the removed data, or zero.</summary>
    public long LatestSnapshotNr { get; private set; }

    public void Add(long snapshotNr, IActorRef asker, object reply) =>
        waiting.Add((LatestSnapshotNr = snapshotNr, asker, reply));

    public void OnDeleted(object success)
    {
        if (success is DeleteMessagesSuccess entries)
            entriesDeletedThrough = Math.Max(entriesDeletedThrough, entries.ToSequenceNr);
        if (success is DeleteSnapshotsSuccess snapshots)
            snapshotsDeletedThrough = Math.Max(snapshotsDeletedThrough, snapshots.Criteria.MaxSequenceNr);
        while (
            waiting is [var first, ..]
            && first.SnapshotNr - 1 <= Math.Min(entriesDeletedThrough, snapshotsDeletedThrough)
        )
        {
            first.Asker.Tell(first.Reply);
            waiting.RemoveAt(0);
        }
    }

    public void FailAll(string reason)
    {
        waiting.ForEach(one => one.Asker.Tell(new JobReply.Refused(reason)));
        waiting.Clear();
    }
}

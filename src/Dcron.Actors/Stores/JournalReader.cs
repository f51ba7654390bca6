namespace Dcron.Actors.Stores;

/// <summary>Reads from the journal and the snapshot store outside a recovery.</summary>
internal sealed class JournalReader(ActorSystem system)
{
    // The plugins' own timeouts are shorter, and name the cause.
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMinutes(1);

    private readonly PersistenceExtension plugins = Persistence.Instance.Apply(system);

    /// <summary>The highest stored sequence number of each stream.</summary>
    public async Task<Dictionary<string, long>> ReadPositionsAsync(IEnumerable<StreamPosition> expected)
    {
        var read = await Task.WhenAll(expected.DistinctBy(one => one.Stream).Select(ReadAsync));
        return read.ToDictionary();

        // The lower bound saves etcd a scan, but a SQL journal finds nothing below it.
        async Task<(string, long)> ReadAsync(StreamPosition one)
        {
            var highest = await ReadHighestAsync(one.Stream, one.SequenceNr);
            return (one.Stream, highest >= one.SequenceNr ? highest : await ReadHighestAsync(one.Stream, 0));
        }
    }

    /// <summary>Loads the snapshot that the oldest retained entry follows. Null if there is no such snapshot, so that a
    /// recovery would miss entries.</summary>
    public async Task<LoadSnapshotResult?> LoadSpareSnapshotAsync(string stream)
    {
        if (await ReplayAsync(stream, 1, long.MaxValue, max: 1) is not ReplayedMessage oldest)
            return null;
        var needed = oldest.Persistent.SequenceNr - 1;
        if (needed == 0)
            return new(null, long.MaxValue);
        var loaded = await LoadSnapshotAsync(stream, new(needed));
        return loaded?.Snapshot?.Metadata.SequenceNr == needed ? loaded : null;
    }

    /// <summary>Null if it cannot be loaded.</summary>
    public async Task<LoadSnapshotResult?> LoadSnapshotAsync(string stream, SnapshotSelectionCriteria which) =>
        await plugins.SnapshotStoreFor("").Ask(new LoadSnapshot(stream, which, long.MaxValue), ReplyTimeout)
        as LoadSnapshotResult;

    private async Task<long> ReadHighestAsync(string stream, long from) =>
        ((RecoverySuccess)await ReplayAsync(stream, from, to: 0, max: 0)).HighestSequenceNr;

    private async Task<object> ReplayAsync(string stream, long from, long to, long max)
    {
        Func<IActorRef, object> request = asker => new ReplayMessages(from, to, max, stream, asker);
        var reply = await plugins.JournalFor("").Ask<object>(request, ReplyTimeout, CancellationToken.None);
        return reply is ReplayMessagesFailure { Cause: var cause }
            ? throw new IOException(cause.Message, cause)
            : reply;
    }
}

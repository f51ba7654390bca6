using Dcron.Actors.Primitives;

namespace Dcron.Actors.Channels;

/// <summary>A snapshot of a node's managed channels and encryption keys.</summary>
public sealed record ChannelSet(ImmutableArray<ManagedChannel> Channels, ImmutableArray<ChannelKey> EncryptionKeys);

/// <summary>This node's copy of the managed channels, with which it sends notifications even without a scheduler or
/// store. Thread-safe.</summary>
public sealed class ChannelReplica(ChannelFiles files, TimeProvider clock)
{
    // How long updates older than the current one are rejected. The active scheduler resends its update well within
    // this period, so receiving only older updates for longer means that the store was restored.
    private static readonly TimeSpan OutdatedUpdateRejectionPeriod = TimeSpan.FromSeconds(30);

    private readonly Lock gate = new();
    private readonly TaskCompletionSource firstUpdateSignal = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long lastAcceptedUpdateTimestamp;

    public Reloadable<ChannelSet> Current { get; } = new(new ChannelSet(files.ReadChannels(), files.ReadKeys()));

    /// <summary>Completes with the first update from a scheduler. Until then, the channels are those of the node's last
    /// run.</summary>
    public Task FirstUpdateReceived => firstUpdateSignal.Task;

    /// <summary>The update that is in effect. It is set after the subscribers of <see cref="Current"/> have
    /// run.</summary>
    internal Reloadable<ChannelsUpdate?> LastAppliedUpdate { get; } = new(null);

    public ChannelsConfirmed Apply(ChannelsUpdate update)
    {
        lock (gate)
        {
            var last = LastAppliedUpdate.Value;
            var isOutdated =
                last is not null
                && (update.Term, update.Version).CompareTo((last.Term, last.Version)) < 0
                && clock.GetElapsedTime(lastAcceptedUpdateTimestamp) < OutdatedUpdateRejectionPeriod;
            var isNew = !isOutdated && (update.Term, update.Version) != (last?.Term, last?.Version);
            var known = Current.Value;
            var onDisk = files.ReadKeys();
            ImmutableArray<ChannelKey> keys = [.. known.EncryptionKeys.Union(onDisk).Union(update.Keys)];
            files.SaveKeys(keys.Except(onDisk));
            if (isNew)
                files.SaveChannels(update.Channels);
            if (isNew || keys.Length > known.EncryptionKeys.Length)
                Current.Set(new ChannelSet(isNew ? update.Channels : known.Channels, keys));
            if (!isOutdated)
                lastAcceptedUpdateTimestamp = clock.GetTimestamp();
            if (isNew)
                LastAppliedUpdate.Set(update);
            firstUpdateSignal.TrySetResult();
            return new ChannelsConfirmed(update.Recipient, LastAppliedUpdate.Value!.Version, keys);
        }
    }

    /// <summary>The keys, including any that were just copied into the key directory.</summary>
    public ImmutableArray<ChannelKey> ReadKeys() => [.. Current.Value.EncryptionKeys.Union(files.ReadKeys())];

    /// <summary>The key for new credentials. The first one is created here, and is on disk before it is used.</summary>
    /// <exception cref="IOException">There is no key, and none can be saved.</exception>
    public ChannelKey GetOrCreateKey()
    {
        lock (gate)
            return files.ReadKeys().Concat(Current.Value.EncryptionKeys).FirstOrDefault() ?? files.CreateKey();
    }
}

namespace Dcron.Core.Channels;

/// <summary>A notification channel that is stored in the cluster instead of a configuration file.</summary>
/// <param name="Settings">The values that are not credentials, by <see cref="ChannelField.Name"/>.</param>
public sealed record ManagedChannel(string Name, ImmutableSortedDictionary<string, string> Settings)
{
    /// <summary>The names of the fields in <see cref="Ciphertext"/>.</summary>
    public ImmutableArray<string> Credentials { get; init; } = [];

    /// <summary>Empty if the channel has no credentials.</summary>
    public string KeyId { get; init; } = "";

    /// <summary>The encrypted credentials, in Base64.</summary>
    public string Ciphertext { get; init; } = "";

    /// <summary>The version of the channel list in which this channel was last changed.</summary>
    public long Revision { get; init; }

    public DateTimeOffset UpdatedAt { get; init; }

    public string UpdatedBy { get; init; } = "";

    public string Type => Settings.GetValueOrDefault("type", "");
}

/// <summary>A journal entry with a change to the managed channels, or with the complete list.</summary>
public sealed record ChannelEntry(ImmutableArray<ManagedChannel> Saved, ImmutableArray<string> Deleted)
{
    public bool IsEmpty => Saved.IsEmpty && Deleted.IsEmpty;

    public ImmutableArray<ManagedChannel> ApplyTo(ImmutableArray<ManagedChannel> channels) =>
        [
            .. Saved
                .UnionBy(channels.RemoveAll(old => Deleted.Contains(old.Name)), one => one.Name)
                .OrderBy(one => one.Name, StringComparer.Ordinal),
        ];
}

/// <summary>A command from a client to the scheduler, answered by a <see cref="ChannelAnswer"/>.</summary>
public abstract record ChannelCommand
{
    /// <param name="Channel">The channel, with the revision that the change is based on, or 0 if it is new.</param>
    /// <param name="Keys">The encryption key for its credentials, which the scheduler forwards to the other
    /// nodes.</param>
    public sealed record Put(ManagedChannel Channel, ImmutableArray<ChannelKey> Keys) : ChannelCommand;

    public sealed record Delete(string Name) : ChannelCommand;

    /// <summary>Restores channels from a backup, skipping names that already exist.</summary>
    public sealed record Restore(ImmutableArray<ManagedChannel> Channels) : ChannelCommand;
}

/// <param name="Refusal">Empty if the command was accepted.</param>
public sealed record ChannelAnswer(bool Changed, string Refusal)
{
    /// <summary>The nodes that did not confirm the change in time.</summary>
    public ImmutableArray<string> Unreached { get; init; } = [];
}

/// <summary>The active scheduler sends this to the scheduler and API nodes, which answer with
/// <see cref="ChannelsConfirmed"/>.</summary>
/// <param name="Recipient">Identifies the receiving process.</param>
public sealed record ChannelsUpdate(
    long Recipient,
    long Term,
    long Version,
    ImmutableArray<ManagedChannel> Channels,
    ImmutableArray<ChannelKey> Keys
);

/// <param name="Keys">All of the node's keys. A new scheduler learns the keys from this message.</param>
public sealed record ChannelsConfirmed(long Recipient, long Version, ImmutableArray<ChannelKey> Keys);

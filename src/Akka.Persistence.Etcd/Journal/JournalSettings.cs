using Akka.Persistence.Etcd.Client;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>The settings of the journal plugin, documented in reference.conf.</summary>
internal sealed record JournalSettings
{
    public const string Section = "akka.persistence.journal.etcd";
    private const int MinChunkSize = 16 * 1024;

    public required string DefaultSerializerName { get; init; }
    public required int MaxTransactionOperations { get; init; }
    public required int MaxTransactionSize { get; init; }
    public required int MaxTransactionsInFlight { get; init; }
    public bool ForbidsGaps { get; init; }

    public required int ChunkSize { get; init; }
    public required int MaxReplayPageEvents { get; init; }
    public required int ReplayPageBytes { get; init; }

    /// <param name="config">The plugin's section, with Akka's fallback for journals.</param>
    /// <exception cref="ConfigurationException">A setting is unknown or out of range; the message names it.</exception>
    public static JournalSettings From(Config config) => From(config, Section);

    /// <param name="config">The plugin's section, with Akka's fallback for journals.</param>
    /// <param name="path">The plugin's path, for error messages.</param>
    public static JournalSettings From(Config config, string path)
    {
        var reference = EtcdPersistence.DefaultConfiguration.GetConfig(Section);
        ConfigCheck.RejectUnknownSettings(config, path, reference, PluginFallback.JournalConfig);
        var whole = config.WithFallback(reference);
        return new JournalSettings
        {
            DefaultSerializerName = whole.GetString("serializer"),
            MaxTransactionOperations = ConfigCheck.GetIntInRange(whole, path, "max-operations", 8, 100_000),
            MaxTransactionSize = ConfigCheck.GetByteSize(whole, path, "max-transaction-size", MinChunkSize),
            MaxTransactionsInFlight = ConfigCheck.GetIntInRange(whole, path, "max-in-flight", 1, 64),
            ForbidsGaps = whole.GetBoolean("forbid-gaps"),
            ChunkSize = ConfigCheck.GetByteSize(whole, path, "chunk-size", MinChunkSize),
            MaxReplayPageEvents = ConfigCheck.GetIntInRange(whole, path, "replay-page-events", 1, 100_000),
            ReplayPageBytes = ConfigCheck.GetByteSize(whole, path, "replay-page-size", MinChunkSize),
        };
    }
}

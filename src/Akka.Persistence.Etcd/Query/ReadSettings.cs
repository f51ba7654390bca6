using Akka.Persistence.Etcd.Client;

namespace Akka.Persistence.Etcd.Query;

/// <summary>The settings of the read journal, documented in reference.conf.</summary>
internal sealed record ReadSettings
{
    private const int MinPageBytes = 16 * 1024;

    public required string WritePlugin { get; init; }
    public required int MaxPageEvents { get; init; }
    public required int PageBytes { get; init; }
    public required int MaxTransactionOperations { get; init; }
    public required int MaxBufferedIndexEntries { get; init; }

    /// <exception cref="ConfigurationException">A setting is unknown or out of range.</exception>
    public static ReadSettings From(Config config)
    {
        const string section = EtcdReadJournal.Identifier;
        var reference = EtcdPersistence.DefaultConfiguration.GetConfig(section);
        ConfigCheck.RejectUnknownSettings(config, section, reference);
        var whole = config.WithFallback(reference);
        return new ReadSettings
        {
            WritePlugin = whole.GetString("write-plugin"),
            MaxPageEvents = ConfigCheck.GetIntInRange(whole, section, "page-events", 1, 100_000),
            PageBytes = ConfigCheck.GetByteSize(whole, section, "page-size", MinPageBytes),
            MaxTransactionOperations = ConfigCheck.GetIntInRange(whole, section, "max-operations", 1, 100_000),
            MaxBufferedIndexEntries = ConfigCheck.GetIntInRange(whole, section, "tag-buffer", 1, 10_000_000),
        };
    }
}

using Akka.Persistence.Etcd.Client;

namespace Akka.Persistence.Etcd.Snapshot;

/// <summary>The settings of the snapshot store plugin, documented in reference.conf.</summary>
internal sealed record SnapshotSettings(string DefaultSerializerName, int ChunkSize, int MaxChunksInFlight)
{
    public const string Section = "akka.persistence.snapshot-store.etcd";
    private const int MinChunkSize = 16 * 1024;

    /// <param name="config">The plugin's section, with Akka's fallback for snapshot stores.</param>
    /// <exception cref="ConfigurationException">A setting is unknown or out of range; the message names it.</exception>
    public static SnapshotSettings From(Config config) => From(config, Section);

    /// <param name="config">The plugin's section, with Akka's fallback for snapshot stores.</param>
    /// <param name="path">The plugin's path, for error messages.</param>
    public static SnapshotSettings From(Config config, string path)
    {
        var reference = EtcdPersistence.DefaultConfiguration.GetConfig(Section);
        ConfigCheck.RejectUnknownSettings(config, path, reference, PluginFallback.SnapshotStoreConfig);
        var whole = config.WithFallback(reference);
        return new SnapshotSettings(
            whole.GetString("serializer"),
            ConfigCheck.GetByteSize(whole, path, "chunk-size", MinChunkSize),
            ConfigCheck.GetIntInRange(whole, path, "max-in-flight", 1, 64)
        );
    }
}

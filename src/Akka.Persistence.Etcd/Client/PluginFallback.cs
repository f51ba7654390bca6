namespace Akka.Persistence.Etcd.Client;

/// <summary>The settings that Akka.Persistence itself reads from a plugin's section.</summary>
internal static class PluginFallback
{
    // Akka accepts any keys in these sections. An empty object allows any content.
    private const string EventAdapterHocon = "event-adapters {}\nevent-adapter-bindings {}\nauto-initialize = off";

    public static Config JournalConfig { get; } =
        ConfigurationFactory
            .ParseString(EventAdapterHocon)
            .WithFallback(Persistence.DefaultConfig().GetConfig("akka.persistence.journal-plugin-fallback"));

    public static Config SnapshotStoreConfig { get; } =
        ConfigurationFactory
            .ParseString("auto-initialize = off")
            .WithFallback(Persistence.DefaultConfig().GetConfig("akka.persistence.snapshot-store-plugin-fallback"));
}

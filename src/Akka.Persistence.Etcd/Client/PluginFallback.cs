using Akka.Configuration;

namespace Akka.Persistence.Etcd.Client;

/// <summary>The settings that Akka.Persistence itself reads from a plugin's section.</summary>
internal static class PluginFallback
{
    // Akka accepts any keys in these sections. An empty object allows any content.
    private const string Adapters = "event-adapters {}\nevent-adapter-bindings {}\nauto-initialize = off";

    public static Config Journal { get; } =
        ConfigurationFactory
            .ParseString(Adapters)
            .WithFallback(Persistence.DefaultConfig().GetConfig("akka.persistence.journal-plugin-fallback"));

    public static Config SnapshotStore { get; } =
        ConfigurationFactory
            .ParseString("auto-initialize = off")
            .WithFallback(Persistence.DefaultConfig().GetConfig("akka.persistence.snapshot-store-plugin-fallback"));
}

using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

internal static class AkkaSections
{
    // Sections in which Akka accepts user-defined keys.
    private static readonly string[] FreeFormSections =
    [
        "akka.actor.deployment",
        "akka.actor.serializers",
        "akka.actor.serialization-bindings",
        "akka.actor.serialization-identifiers",
        "akka.actor.serialization-settings",
        "akka.cluster.role",
        "akka.coordinated-shutdown.phases",
        "akka.persistence.journal-plugin-fallback",
        "akka.persistence.snapshot-store-plugin-fallback",
        "akka.remote.dot-netty.tcp.ssl",
        "akka.remote.default-remote-dispatcher",
    ];

    // A journal or snapshot plugin may also set any key of the plugins' shared fallback section.
    private static readonly string[] PluginPrefixes = ["akka.persistence.journal.", "akka.persistence.snapshot-store."];

    public static bool AcceptsAnyKey(string path) =>
        FreeFormSections.Any(section => HoconPath.IsUnder(path, section))
        || PluginPrefixes.Any(p => path.StartsWith(p, StringComparison.Ordinal) && path.LastIndexOf('.') > p.Length);
}

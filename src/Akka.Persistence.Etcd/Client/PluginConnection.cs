using Akka.Actor;

namespace Akka.Persistence.Etcd.Client;

/// <summary>Resolves a plugin's connection settings: its own <c>connection</c> section overrides
/// <c>akka.persistence.etcd</c>. A plugin with different endpoints does not inherit the shared credentials or TLS
/// files.</summary>
internal static class PluginConnection
{
    public const string SectionName = "connection";

    private static readonly Config EmptyCredentialsConfig = ConfigurationFactory.ParseString(
        """
        username = "", password = ""
        tls { ca-file = "", certificate-file = "", key-file = "" }
        """
    );

    /// <param name="path">The plugin's configuration path.</param>
    /// <param name="own">The plugin's section, or null if it has none.</param>
    /// <param name="shared">The section <c>akka.persistence.etcd</c>, reference.conf included.</param>
    /// <returns>The settings and the section that they were read from.</returns>
    /// <exception cref="ConfigurationException">A setting is unknown or out of range; the message names it.</exception>
    public static (EtcdSettings Settings, Config Section) ResolveSettings(
        ActorSystem system,
        string path,
        Config? own,
        Config shared
    )
    {
        var setup = system.Settings.Setup.Get<EtcdPersistenceSetup>();
        var code = setup.HasValue ? setup.Value : new EtcdPersistenceSetup();
        var common = code.FindClientOptions(EtcdSettings.Section);
        var connection = own is not null && own.HasPath(SectionName) ? own.GetConfig(SectionName) : null;
        if (connection is null || connection.IsEmpty)
        {
            var sharedClient = code.FindClientOptions(path) ?? common ?? EtcdClientOptions.None;
            return (EtcdSettings.From(shared) with { Client = sharedClient }, shared);
        }

        var hasOwnEndpoints =
            connection.HasPath("endpoints")
            && !connection.GetStringList("endpoints").ToHashSet().SetEquals(shared.GetStringList("endpoints"));
        var section = hasOwnEndpoints
            ? connection.WithFallback(EmptyCredentialsConfig).WithFallback(shared)
            : connection.WithFallback(shared);
        var client = code.FindClientOptions(path) ?? (hasOwnEndpoints ? null : common) ?? EtcdClientOptions.None;
        return (EtcdSettings.From(section, $"{path}.{SectionName}") with { Client = client }, section);
    }
}

using Akka.Actor;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Housekeeping;
using Akka.Persistence.Etcd.Keys;

namespace Akka.Persistence.Etcd;

/// <summary>The etcd connections of one actor system. Plugins with the same settings share a connection. The public
/// members refer to the one configured under <c>akka.persistence.etcd</c>.</summary>
public sealed class EtcdPersistence : IExtension
{
    private readonly ExtendedActorSystem system;
    private readonly ILoggingAdapter log;
    private readonly Config sharedConfig;
    private readonly Lock gate = new();
    private readonly Dictionary<object, EtcdAccess> accessBySharingKey = [];
    private readonly HashSet<object> clustersWithHousekeeping = [];

    internal EtcdPersistence(ExtendedActorSystem system)
    {
        this.system = system;
        log = Logging.GetLogger(system, typeof(EtcdPersistence));
        system.Settings.InjectTopLevelFallback(DefaultConfiguration);
        sharedConfig = system.Settings.Config.GetConfig(EtcdSettings.Section);
        (Settings, _) = PluginConnection.ResolveSettings(system, EtcdSettings.Section, own: null, sharedConfig);
        HousekeepingSettings.From(sharedConfig, EtcdSettings.Section);
        system.RegisterOnTermination(CloseConnections);

        // Open the shared connection now, so that housekeeping starts before any plugin is used. Skip this if a plugin
        // sets its own endpoints, because the shared endpoints may then be unconfigured.
        if (!AnyPluginHasOwnEndpoints("journal") && !AnyPluginHasOwnEndpoints("snapshot-store"))
            GetAccess(EtcdSettings.Section, section: null);
    }

    /// <summary>The defaults: this assembly's commented reference.conf.</summary>
    public static Config DefaultConfiguration { get; } =
        ConfigurationFactory.FromResource("Akka.Persistence.Etcd.reference.conf", typeof(EtcdPersistence).Assembly);

    /// <summary>The settings under <c>akka.persistence.etcd</c>.</summary>
    public EtcdSettings Settings { get; }

    /// <summary>The connection for <see cref="Settings"/>, used by leases and by every plugin without its own
    /// <c>connection</c>.</summary>
    public EtcdConnection Connection => SharedAccess.Connection;

    /// <summary>The cached result of the health check that runs every <c>status-interval</c>. Null before the first
    /// check, or if the check is disabled.</summary>
    public EtcdHealth? LatestHealth => SharedAccess.LatestHealth;

    internal EtcdKeys Keys => SharedAccess.Keys;

    private EtcdAccess SharedAccess => GetAccess(EtcdSettings.Section, section: null);

    /// <summary>Returns the extension of an actor system, creating it on first use.</summary>
    /// <exception cref="ConfigurationException">A setting under <c>akka.persistence.etcd</c> is unknown or out of
    /// range.</exception>
    public static EtcdPersistence Get(ActorSystem system) =>
        system.WithExtension<EtcdPersistence, EtcdPersistenceProvider>();

    /// <summary>Queries the status of every member and the active alarms.</summary>
    public Task<EtcdHealth> CheckHealthAsync(CancellationToken cancel) => SharedAccess.CheckHealthAsync(cancel);

    /// <summary>Returns a plugin's connection, opening it on first use.</summary>
    /// <param name="path">The plugin's path in the configuration.</param>
    /// <param name="section">The plugin's section, whose <c>connection</c> overrides the shared settings.</param>
    /// <exception cref="ConfigurationException">A setting is unknown or out of range; the message names it.</exception>
    internal EtcdAccess GetAccess(string path, Config? section)
    {
        var (settings, from) = PluginConnection.ResolveSettings(system, path, section, sharedConfig);
        var housekeeping = HousekeepingSettings.From(from, settings.ConfigPath);
        lock (gate)
        {
            if (accessBySharingKey.TryGetValue(settings.ConnectionSharingKey, out var known))
                return known;

            // Run housekeeping once per etcd cluster, regardless of the number of key prefixes.
            var isFirst = clustersWithHousekeeping.Add((string.Join(' ', settings.Endpoints), housekeeping));
            var access = new EtcdAccess(settings, isFirst ? housekeeping : HousekeepingSettings.Off, log);
            return accessBySharingKey[settings.ConnectionSharingKey] = access;
        }
    }

    private bool AnyPluginHasOwnEndpoints(string kind)
    {
        var plugins = system.Settings.Config.GetConfig($"akka.persistence.{kind}");
        return plugins
            .AsEnumerable()
            .Any(p => p.Value.IsObject() && plugins.HasPath($"\"{p.Key}\".{PluginConnection.SectionName}.endpoints"));
    }

    private void CloseConnections()
    {
        lock (gate)
            foreach (var access in accessBySharingKey.Values)
                access.Dispose();
    }
}

/// <summary>List this under <c>akka.extensions</c> to register all plugin ids without further configuration.</summary>
public sealed class EtcdPersistenceProvider : ExtensionIdProvider<EtcdPersistence>
{
    /// <inheritdoc/>
    public override EtcdPersistence CreateExtension(ExtendedActorSystem system) => new(system);
}

using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Housekeeping;
using Akka.Persistence.Etcd.Keys;

namespace Akka.Persistence.Etcd;

/// <summary>An etcd connection with its housekeeping, shared by plugins that have the same settings.</summary>
internal sealed class EtcdAccess : IDisposable
{
    private readonly Housekeeper housekeeper;
    private readonly HealthCheck healthCheck;

    public EtcdAccess(EtcdSettings settings, HousekeepingSettings housekeeping, ILoggingAdapter log)
    {
        Settings = settings;
        Connection = new EtcdConnection(settings, TimeProvider.System);
        Keys = new EtcdKeys(settings.KeyPrefix);
        healthCheck = new HealthCheck(Connection, Keys, settings);
        housekeeper = new Housekeeper(Connection, Keys, housekeeping, healthCheck, log, TimeProvider.System);
    }

    public EtcdSettings Settings { get; }

    public EtcdConnection Connection { get; }

    public EtcdKeys Keys { get; }

    public EtcdHealth? LatestHealth => housekeeper.LatestHealth;

    public Task<EtcdHealth> CheckHealthAsync(CancellationToken cancel) => housekeeper.CheckHealthAsync(cancel);

    /// <summary>Checks that a quorum read succeeds, and returns the result as an Akka health check.</summary>
    /// <param name="plugin">The plugin's display name.</param>
    public async Task<PersistenceHealthCheckResult> CheckPluginHealthAsync(string plugin, CancellationToken cancel) =>
        await healthCheck.CheckQuorumReadAsync($"Health check of the {plugin}", cancel) is { } failure
            ? new PersistenceHealthCheckResult(PersistenceHealthStatus.Unhealthy, failure.Message, failure)
            : new PersistenceHealthCheckResult(PersistenceHealthStatus.Healthy, $"{Settings} is reachable.");

    public void Dispose()
    {
        housekeeper.Dispose();
        Connection.Dispose();
    }
}

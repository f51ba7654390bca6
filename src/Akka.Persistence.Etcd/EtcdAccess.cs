using Akka.Event;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Housekeeping;
using Akka.Persistence.Etcd.Keys;

namespace Akka.Persistence.Etcd;

/// <summary>One way to reach etcd, shared by the plugins whose settings for it are the same.</summary>
internal sealed class EtcdAccess : IDisposable
{
    private readonly Housekeeper housekeeper;
    private readonly HealthCheck health;

    public EtcdAccess(EtcdSettings settings, HousekeepingSettings housekeeping, ILoggingAdapter log)
    {
        Settings = settings;
        Connection = new EtcdConnection(settings, TimeProvider.System);
        Keys = new EtcdKeys(settings.KeyPrefix);
        health = new HealthCheck(Connection, Keys, settings);
        housekeeper = new Housekeeper(Connection, Keys, housekeeping, health, log, TimeProvider.System);
    }

    public EtcdSettings Settings { get; }

    public EtcdConnection Connection { get; }

    public EtcdKeys Keys { get; }

    public EtcdHealth? LatestHealth => housekeeper.Latest;

    public Task<EtcdHealth> CheckHealthAsync(CancellationToken cancel) => housekeeper.CheckHealthAsync(cancel);

    /// <summary>Whether a read that needs a majority of the members is answered, in the terms of Akka's health checks.</summary>
    /// <param name="plugin">For whom, in words.</param>
    public async Task<PersistenceHealthCheckResult> CheckPluginAsync(string plugin, CancellationToken cancel) =>
        await health.ServesAsync($"Health check of the {plugin}", cancel) is { } failure
            ? new PersistenceHealthCheckResult(PersistenceHealthStatus.Unhealthy, failure.Message, failure)
            : new PersistenceHealthCheckResult(PersistenceHealthStatus.Healthy, $"{Settings} is reachable.");

    public void Dispose()
    {
        housekeeper.Dispose();
        Connection.Dispose();
    }
}

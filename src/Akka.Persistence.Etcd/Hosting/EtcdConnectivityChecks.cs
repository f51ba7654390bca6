using Akka.Hosting;
using Akka.Persistence.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Persistence.Etcd.Hosting;

/// <summary>
/// Health checks that query a plugin's etcd directly, so they work even when no persistent actor is running.
/// </summary>
public static class EtcdConnectivityChecks
{
    /// <summary>Adds a health check that reads from this journal's etcd.</summary>
    /// <param name="builder">The builder that <c>WithEtcdPersistence</c> provides.</param>
    /// <param name="unHealthyStatus">The status to report on failure.</param>
    /// <param name="name">The name of the check. The default is derived from the journal's id.</param>
    /// <param name="tags">Tags for filtering. Defaults to akka, persistence, etcd, journal, connectivity.</param>
    public static AkkaPersistenceJournalBuilder WithConnectivityCheck(
        this AkkaPersistenceJournalBuilder builder,
        HealthStatus unHealthyStatus = HealthStatus.Unhealthy,
        string? name = null,
        IEnumerable<string>? tags = null
    )
    {
        var id = (builder.Options as EtcdJournalOptions)?.Identifier ?? throw NotEtcdError("journal");
        return builder.WithCustomHealthCheck(CreateRegistration("journal", id, unHealthyStatus, name, tags));
    }

    /// <summary>Adds a health check that reads from this snapshot store's etcd.</summary>
    /// <param name="builder">The builder that <c>WithEtcdPersistence</c> provides.</param>
    /// <param name="unHealthyStatus">The status to report on failure.</param>
    /// <param name="name">The name of the check. The default is derived from the snapshot store's id.</param>
    /// <param name="tags">Tags for filtering. Defaults to akka, persistence, etcd, snapshot-store,
    /// connectivity.</param>
    public static AkkaPersistenceSnapshotBuilder WithConnectivityCheck(
        this AkkaPersistenceSnapshotBuilder builder,
        HealthStatus unHealthyStatus = HealthStatus.Unhealthy,
        string? name = null,
        IEnumerable<string>? tags = null
    )
    {
        var id = (builder.Options as EtcdSnapshotOptions)?.Identifier ?? throw NotEtcdError("snapshot store");
        return builder.WithCustomHealthCheck(CreateRegistration("snapshot-store", id, unHealthyStatus, name, tags));
    }

    private static AkkaHealthCheckRegistration CreateRegistration(
        string kind,
        string id,
        HealthStatus status,
        string? name,
        IEnumerable<string>? tags
    ) =>
        new(
            name ?? $"Akka.Persistence.Etcd.{kind}.{id}.Connectivity",
            new PluginCheck(kind, id, status),
            status,
            tags ?? ["akka", "persistence", "etcd", kind, "connectivity"]
        );

    private static InvalidOperationException NotEtcdError(string what) =>
        new(
            $"This {what} does not use etcd. Call WithConnectivityCheck on the builder that WithEtcdPersistence provides."
        );

    private sealed class PluginCheck(string kind, string id, HealthStatus unhealthy) : IAkkaHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(
            AkkaHealthCheckContext context,
            CancellationToken cancellationToken = default
        )
        {
            var path = $"akka.persistence.{kind}.{id}";
            var found = await EtcdPersistence
                .Get(context.ActorSystem)
                .GetAccess(path, context.ActorSystem.Settings.Config.GetConfig(path))
                .CheckPluginAsync($"{kind} '{id}'", cancellationToken);
            return found.Status == PersistenceHealthStatus.Healthy
                ? HealthCheckResult.Healthy(found.Description)
                : new HealthCheckResult(unhealthy, found.Description, found.Exception);
        }
    }
}

using Akka.Persistence.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Persistence.Etcd.Hosting;

/// <summary>Health checks that query a plugin's etcd directly, so they work even when no persistent actor is
/// running.</summary>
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
        var id = (builder.Options as EtcdJournalOptions)?.Identifier ?? throw CreateNotEtcdPluginException("journal");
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
        var id = (builder.Options as EtcdSnapshotOptions)?.Identifier
            ?? throw CreateNotEtcdPluginException("snapshot store");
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

    private static InvalidOperationException CreateNotEtcdPluginException(string what) =>
        new(
            $"This {what} does not use etcd. Call WithConnectivityCheck on the builder that WithEtcdPersistence provides."
        );

    private sealed class PluginCheck(string pluginKind, string pluginId, HealthStatus failureStatus) : IAkkaHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(
            AkkaHealthCheckContext context,
            CancellationToken cancellationToken = default
        )
        {
            var path = $"akka.persistence.{pluginKind}.{pluginId}";
            var found = await EtcdPersistence
                .Get(context.ActorSystem)
                .GetAccess(path, context.ActorSystem.Settings.Config.GetConfig(path))
                .CheckPluginHealthAsync($"{pluginKind} '{pluginId}'", cancellationToken);
            return found.Status == PersistenceHealthStatus.Healthy
                ? HealthCheckResult.Healthy(found.Description)
                : new HealthCheckResult(failureStatus, found.Description, found.Exception);
        }
    }
}

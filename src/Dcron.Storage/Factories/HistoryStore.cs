using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Upgrades;
using Dcron.Storage.Etcd;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;

namespace Dcron.Storage.Factories;

/// <summary>Opens the configured history store.</summary>
public static class HistoryStore
{
    public static PackedHistory Create(StorageOptions config) => new(CreateRowStore(config), TimeProvider.System);

    /// <summary>Registers a scheduler node's history store, whose schema version marks the format of the whole
    /// store.</summary>
    public static IServiceCollection AddHistoryStore(this IServiceCollection services, StorageOptions config)
    {
        if (!config.IsScheduler)
            return services;
        var history = Create(config);
        return services
            .AddSingleton(history)
            .AddSingleton(s => new FormatGate(
                new CorruptionTolerantFormatMarker(history.RowStore),
                () => GetMemberRoles(Cluster.Get(s.GetRequiredService<ActorSystem>())),
                s.GetRequiredService<ILogger<FormatGate>>(),
                TimeProvider.System
            ));
    }

    // Returns no members unless this node is up. A leaving node sees the other members disappear, and must not conclude
    // that all members support a new format.
    private static IEnumerable<IReadOnlySet<string>> GetMemberRoles(Cluster cluster) =>
        cluster.SelfMember.Status == MemberStatus.Up ? cluster.State.Members.Select(member => member.Roles) : [];

    private static IRowStore CreateRowStore(StorageOptions config) =>
        config.SqlHistory switch
        {
            null => new EtcdExecutionStore(config.Etcd!.Settings, config.Etcd.HistoryMaxBytes, TimeProvider.System),
            { IsSqlite: true } sql => SqlExecutionStore.CreateForSqlite(config.DataDir, sql.HistoryMaxBytes),
            { } sql => SqlExecutionStore.CreateForPostgreSql(sql.ConnectionString, sql.HistoryMaxBytes),
        };

    // Reports a corrupt history as having storage format 3, so that watched crontabs do not wait for a format
    // upgrade. This is safe: the format marker only locks out earlier releases, which refuse a corrupt history anyway.
    private sealed class CorruptionTolerantFormatMarker(IStoreFormatMarker history) : IStoreFormatMarker
    {
        public bool SupportsFormat4 => history.SupportsFormat4;

        public async Task<StoreFormat> ReadFormatAsync(CancellationToken cancel)
        {
            try
            {
                return await history.ReadFormatAsync(cancel);
            }
            catch (StoreUnavailableException e) when (SqliteHistory.IsCorruption(e.InnerException))
            {
                return StoreFormat.V3;
            }
        }

        public Task RaiseFormatAsync(StoreFormat format, CancellationToken cancel) =>
            history.RaiseFormatAsync(format, cancel);
    }
}

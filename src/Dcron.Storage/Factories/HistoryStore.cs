using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;
using Dcron.Core.Nodes;
using Dcron.Storage.Etcd;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;

namespace Dcron.Storage.Factories;

/// <summary>Opens the history where the configuration says.</summary>
public static class HistoryStore
{
    public static PackedHistory Of(StorageOptions config) => new(RowsOf(config), TimeProvider.System);

    /// <summary>The history of a scheduler node, whose version stands for the format of the whole store.</summary>
    public static IServiceCollection AddHistoryStore(this IServiceCollection services, StorageOptions config)
    {
        if (!config.IsScheduler) return services;
        var history = Of(config);
        return services.AddSingleton(history).AddSingleton(s => new FormatGate(
            new FormatMark(history.Rows),
            () => RolesIn(Cluster.Get(s.GetRequiredService<ActorSystem>())),
            s.GetRequiredService<ILogger<FormatGate>>(),
            TimeProvider.System));
    }

    // A node that has left forgets the others one by one, which is not their consent.
    private static IEnumerable<IReadOnlySet<string>> RolesIn(Cluster cluster) =>
        cluster.SelfMember.Status == MemberStatus.Up ? cluster.State.Members.Select(member => member.Roles) : [];

    private static IRowStore RowsOf(StorageOptions config) => config.History switch
    {
        null => new EtcdExecutionStore(config.Etcd!.Settings, config.Etcd.HistoryMaxBytes, TimeProvider.System),
        { IsSqlite: true } sql => SqlExecutionStore.OnSqlite(config.DataDir, sql.HistoryMaxBytes),
        { } sql => SqlExecutionStore.OnPostgreSql(sql.ConnectionString, sql.HistoryMaxBytes),
    };

    // Earlier releases refuse to start on a damaged history, which is all that the mark is for. Watched crontabs would otherwise wait for it.
    private sealed class FormatMark(IFormatMark history) : IFormatMark
    {
        public async Task<StoreFormat> ReadFormatAsync(CancellationToken cancel)
        {
            try
            {
                return await history.ReadFormatAsync(cancel);
            }
            catch (StoreUnavailableException e) when (SqliteHistory.IsDamage(e.InnerException))
            {
                return StoreFormat.V3;
            }
        }

        public Task RaiseFormatAsync(StoreFormat format, CancellationToken cancel) => history.RaiseFormatAsync(format, cancel);
    }
}

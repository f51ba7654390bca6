using Dcron.Actors.History.Packs;
using Dcron.Node.Configuration;
using Dcron.Node.Stores.Etcd;
using Dcron.Node.Stores.Sql;

namespace Dcron.Node.Stores;

/// <summary>Opens the history where the configuration says.</summary>
internal static class HistoryStore
{
    public static PackedHistory Of(NodeConfig config) => new(RowsOf(config), TimeProvider.System);

    private static IRowStore RowsOf(NodeConfig config) => config.History switch
    {
        null => new EtcdExecutionStore(config.Etcd!.Settings, config.Etcd.HistoryMaxBytes, TimeProvider.System),
        { IsSqlite: true } => SqlExecutionStore.OnSqlite(config.DataDir),
        { } sql => SqlExecutionStore.OnPostgreSql(sql.ConnectionString),
    };
}

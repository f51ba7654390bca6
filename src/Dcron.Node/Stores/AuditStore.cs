using Dcron.Actors.Audit;
using Dcron.Node.Configuration;
using Dcron.Node.Stores.Etcd;
using Dcron.Node.Stores.Sql;

namespace Dcron.Node.Stores;

/// <summary>Keeps the audit where the journal is, not the history: a change waits for both, and so depends on no more servers than without it.</summary>
internal static class AuditStore
{
    public static IAuditStore Of(NodeConfig config) => config.Journal switch
    {
        null => new EtcdAuditStore(config.Etcd!.Settings, TimeProvider.System),
        { IsSqlite: true } => SqlAuditStore.OnSqlite(config.DataDir),
        { } sql => SqlAuditStore.OnPostgreSql(sql.ConnectionString),
    };
}

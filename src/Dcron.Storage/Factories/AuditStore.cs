using Dcron.Actors.Audit;
using Dcron.Storage.Etcd;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;

namespace Dcron.Storage.Factories;

/// <summary>Keeps the audit where the journal is, not the history: a change waits for both, and so depends on no more servers than without it.</summary>
public static class AuditStore
{
    public static IAuditStore Of(StorageOptions config) => config.Journal switch
    {
        null => new EtcdAuditStore(config.Etcd!.Settings, TimeProvider.System),
        { IsSqlite: true } => SqlAuditStore.OnSqlite(config.DataDir),
        { } sql => SqlAuditStore.OnPostgreSql(sql.ConnectionString),
    };
}

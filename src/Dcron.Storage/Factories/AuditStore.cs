using Dcron.Actors.Audit;
using Dcron.Storage.Etcd;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;

namespace Dcron.Storage.Factories;

/// <summary>Opens the audit log in the journal's database. An audited change needs the journal anyway, so auditing adds
/// no dependency on another server.</summary>
public static class AuditStore
{
    public static IAuditStore Create(StorageOptions config) =>
        config.SqlJournal switch
        {
            null => new EtcdAuditStore(config.Etcd!.Settings, TimeProvider.System),
            { IsSqlite: true } => SqlAuditStore.CreateForSqlite(config.DataDir),
            { } sql => SqlAuditStore.CreateForPostgreSql(sql.ConnectionString),
        };
}

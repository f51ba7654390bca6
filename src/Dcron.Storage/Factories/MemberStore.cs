using Dcron.Storage.Etcd;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;

namespace Dcron.Storage.Factories;

/// <summary>Opens the membership table in the journal's database.</summary>
public static class MemberStore
{
    /// <summary>Null if the node has no store, or one that other nodes cannot read.</summary>
    public static IMemberStore? Create(StorageOptions config)
    {
        if (!config.HasMembershipTable)
            return null;
        if (config.SqlJournal is { } sql)
            return new PostgreSqlMemberStore(sql.ConnectionString);
        return new EtcdMemberStore(config.Etcd!.Settings, TimeProvider.System);
    }
}

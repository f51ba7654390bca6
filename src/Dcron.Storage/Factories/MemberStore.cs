using Dcron.Core.Membership;
using Dcron.Storage.Etcd;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;

namespace Dcron.Storage.Factories;

/// <summary>Keeps the list of scheduler nodes where the journal is.</summary>
public static class MemberStore
{
    /// <summary>Null: the node keeps none, since no other one can read its store, or it has none.</summary>
    public static IMemberStore? Of(StorageOptions config) =>
        !config.KeepsList ? null
        : config.Journal is { } sql ? new PostgreSqlMemberStore(sql.ConnectionString)
        : new EtcdMemberStore(config.Etcd!.Settings, TimeProvider.System);
}

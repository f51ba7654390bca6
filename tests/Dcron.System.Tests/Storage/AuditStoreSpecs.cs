using Akka.Configuration;
using Dcron.Actors.Audit;
using Dcron.Storage.Etcd;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Storage;

public sealed class PostgreSqlAuditStoreSpec(SharedPostgres postgres) : AuditStoreSpec
{
    protected override async Task<Func<IAuditStore>> CreateStoreAsync()
    {
        var database = await postgres.CreateDatabaseAsync();
        return () => SqlAuditStore.CreateForPostgreSql(database);
    }
}

public sealed class EtcdAuditStoreSpec(EtcdExecutionStoreSpec.EtcdFixture shared)
    : AuditStoreSpec,
        IClassFixture<EtcdExecutionStoreSpec.EtcdFixture>
{
    protected override Task<Func<IAuditStore>> CreateStoreAsync()
    {
        var config = ConfigurationFactory.ParseString(
            $"{shared.Server.EndpointsSetting}\nakka.persistence.etcd.key-prefix = \"{Guid.NewGuid():n}/\""
        );
        return Task.FromResult<Func<IAuditStore>>(() =>
            new EtcdAuditStore(EtcdStoreOptions.ReadSettings(config), TimeProvider.System)
        );
    }
}

using Akka.Configuration;
using Dcron.Actors.Audit;
using Dcron.Storage.Etcd;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Storage;

public sealed class PostgreSqlAuditStoreSpec(SharedPostgres postgres) : AuditStoreSpec
{
    protected override async Task<Func<IAuditStore>> MakeAsync()
    {
        var database = await postgres.CreateDatabaseAsync();
        return () => SqlAuditStore.OnPostgreSql(database);
    }
}

public sealed class EtcdAuditStoreSpec(EtcdExecutionStoreSpec.Shared shared) : AuditStoreSpec, IClassFixture<EtcdExecutionStoreSpec.Shared>
{
    protected override Task<Func<IAuditStore>> MakeAsync()
    {
        var config = ConfigurationFactory.ParseString($"{shared.Server.EndpointsSetting}\nakka.persistence.etcd.key-prefix = \"{Guid.NewGuid():n}/\"");
        return Task.FromResult<Func<IAuditStore>>(() => new EtcdAuditStore(EtcdStore.Read(config), TimeProvider.System));
    }
}

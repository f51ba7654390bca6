using Dcron.Actors.Audit;
using Dcron.Storage.Sql;

namespace Dcron.Storage.Tests;

public sealed class SqliteAuditStoreSpec : AuditStoreSpec, IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("dcron-audit-");

    public void Dispose() => folder.Delete(recursive: true);

    protected override Task<Func<IAuditStore>> CreateStoreAsync() =>
        Task.FromResult<Func<IAuditStore>>(() => SqlAuditStore.CreateForSqlite(folder.FullName));
}

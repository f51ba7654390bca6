using Dcron.Actors.Audit;
using Dcron.Storage.Factories;
using Dcron.Storage.Options;

namespace Dcron.Storage.Copy;

/// <summary>Copies the audit log, which is kept in the same store as the journal.</summary>
internal sealed class AuditCopy(StorageOptions targetOptions) : ICopyPart
{
    private const int PageSize = 50;

    private static readonly SqlStoreOptions Sqlite = new(SqlStoreOptions.SqliteProviderPrefix, "");

    private readonly IAuditStore source = AuditStore.Create(targetOptions with { SqlJournal = Sqlite });
    private readonly IAuditStore target = AuditStore.Create(targetOptions);

    public string Name => "audit";

    public async Task CopyAsync(CancellationToken cancel)
    {
        for (
            string? last = null;
            await source.ReadAsync(null, last, PageSize, cancel) is { Count: > 0 } page;
            last = page[^1].Id
        )
            await target.WriteAsync(page, cancel);
    }

    public async Task<string> VerifyAsync(CancellationToken cancel)
    {
        var count = 0L;
        string? last = null;
        while (await source.ReadAsync(null, last, PageSize, cancel) is { Count: > 0 } page)
        {
            var found = await target.ReadAsync(null, last, PageSize, cancel);
            if (JsonSerializer.Serialize(found) != JsonSerializer.Serialize(page))
                throw ICopyPart.CreateMismatchException($"the audit log from {page[^1].Id} to {page[0].Id}");
            count += page.Count;
            last = page[^1].Id;
        }

        return $"entries {count}";
    }

    public async ValueTask DisposeAsync()
    {
        await source.DisposeAsync();
        await target.DisposeAsync();
    }
}

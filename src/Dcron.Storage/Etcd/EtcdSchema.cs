using Etcdserverpb;

namespace Dcron.Storage.Etcd;

/// <summary>The history's schema version in etcd, which also represents the storage format of the whole
/// store.</summary>
internal sealed class EtcdSchema(EtcdConnection connection, EtcdHistoryKeys keys)
{
    private const string OperationName = "Initializing the history";

    /// <summary>Release 0.1.0 wrote version 2, so the version is one ahead of the format.</summary>
    public static string ToSchemaVersion(StoreFormat format) =>
        ((int)format + 1).ToString(CultureInfo.InvariantCulture);

    /// <returns>Null for a version that this release does not know.</returns>
    public static StoreFormat? ToStoreFormat(string version) =>
        Enum.GetValues<StoreFormat>()
            .Where(format => format != StoreFormat.V4)
            .Cast<StoreFormat?>()
            .FirstOrDefault(format => ToSchemaVersion(format!.Value) == version);

    /// <summary>Reads before creating, because an etcd at its quota rejects any transaction that might write but still
    /// serves reads.</summary>
    public async Task<string> ReadOrCreateVersionAsync(CancellationToken cancel)
    {
        while (true)
        {
            if ((await ReadVersionAsync(cancel)).Version is { } found)
                return found;
            await TryWriteVersionAsync(StoreFormat.V1, revision: 0, cancel);
        }
    }

    public async Task<StoreFormat> ReadFormatAsync(CancellationToken cancel) =>
        GetMinimumFormat((await ReadVersionAsync(cancel)).Version);

    public async Task<bool> RaiseFormatAsync(StoreFormat format, CancellationToken cancel)
    {
        while (await ReadVersionAsync(cancel) is var (version, revision) && GetMinimumFormat(version) < format)
            if (await TryWriteVersionAsync(format, revision, cancel))
                return true;
        return false;
    }

    // An unknown version belongs to a newer release and must not be overwritten.
    private static StoreFormat GetMinimumFormat(string? version) =>
        version is null ? StoreFormat.V1 : ToStoreFormat(version) ?? StoreFormat.V5;

    private async Task<(string? Version, long Revision)> ReadVersionAsync(CancellationToken cancel) =>
        (await connection.RangeAsync(OperationName, new RangeRequest { Key = keys.SchemaVersionKey }, cancel)).Kvs
            is [var kv]
            ? (kv.Value.ToStringUtf8(), kv.ModRevision)
            : (null, 0);

    private async Task<bool> TryWriteVersionAsync(StoreFormat format, long revision, CancellationToken cancel)
    {
        var request = new TxnRequest();
        request.RequireRevision(keys.SchemaVersionKey, revision);
        request.AddPut(keys.SchemaVersionKey, ByteString.CopyFromUtf8(ToSchemaVersion(format)));
        return (await connection.TxnAsync("Writing the schema version", request, cancel)).Succeeded;
    }
}

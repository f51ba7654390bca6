using System.Globalization;
using Akka.Persistence.Etcd.Client;
using Dcron.Core.Nodes;
using Etcdserverpb;
using Google.Protobuf;

namespace Dcron.Storage.Etcd;

/// <summary>
/// The history's schema version in etcd, which also represents the storage format of the whole store.
/// </summary>
internal sealed class EtcdSchema(EtcdConnection connection, EtcdHistoryKeys keys)
{
    private const string Operation = "Initializing the history";

    /// <summary>Release 0.1.0 wrote version 2, so the version is one ahead of the format.</summary>
    public static string VersionOf(StoreFormat format) => ((int)format + 1).ToString(CultureInfo.InvariantCulture);

    /// <returns>Null for a version that this release does not know.</returns>
    public static StoreFormat? FormatOf(string version) =>
        Enum.GetValues<StoreFormat>()
            .Cast<StoreFormat?>()
            .FirstOrDefault(format => VersionOf(format!.Value) == version);

    /// <summary>
    /// Reads before creating, because an etcd at its quota rejects any transaction that might write but still serves
    /// reads.
    /// </summary>
    public async Task<string> OpenAsync(CancellationToken cancel)
    {
        while (true)
        {
            if ((await ReadAsync(cancel)).Version is { } found)
                return found;
            await TryWriteAsync(StoreFormat.V1, revision: 0, cancel);
        }
    }

    public async Task<StoreFormat> ReadFormatAsync(CancellationToken cancel) =>
        GetMinimumFormat((await ReadAsync(cancel)).Version);

    public async Task<bool> RaiseAsync(StoreFormat format, CancellationToken cancel)
    {
        while (await ReadAsync(cancel) is var (version, revision) && GetMinimumFormat(version) < format)
            if (await TryWriteAsync(format, revision, cancel))
                return true;
        return false;
    }

    // An unknown version belongs to a newer release and must not be overwritten.
    private static StoreFormat GetMinimumFormat(string? version) =>
        version is null ? StoreFormat.V1 : FormatOf(version) ?? StoreFormat.V3;

    private async Task<(string? Version, long Revision)> ReadAsync(CancellationToken cancel) =>
        (await connection.RangeAsync(Operation, new RangeRequest { Key = keys.Version }, cancel)).Kvs is [var kv]
            ? (kv.Value.ToStringUtf8(), kv.ModRevision)
            : (null, 0);

    private async Task<bool> TryWriteAsync(StoreFormat format, long revision, CancellationToken cancel)
    {
        var request = new TxnRequest();
        request.RequireRevision(keys.Version, revision);
        request.Put(keys.Version, ByteString.CopyFromUtf8(VersionOf(format)));
        return (await connection.TxnAsync("Writing the schema version", request, cancel)).Succeeded;
    }
}

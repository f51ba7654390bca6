using Dcron.Actors.Audit;
using Dcron.Core.Audit;
using Etcdserverpb;

namespace Dcron.Storage.Etcd;

/// <summary>The audit log in etcd. Under the key prefix, an entry is at <c>audit/e/ID</c> and its index at
/// <c>audit/t/RESOURCE/ID</c>. Id bytes are inverted so that the newest sorts first, because etcd loads a whole range
/// to read it backwards.</summary>
internal sealed class EtcdAuditStore(EtcdSettings settings, TimeProvider clock) : IAuditStore
{
    private const string OperationName = "Audit",
        EntriesPrefix = "e/";

    // etcd allows 128 operations per transaction.
    private const int EntriesPerTransaction = 50;

    private readonly Lazy<EtcdConnection> connection = new(
        () => new EtcdConnection(settings, clock),
        LazyThreadSafetyMode.PublicationOnly
    );

    public async Task WriteAsync(IReadOnlyList<AuditEntry> entries, CancellationToken cancel)
    {
        foreach (var batch in AuditSizeLimits.SplitIntoBatches(entries, EntriesPerTransaction))
            await CommitAsync(batch.Select(entry => entry.IsVoid ? BuildDelete(entry) : BuildPut(entry)), cancel);
    }

    public async Task<IReadOnlyList<AuditEntry>> ReadAsync(
        string? thing,
        string? before,
        int limit,
        CancellationToken cancel
    )
    {
        if (thing is null)
            return (await ReadValuesAsync(EntriesPrefix, before, limit, cancel)).Values.ConvertAll(AuditJson.Read);
        var (ids, revision) = await ReadValuesAsync(GetResourceIndexPrefix(thing), before, limit, cancel);
        var found = new List<AuditEntry>();
        foreach (var some in ids.Chunk(EntriesPerTransaction))
        {
            var read = new TxnRequest();
            foreach (var id in some)
                read.AddRead(new RangeRequest { Key = BuildKey(EntriesPrefix, id), Revision = revision });
            var answers = (await connection.Value.TxnAsync(OperationName, read, cancel)).Responses;
            foreach (var entry in answers.SelectMany(answer => answer.ResponseRange.Kvs))
                found.Add(AuditJson.Read(entry.Value.ToStringUtf8()));
        }

        return found;
    }

    public async Task DeleteOlderThanAsync(DateTimeOffset before, CancellationToken cancel)
    {
        var idPrefix = AuditEntry.GetIdPrefix(before);
        while (await ReadAsync(null, idPrefix, EntriesPerTransaction, cancel) is { Count: > 0 } old)
            await CommitAsync(old.Select(BuildDelete), cancel);
    }

    public ValueTask DisposeAsync()
    {
        if (connection.IsValueCreated)
            connection.Value.Dispose();
        return ValueTask.CompletedTask;
    }

    private static string GetResourceIndexPrefix(string resource) => $"t/{Uri.EscapeDataString(resource)}/";

    private TxnRequest BuildPut(AuditEntry entry)
    {
        var put = new TxnRequest();
        if (!entry.ReplacesStoredEntry)
            put.RequireRevision(BuildKey(EntriesPrefix, entry.Id), 0);
        put.AddPut(BuildKey(EntriesPrefix, entry.Id), ByteString.CopyFromUtf8(AuditJson.Serialize(entry)));
        put.AddPut(BuildKey(GetResourceIndexPrefix(entry.Thing), entry.Id), ByteString.CopyFromUtf8(entry.Id));
        return put;
    }

    private TxnRequest BuildDelete(AuditEntry entry)
    {
        var removal = new TxnRequest();
        removal.AddDelete(BuildKey(EntriesPrefix, entry.Id));
        removal.AddDelete(BuildKey(GetResourceIndexPrefix(entry.Thing), entry.Id));
        return removal;
    }

    private Task<TxnResponse> CommitAsync(IEnumerable<TxnRequest> parts, CancellationToken cancel)
    {
        var operations = parts.Select(part => new RequestOp { RequestTxn = part });
        return connection.Value.TxnAsync(OperationName, new TxnRequest { Success = { operations } }, cancel);
    }

    private async Task<(List<string> Values, long Revision)> ReadValuesAsync(
        string folder,
        string? before,
        int limit,
        CancellationToken cancel
    )
    {
        // Key bytes are inverted, so an appended NUL becomes the highest byte and sorts after all keys with the same
        // prefix.
        var range = new RangeRequest
        {
            Key = BuildKey(folder, before is null ? "" : before + '\0'),
            RangeEnd = BuildKey(folder, "\0"),
            Limit = limit,
        };
        var answer = await connection.Value.RangeAsync(OperationName, range, cancel);
        return ([.. answer.Kvs.Select(found => found.Value.ToStringUtf8())], answer.Header.Revision);
    }

    private ByteString BuildKey(string folder, string id) =>
        ByteString.CopyFrom([
            .. Encoding.UTF8.GetBytes($"{settings.KeyPrefix}audit/{folder}"),
            .. Encoding.ASCII.GetBytes(id).Select(b => (byte)(255 - b)),
        ]);
}

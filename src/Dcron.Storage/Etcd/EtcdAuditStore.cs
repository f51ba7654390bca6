using System.Text;
using Akka.Persistence.Etcd.Client;
using Dcron.Actors.Audit;
using Dcron.Core.Audit;
using Etcdserverpb;
using Google.Protobuf;

namespace Dcron.Storage.Etcd;

/// <summary>
/// The audit log in etcd. Under the key prefix, an entry is at <c>audit/e/ID</c> and its index at
/// <c>audit/t/RESOURCE/ID</c>. Id bytes are inverted so that the newest sorts first, because etcd loads a whole range
/// to read it backwards.
/// </summary>
internal sealed class EtcdAuditStore(EtcdSettings settings, TimeProvider clock) : IAuditStore
{
    private const string Operation = "Audit",
        Entries = "e/";

    // etcd allows 128 operations per transaction.
    private const int EntriesPerTransaction = 50;

    private readonly Lazy<EtcdConnection> connection = new(
        () => new EtcdConnection(settings, clock),
        LazyThreadSafetyMode.PublicationOnly
    );

    public async Task WriteAsync(IReadOnlyList<AuditEntry> entries, CancellationToken cancel)
    {
        foreach (var batch in AuditSize.SplitIntoBatches(entries, EntriesPerTransaction))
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
            return (await ReadValuesAsync(Entries, before, limit, cancel)).Values.ConvertAll(AuditJson.Read);
        var (ids, revision) = await ReadValuesAsync(ResourcePrefix(thing), before, limit, cancel);
        var found = new List<AuditEntry>();
        foreach (var some in ids.Chunk(EntriesPerTransaction))
        {
            var read = new TxnRequest();
            foreach (var id in some)
                read.Read(new RangeRequest { Key = Key(Entries, id), Revision = revision });
            var answers = (await connection.Value.TxnAsync(Operation, read, cancel)).Responses;
            found.AddRange(
                answers
                    .SelectMany(answer => answer.ResponseRange.Kvs)
                    .Select(entry => AuditJson.Read(entry.Value.ToStringUtf8()))
            );
        }

        return found;
    }

    public async Task TrimAsync(DateTimeOffset before, CancellationToken cancel)
    {
        while (
            await ReadAsync(null, AuditEntry.GetIdPrefix(before), EntriesPerTransaction, cancel) is { Count: > 0 } old
        )
            await CommitAsync(old.Select(BuildDelete), cancel);
    }

    public ValueTask DisposeAsync()
    {
        if (connection.IsValueCreated)
            connection.Value.Dispose();
        return ValueTask.CompletedTask;
    }

    private static string ResourcePrefix(string resource) => $"t/{Uri.EscapeDataString(resource)}/";

    private TxnRequest BuildPut(AuditEntry entry)
    {
        var put = new TxnRequest();
        if (entry.Outcome == AuditOutcome.Unknown)
            put.RequireRevision(Key(Entries, entry.Id), 0);
        put.Put(Key(Entries, entry.Id), ByteString.CopyFromUtf8(AuditJson.ToText(entry)));
        put.Put(Key(ResourcePrefix(entry.Thing), entry.Id), ByteString.CopyFromUtf8(entry.Id));
        return put;
    }

    private TxnRequest BuildDelete(AuditEntry entry)
    {
        var removal = new TxnRequest();
        removal.Delete(Key(Entries, entry.Id));
        removal.Delete(Key(ResourcePrefix(entry.Thing), entry.Id));
        return removal;
    }

    private Task<TxnResponse> CommitAsync(IEnumerable<TxnRequest> parts, CancellationToken cancel) =>
        connection.Value.TxnAsync(
            Operation,
            new TxnRequest { Success = { parts.Select(part => new RequestOp { RequestTxn = part }) } },
            cancel
        );

    private async Task<(List<string> Values, long Revision)> ReadValuesAsync(
        string folder,
        string? before,
        int limit,
        CancellationToken cancel
    )
    {
        // An inverted NUL is the highest byte, so it sorts after all keys with that prefix.
        var range = new RangeRequest
        {
            Key = Key(folder, before is null ? "" : before + '\0'),
            RangeEnd = Key(folder, "\0"),
            Limit = limit,
        };
        var answer = await connection.Value.RangeAsync(Operation, range, cancel);
        return ([.. answer.Kvs.Select(found => found.Value.ToStringUtf8())], answer.Header.Revision);
    }

    private ByteString Key(string folder, string id) =>
        ByteString.CopyFrom([
            .. Encoding.UTF8.GetBytes($"{settings.KeyPrefix}audit/{folder}"),
            .. Encoding.ASCII.GetBytes(id).Select(b => (byte)(255 - b)),
        ]);
}

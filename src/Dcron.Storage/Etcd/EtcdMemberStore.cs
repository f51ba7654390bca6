using Dcron.Storage.Formats;
using Etcdserverpb;

namespace Dcron.Storage.Etcd;

/// <summary>The membership table in etcd, under <c>cluster/</c> of the key prefix: one key for the table and one per
/// node heartbeat.</summary>
internal sealed class EtcdMemberStore : IMemberStore
{
    // The timeout is short, so that an isolated etcd member cannot delay the liveness check and the next member is
    // tried in time.
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RequestDeadline = TimeSpan.FromSeconds(3);

    private readonly EtcdSettings settings;
    private readonly EtcdConnection connection;
    private readonly ByteString tableKey;
    private readonly ByteString heartbeatRangeStart;
    private readonly ByteString heartbeatRangeEnd;
    private readonly ByteString schedulerStreamKey;
    private volatile TableVersion? lastReadVersion;

    public EtcdMemberStore(EtcdSettings settings, TimeProvider clock)
    {
        this.settings = settings;
        var withShortTimeouts = settings with { AttemptTimeout = AttemptTimeout, Deadline = RequestDeadline };
        connection = new EtcdConnection(withShortTimeouts, clock);
        tableKey = BuildKey("cluster/list");
        heartbeatRangeStart = BuildKey("cluster/beats/");
        heartbeatRangeEnd = BuildKey("cluster/beats0");
        // This key is written with the scheduler's first event, and is never deleted.
        schedulerStreamKey = BuildKey("p/scheduler");
    }

    public string Description => settings.ToString();

    public async Task<StoredMembers> HeartbeatAndReadAsync(StoreHeartbeat? own, CancellationToken cancel)
    {
        var look = new TxnRequest();
        if (own is not null)
            look.AddPut(
                GetHeartbeatKey(own.Node.Name),
                ByteString.CopyFromUtf8(StoredMemberList.SerializeHeartbeat(own))
            );
        look.AddRead(new RangeRequest { Key = tableKey });
        look.AddRead(new RangeRequest { Key = heartbeatRangeStart, RangeEnd = heartbeatRangeEnd });
        look.AddRead(new RangeRequest { Key = schedulerStreamKey, CountOnly = true });
        var response = await connection.TxnAsync("Reading the membership table", look, cancel);
        var answers = response.Responses.Select(r => r.ResponseRange).Where(range => range is not null).ToList();
        var found = answers[0].Kvs.SingleOrDefault();
        var read = found is null ? null : StoredMemberList.Deserialize(found.Value.ToStringUtf8());
        lastReadVersion = new TableVersion(read?.Number ?? 0, found?.ModRevision ?? 0);
        var isNew = read is null && answers[2].Count == 0;
        var heartbeats = answers[1].Kvs.Select(b => StoredMemberList.DeserializeHeartbeat(b.Value.ToStringUtf8()));
        return new StoredMembers(read, [.. heartbeats], isNew);
    }

    public async Task<bool> TryReplaceAsync(MemberList next, ImmutableArray<string> forgotten, CancellationToken cancel)
    {
        if (lastReadVersion is not { } before || before.Number != next.Number - 1)
            return false;
        var write = new TxnRequest();
        write.RequireRevision(tableKey, before.EtcdRevision);
        write.AddPut(tableKey, ByteString.CopyFromUtf8(StoredMemberList.Serialize(next)));
        foreach (var name in forgotten)
            write.AddDelete(GetHeartbeatKey(name));
        return (await connection.TxnAsync("Writing the membership table", write, cancel)).Succeeded;
    }

    public ValueTask DisposeAsync()
    {
        connection.Dispose();
        return ValueTask.CompletedTask;
    }

    private ByteString GetHeartbeatKey(string node) => BuildKey("cluster/beats/" + node);

    private ByteString BuildKey(string name) => ByteString.CopyFromUtf8(settings.KeyPrefix + name);

    /// <param name="EtcdRevision">The etcd revision at which that table version was written.</param>
    private sealed record TableVersion(long Number, long EtcdRevision);
}

using System.Collections.Immutable;
using Akka.Persistence.Etcd.Client;
using Dcron.Core.Membership;
using Dcron.Storage.Formats;
using Etcdserverpb;
using Google.Protobuf;

namespace Dcron.Storage.Etcd;

/// <summary>The membership table in etcd, under <c>cluster/</c> of the key prefix: one key for the table and one per node heartbeat.</summary>
internal sealed class EtcdMemberStore : IMemberStore
{
    // Short, so that an isolated etcd member cannot delay the liveness check and the next member is tried in time.
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(3);

    private readonly EtcdSettings settings;
    private readonly EtcdConnection connection;
    private readonly ByteString list;
    private readonly ByteString beats;
    private readonly ByteString endOfBeats;
    private readonly ByteString scheduler;
    private volatile Read? last;

    public EtcdMemberStore(EtcdSettings settings, TimeProvider clock)
    {
        this.settings = settings;
        connection = new EtcdConnection(settings with { AttemptTimeout = AttemptTimeout, Deadline = Deadline }, clock);
        (list, beats, endOfBeats) = (Key("cluster/list"), Key("cluster/beats/"), Key("cluster/beats0"));
        // Written with the scheduler's first event, and never deleted.
        scheduler = Key("p/scheduler");
    }

    public string Where => settings.ToString();

    public async Task<StoredMembers> LookAsync(ListBeat? own, CancellationToken cancel)
    {
        var look = new TxnRequest();
        if (own is not null) look.Put(Beat(own.Node.Name), ByteString.CopyFromUtf8(StoredList.WriteBeat(own)));
        look.Read(new RangeRequest { Key = list });
        look.Read(new RangeRequest { Key = beats, RangeEnd = endOfBeats });
        look.Read(new RangeRequest { Key = scheduler, CountOnly = true });
        var answers = (await connection.TxnAsync(
            "Reading the membership table", look, cancel)).Responses.Where(r => r.ResponseRange is not null).Select(r => r.ResponseRange).ToList();
        var found = answers[0].Kvs.SingleOrDefault();
        var read = found is null ? null : StoredList.Read(found.Value.ToStringUtf8());
        last = new Read(read?.Number ?? 0, found?.ModRevision ?? 0);
        var taken = own is null ? 0 : answers[1].Kvs.Single(b => b.Key == Beat(own.Node.Name)).Version;
        var isNew = read is null && answers[2].Count == 0;
        return new StoredMembers(read, [.. answers[1].Kvs.Select(b => StoredList.ReadBeat(b.Value.ToStringUtf8()))], isNew, taken);
    }

    public async Task<bool> TryReplaceAsync(MemberList next, ImmutableArray<string> forgotten, CancellationToken cancel)
    {
        if (last is not { } before || before.Number != next.Number - 1) return false;
        var write = new TxnRequest();
        write.Unchanged(list, before.Revision);
        write.Put(list, ByteString.CopyFromUtf8(StoredList.Write(next)));
        foreach (var name in forgotten) write.Delete(Beat(name));
        return (await connection.TxnAsync("Writing the membership table", write, cancel)).Succeeded;
    }

    public ValueTask DisposeAsync()
    {
        connection.Dispose();
        return ValueTask.CompletedTask;
    }

    private ByteString Beat(string node) => Key("cluster/beats/" + node);

    private ByteString Key(string name) => ByteString.CopyFromUtf8(settings.KeyPrefix + name);

    /// <param name="Revision">The etcd revision at which that table version was written.</param>
    private sealed record Read(long Number, long Revision);
}

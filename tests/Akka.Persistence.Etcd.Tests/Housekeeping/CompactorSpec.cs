using Akka.Event;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Housekeeping;
using Akka.Persistence.Etcd.Keys;
using Akka.Persistence.Etcd.Tests.Client;
using Akka.Persistence.Etcd.Tests.Servers;
using Dcron.Testing.Servers;
using Etcdserverpb;
using Google.Protobuf;

namespace Akka.Persistence.Etcd.Tests.Housekeeping;

public sealed class CompactorSpec
{
    private static readonly CancellationToken Cancel = CancellationToken.None;
    private static readonly ByteString Key = ByteString.CopyFromUtf8("k");

    [Fact]
    public async Task Compacts_only_revisions_from_before_the_previous_interval()
    {
        await using var server = await EtcdServer.StartAsync();
        using var connection = new EtcdConnection(Settings.For([server.Endpoint]), TimeProvider.System);
        var one = CreateCompactor(connection);
        var other = CreateCompactor(connection);

        var first = await PutAsync(connection);
        await one.CompactAsync(Cancel);
        await other.CompactAsync(Cancel);
        var second = await PutAsync(connection);
        var third = await PutAsync(connection);
        Assert.True(await RevisionExistsAsync(connection, first));

        await one.CompactAsync(Cancel);
        await other.CompactAsync(Cancel);

        Assert.False(await RevisionExistsAsync(connection, first - 1));
        Assert.True(await RevisionExistsAsync(connection, first));
        Assert.True(await RevisionExistsAsync(connection, second));

        await one.CompactAsync(Cancel);
        Assert.False(await RevisionExistsAsync(connection, second));
        Assert.True(await RevisionExistsAsync(connection, third));
    }

    [Fact]
    public async Task Does_not_throw_when_etcd_is_unreachable()
    {
        using var connection = new EtcdConnection(
            Settings.For(["http://127.0.0.1:1"], "deadline = 200ms, attempt-timeout = 100ms"),
            TimeProvider.System
        );
        await CreateCompactor(connection).CompactAsync(Cancel);
    }

    private static Compactor CreateCompactor(EtcdConnection connection) =>
        new(connection, new EtcdKeys("test/"), NoLogger.Instance);

    private static async Task<long> PutAsync(EtcdConnection connection) =>
        (
            await connection.CallAsync(
                "Put",
                (e, o) => e.Kv.PutAsync(new PutRequest { Key = Key, Value = Key }, o),
                Cancel
            )
        )
            .Header
            .Revision;

    private static async Task<bool> RevisionExistsAsync(EtcdConnection connection, long revision)
    {
        try
        {
            await connection.RangeAsync("Read", new RangeRequest { Key = Key, Revision = revision }, Cancel);
            return true;
        }
        catch (EtcdException e) when (e.Fault == EtcdFault.Compacted)
        {
            return false;
        }
    }
}

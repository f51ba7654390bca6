using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Tests.Servers;
using Dcron.Testing.Servers;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Persistence.Etcd.Tests.Client;

public sealed class EtcdConnectionSpec(SharedEtcd etcd)
{
    [Fact]
    public async Task A_read_from_a_running_etcd_server_succeeds()
    {
        await using var server = await EtcdServer.StartAsync();
        using var connection = new EtcdConnection(Settings.For([server.Endpoint]), TimeProvider.System);

        var answer = await connection.RangeAsync("A read", new RangeRequest { Key = ByteString.CopyFromUtf8("none") });

        Assert.Empty(answer.Kvs);
    }

    [Fact]
    public async Task Fails_over_when_a_member_is_killed_or_frozen()
    {
        await using var cluster = await EtcdCluster.StartAsync();
        using var connection = new EtcdConnection(
            Settings.For(cluster.Endpoints, "deadline = 20s, attempt-timeout = 1s"),
            TimeProvider.System
        );
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8("none") };

        await connection.RangeAsync("A read", request);
        var used = cluster.Members.Single(m => m.Endpoint == connection.Current.ToString());
        await used.KillAsync();
        await connection.RangeAsync("A read", request);
        await cluster.RestartAsync(used);

        used = cluster.Members.Single(m => m.Endpoint == connection.Current.ToString());
        used.Freeze();
        await connection.RangeAsync("A read", request);
        used.Thaw();

        Assert.NotEqual(used.Endpoint, connection.Current.ToString());
    }

    [Fact]
    public async Task Error_names_the_endpoint_and_setting_when_etcd_is_unreachable()
    {
        using var connection = new EtcdConnection(
            Settings.For(["http://127.0.0.1:1"], "deadline = 3s, attempt-timeout = 2s"),
            TimeProvider.System
        );

        var e = await Assert.ThrowsAsync<EtcdException>(() =>
            connection.RangeAsync("A read", new RangeRequest { Key = ByteString.CopyFromUtf8("none") })
        );

        Assert.Equal(EtcdFault.Unavailable, e.Fault);
        Assert.Contains("A read failed: etcd at http://127.0.0.1:1", e.Message);
        Assert.Contains("akka.persistence.etcd.endpoints", e.Message);
    }

    [Fact]
    public async Task Reports_the_underlying_failure_when_the_deadline_interrupts_the_last_attempt()
    {
        var clock = new FakeTimeProvider();
        using var connection = new EtcdConnection(
            Settings.For(["http://127.0.0.1:1"], "deadline = 3s, attempt-timeout = 2s"),
            clock
        );
        var answers = new Queue<StatusCode>([StatusCode.Unavailable, StatusCode.DeadlineExceeded]);

        var call = connection.CallAsync("A read", (_, _) => FailedCall<RangeResponse>(answers.Dequeue()));
        clock.Advance(TimeSpan.FromSeconds(2.95));

        var e = await Assert.ThrowsAsync<EtcdException>(() => call);
        Assert.Equal(EtcdFault.Unavailable, e.Fault);
        Assert.Contains("(2 attempts)", e.Message);
    }

    [Fact]
    public async Task Reports_an_oversized_request_without_retrying()
    {
        using var connection = new EtcdConnection(Settings.For([etcd.Endpoint]), TimeProvider.System);
        var put = new PutRequest
        {
            Key = ByteString.CopyFromUtf8("large"),
            Value = ByteString.CopyFrom(new byte[3_000_000]),
        };
        var attempts = 0;

        var e = await Assert.ThrowsAsync<EtcdException>(() => connection.CallAsync("A put", (endpoint, options) =>
            {
                attempts++;
                return endpoint.Kv.PutAsync(put, options);
            }));

        Assert.Equal(EtcdFault.TooLarge, e.Fault);
        Assert.Contains("--max-request-bytes", e.Message);
        Assert.Equal(1, attempts);
    }

    private static AsyncUnaryCall<T> FailedCall<T>(StatusCode status) =>
        new(
            Task.FromException<T>(new RpcException(new Status(status, ""))),
            Task.FromResult(new Metadata()),
            () => new Status(status, ""),
            () => [],
            () => { }
        );
}

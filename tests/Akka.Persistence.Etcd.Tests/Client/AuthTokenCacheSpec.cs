using System.Collections.Concurrent;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Tests.Servers;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace Akka.Persistence.Etcd.Tests.Client;

/// <summary>Token renewal after an etcd with authentication restarts and loses its tokens.</summary>
public sealed class AuthTokenCacheSpec
{
    private static readonly RangeRequest ReadRequest = new() { Key = ByteString.CopyFromUtf8("akka/none") };

    private readonly ConcurrentQueue<string> tokens = new();
    private int unavailableRepliesLeft;

    [Fact]
    public async Task Renews_the_token_after_several_attempts_failed_as_unavailable()
    {
        await using var member = await FakeMember.StartAsync(HandleCall);
        using var connection = new EtcdConnection(
            Settings.For([member.Endpoint], "username = u, password = p, deadline = 60s"),
            TimeProvider.System
        );
        await connection.RangeAsync("A read", ReadRequest);

        unavailableRepliesLeft = 4;
        tokens.Clear();
        await connection.RangeAsync("A read", ReadRequest);

        Assert.Equal(2, member.Calls.Count(c => c == "Authenticate"));
    }

    [Fact]
    public async Task Authenticates_once_for_many_concurrently_rejected_calls()
    {
        await using var member = await FakeMember.StartAsync(HandleCall);
        using var connection = new EtcdConnection(
            Settings.For([member.Endpoint], "username = u, password = p, deadline = 60s"),
            TimeProvider.System
        );
        await connection.RangeAsync("A read", ReadRequest);

        tokens.Clear();
        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => connection.RangeAsync("A read", ReadRequest)));

        Assert.Equal(2, member.Calls.Count(c => c == "Authenticate"));
    }

    [Fact]
    public async Task Calls_the_credentials_provider_for_each_new_token()
    {
        await using var member = await FakeMember.StartAsync(HandleCall);
        var asked = 0;
        var usesProxy = true;
        var client = new EtcdClientOptions
        {
            Credentials = _ => Task.FromResult(new EtcdCredentials("u", $"p{++asked}")),
            ConfigureHandler = handler => usesProxy = handler.UseProxy,
        };
        using var connection = new EtcdConnection(
            Settings.For([member.Endpoint]) with
            {
                Client = client,
            },
            TimeProvider.System
        );

        await connection.RangeAsync("A read", ReadRequest);
        tokens.Clear();
        await connection.RangeAsync("A read", ReadRequest);

        Assert.Equal(2, asked);
        Assert.False(usesProxy, "http_proxy in the environment must not stand between a node and its etcd.");
    }

    private object HandleCall(FakeCall call)
    {
        if (call.Method == "Authenticate")
        {
            var fresh = Guid.NewGuid().ToString();
            tokens.Enqueue(fresh);
            return new AuthenticateResponse { Token = fresh };
        }

        if (Interlocked.Decrement(ref unavailableRepliesLeft) >= 0)
            return new Status(StatusCode.Unavailable, "etcdserver: no leader");
        return tokens.Contains(call.Token)
            ? new RangeResponse { Header = new ResponseHeader() }
            : new Status(StatusCode.Unauthenticated, "etcdserver: invalid auth token");
    }
}

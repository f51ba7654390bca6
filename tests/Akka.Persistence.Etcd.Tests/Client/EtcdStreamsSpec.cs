using Akka.Persistence.Etcd.Client;
using Grpc.Core;

namespace Akka.Persistence.Etcd.Tests.Client;

public sealed class EtcdStreamsSpec
{
    [Fact]
    public async Task A_NullReferenceException_from_the_HTTP_client_is_reported_as_Unavailable() =>
        Assert.Equal(
            StatusCode.Unavailable,
            (await Assert.ThrowsAsync<RpcException>(() => SendAsync("System.Net.Http"))).StatusCode
        );

    [Fact]
    public Task A_NullReferenceException_from_other_code_is_rethrown() =>
        Assert.ThrowsAsync<NullReferenceException>(() => SendAsync("Google.Protobuf"));

    private static async Task SendAsync(string faultyAssembly)
    {
        var stream = new BrokenStream(new NullReferenceException { Source = faultyAssembly });
        using var call = new AsyncDuplexStreamingCall<string, string>(
            stream,
            stream,
            Task.FromResult(Metadata.Empty),
            () => Status.DefaultSuccess,
            () => Metadata.Empty,
            () => { }
        );
        await call.SendAsync("request", CancellationToken.None);
    }

    private sealed class BrokenStream(Exception fault) : IClientStreamWriter<string>, IAsyncStreamReader<string>
    {
        public WriteOptions? WriteOptions { get; set; }

        public string Current => "";

        public Task WriteAsync(string message) => Task.FromException(fault);

        public Task CompleteAsync() => Task.CompletedTask;

        public Task<bool> MoveNext(CancellationToken cancellationToken) => Task.FromResult(false);
    }
}

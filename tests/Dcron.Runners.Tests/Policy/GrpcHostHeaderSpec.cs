using Dcron.Core.Connectors;

namespace Dcron.Runners.Tests.Policy;

/// <summary>A proxy routes a gRPC call by its Host header, so a job that could set it would get around
/// <c>allow.urls</c>.</summary>
public sealed class GrpcHostHeaderSpec : IDisposable
{
    private readonly ConfiguredNode node = new();

    public void Dispose() => node.Dispose();

    [Theory]
    [InlineData(ConnectorKind.Grpc, "x-team", true)]
    [InlineData(ConnectorKind.Grpc, "host", false)]
    [InlineData(ConnectorKind.Grpc, "Host", false)]
    [InlineData(ConnectorKind.Grpc, ":authority", false)]
    [InlineData(ConnectorKind.Nats, "host", true)]
    public async Task Rejects_a_gRPC_call_that_overrides_the_host(string kind, string header, bool allowed)
    {
        var connector = new CountingConnector(kind);
        var url = kind == ConnectorKind.Grpc ? "http://localhost:1/a.Service/Call" : "nats://localhost:1";
        var work = new ConnectorWork { Connector = kind }
            .With("url", url)
            .With(ConnectorWork.Header + header, "other.localhost");
        var rules = node.CreateRules("""allow.urls = ["http://localhost:1/*", "nats://localhost:1"]""");

        var end = await RunnerSet
            .CreateWithAllRunners(rules, connector)
            .RunAsync(Runs.Create(work), CancellationToken.None)
            .AsTask()
            .WaitAsync(Patience, TimeProvider.System);

        Assert.Equal(allowed ? 1 : 0, connector.Calls);
        Assert.Matches(allowed ? "^$" : $"^not sent: work.headers.{header} ", end.Reason);
    }

    private sealed class CountingConnector(string kind) : IConnector
    {
        public string Kind => kind;

        public int Calls { get; private set; }

        public Task<int?> SendAsync(ConnectorWork work, Action<string> writeLine, CancellationToken stop)
        {
            Calls++;
            return Task.FromResult<int?>(null);
        }
    }
}

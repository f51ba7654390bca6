using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Etcd.Tests.Servers;

namespace Akka.Persistence.Etcd.Tests.Faults;

/// <summary>An actor system whose writers persist continuously while a test injects etcd faults.</summary>
internal sealed class WritingNode : IAsyncDisposable
{
    private const string LoggingOff = "akka.loglevel = OFF\nakka.stdout-loglevel = OFF\n";
    private const string ShortTimeouts = "akka.persistence.etcd { deadline = 3s, attempt-timeout = 1s }\n";
    private readonly string[] ids;
    private readonly IReadOnlyList<string> endpoints;
    private readonly ActorSystem system;

    private WritingNode(IReadOnlyList<string> endpoints, int writers, string more)
    {
        this.endpoints = endpoints;
        ids = [.. Enumerable.Range(1, writers).Select(n => $"writer-{n}")];
        system = NewSystem(ShortTimeouts + more);
        foreach (var id in ids)
            system.ActorOf(SteadyWriter.Supervised(id, Ledger), id);
    }

    public WriteLedger Ledger { get; } = new();

    public static WritingNode Start(IReadOnlyList<string> endpoints, int writers = 8, string more = "") =>
        new(endpoints, writers, more);

    /// <summary>Stops the writers, then uses a new actor system to check the journal against the ledger.</summary>
    public async Task CheckAsync(string more = "")
    {
        await system.Terminate();
        var reader = NewSystem(more);
        try
        {
            foreach (var id in ids)
                Ledger.AssertMatches(id, await StoredEvents.ReadAsync(reader, id));
        }
        finally
        {
            await reader.Terminate();
        }
    }

    public async ValueTask DisposeAsync() => await system.Terminate();

    private ActorSystem NewSystem(string more) =>
        ActorSystem.Create(
            "faults",
            ConfigurationFactory.ParseString(LoggingOff + more).WithFallback(EtcdPlugins.Config(endpoints))
        );
}

using Akka.Actor;
using Akka.Persistence.Etcd.Tests.Contracts;
using Akka.Persistence.Etcd.Tests.Servers;
using Dcron.Testing.Servers;

namespace Akka.Persistence.Etcd.Tests.Faults;

/// <summary>Kills etcd partway through an atomic write that is too large for one transaction.</summary>
public sealed class LargeWriteSpec : IAsyncLifetime
{
    private EtcdServer? server;

    public async ValueTask InitializeAsync() => server = await EtcdServer.StartAsync();

    public async ValueTask DisposeAsync() => await server!.DisposeAsync();

    [Fact]
    public async Task A_large_write_is_invisible_until_completely_stored()
    {
        using var journal = new JournalClient([server!.Endpoint]);
        var write = journal.WriteLargeAsync("a", "lost");
        await WaitForChunksAsync(atLeast: 2);
        await server.KillAsync();
        Assert.IsType<WriteMessagesFailed>((await write)[0]);

        server.Launch(server.Peer);
        await server.UntilReadyAsync();
        Assert.Equal((0, 0), await journal.GetCountAndHighestAsync());
        await WaitForChunksAsync(atLeast: 2);

        Assert.IsType<WriteMessagesSuccessful>((await journal.WriteLargeAsync("b", "kept"))[0]);
        Assert.Equal((JournalClient.Count, JournalClient.Count), await journal.GetCountAndHighestAsync());

        // Delete the first half, including the failed writer's leftover chunks, and then the rest.
        await journal.DeleteToAsync(JournalClient.Count / 2);
        Assert.Equal((JournalClient.Count / 2, JournalClient.Count), await journal.GetCountAndHighestAsync());
        await journal.DeleteToAsync(JournalClient.Count);
        Assert.Equal((0, JournalClient.Count), await journal.GetCountAndHighestAsync());
        Assert.Empty(await WaitForChunksAsync(atLeast: 0));
    }

    private async Task<IReadOnlyList<string>> WaitForChunksAsync(int atLeast)
    {
        using var probe = new Probe(server!.Endpoint);
        while (true)
        {
            var chunks = await probe.KeysAsync("akka/s/");
            if (chunks.Count >= atLeast)
                return [.. chunks.Select(c => c.Key.ToStringUtf8())];
        }
    }

    private sealed class JournalClient(IReadOnlyList<string> endpoints)
        : JournalTest(
            EtcdPlugins.Config(endpoints, more: "akka.persistence.etcd { deadline = 6s, attempt-timeout = 5s }"),
            TestContext.Current.TestOutputHelper!
        )
    {
        public const int Count = 400;
        private static readonly string LargePayload = new('x', 100_000);

        public Task<IReadOnlyList<object>> WriteLargeAsync(string writer, string marker) =>
            WriteAsync(
                Atomic([.. Enumerable.Range(1, Count).Select(n => Event(n, marker + LargePayload, writer: writer))])
            );

        public async Task<(int Count, long Highest)> GetCountAndHighestAsync()
        {
            var replay = await ReplayAsync();
            Assert.All(replay.Payloads, p => Assert.StartsWith("kept", (string)p));
            return (replay.Events.Count, replay.HighestSequenceNr);
        }

        public Task DeleteToAsync(long to) => DeleteAsync(to);
    }
}

using Dcron.Connectors.Tests.Servers;
using NATS.Client.Core;

[assembly: AssemblyFixture(typeof(NatsServer))]

namespace Dcron.Connectors.Tests.Servers;

/// <summary>Debian's nats-server with JetStream. User <c>clerk</c> may not publish to <c>forbidden</c>, and user
/// <c>writer</c> may not subscribe.</summary>
public sealed class NatsServer : IAsyncLifetime
{
    public const string Program = "/usr/sbin/nats-server",
        ListenAddressPattern = @"(?<=client connections on )\S+";

    private readonly ServerFolder folder = new();
    private NatsConnection? connection;

    public string Address { get; private set; } = "";

    public NatsConnection Client => connection!;

    public async ValueTask InitializeAsync()
    {
        folder.Start(
            Program,
            [
                "-c",
                folder.Write(
                    "nats.conf",
                    $$"""
                    listen: "127.0.0.1:-1"
                    max_payload: 4096
                    jetstream { store_dir: ".", max_memory_store: 16MB, max_file_store: 16MB }
                    authorization { timeout: 300, users: [
                      { user: clerk, password: "{{Attempt.Password}}", permissions: { publish: { deny: forbidden } } }
                      { user: writer, password: "{{Attempt.Password}}", permissions: { subscribe: { deny: ">" } } }
                    ] }
                    """
                ),
            ]
        );
        Address = await folder.WaitForLogAsync(ListenAddressPattern);
        connection = new NatsConnection(
            new NatsOpts
            {
                Url = Address,
                AuthOpts = new NatsAuthOpts { Username = "clerk", Password = Attempt.Password },
                ConnectTimeout = Patience,
                RequestTimeout = Patience,
                CommandTimeout = Patience,
            }
        );
    }

    /// <summary>Subscribes to the subject, runs <paramref name="publish"/> and returns the first message.</summary>
    public async Task<NatsMsg<byte[]>> ReceiveAsync(string subject, Func<Task> publish)
    {
        await using var subscription = await connection!.SubscribeCoreAsync<byte[]>(subject);
        await connection.PingAsync();
        await publish();
        return await subscription.Msgs.ReadAsync().AsTask().WaitAsync(Patience, TimeProvider.System);
    }

    public async ValueTask DisposeAsync()
    {
        if (connection is not null)
            await connection.DisposeAsync();
        folder.Dispose();
    }
}

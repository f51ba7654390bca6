using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Dcron.Connectors.Tests.Servers;

/// <summary>A TCP proxy for one client. It stops forwarding the client's data once that data contains a trigger
/// text.</summary>
internal sealed class Relay : IAsyncDisposable
{
    private readonly Socket listener = Ports.Reserve();
    private readonly CancellationTokenSource disconnect = new();
    private readonly Task relaying;
    private volatile bool isBlocking;

    /// <param name="answer">Sent to the client for each chunk of data that is dropped.</param>
    public Relay(string server, string trigger, string answer = "")
    {
        listener.Listen();
        relaying = RelayAsync(IPEndPoint.Parse(server), trigger, answer);
    }

    public EndPoint Address => listener.LocalEndPoint!;

    public bool IsBlocking => isBlocking;

    public bool IsClosed => relaying.IsCompleted;

    public Task DisconnectAsync() => disconnect.CancelAsync();

    public async ValueTask DisposeAsync()
    {
        await DisconnectAsync();
        await relaying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        listener.Dispose();
        disconnect.Dispose();
    }

    private async Task RelayAsync(IPEndPoint address, string trigger, string answer)
    {
        await using var client = new NetworkStream(await listener.AcceptAsync(disconnect.Token), ownsSocket: true);
        using var server = new TcpClient();
        await server.ConnectAsync(address, disconnect.Token);
        _ = server.GetStream().CopyToAsync(client, disconnect.Token);
        var buffer = new byte[8192];
        var sent = "";
        while (await client.ReadAsync(buffer, disconnect.Token) is > 0 and var count)
        {
            sent += Encoding.Latin1.GetString(buffer, 0, count);
            isBlocking = sent.Contains(trigger, StringComparison.Ordinal);
            if (isBlocking)
                await client.WriteAsync(Encoding.UTF8.GetBytes(answer), disconnect.Token);
            else
                await server.GetStream().WriteAsync(buffer.AsMemory(0, count), disconnect.Token);
        }
    }
}

using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Dcron.Connectors.Tests.Servers;

/// <summary>A TCP proxy for one client. It stops forwarding the client's data once that data contains a trigger text.</summary>
internal sealed class Relay : IAsyncDisposable
{
    private readonly Socket listener = Ports.Closed();
    private readonly CancellationTokenSource cut = new();
    private readonly Task relaying;
    private volatile bool holds;

    /// <param name="answer">Sent to the client for each chunk of data that is dropped.</param>
    public Relay(string server, string text, string answer = "")
    {
        listener.Listen();
        relaying = RelayAsync(IPEndPoint.Parse(server), text, answer);
    }

    public EndPoint Address => listener.LocalEndPoint!;

    public bool Holds => holds;

    public bool IsOver => relaying.IsCompleted;

    public Task CutAsync() => cut.CancelAsync();

    public async ValueTask DisposeAsync()
    {
        await CutAsync();
        await relaying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        listener.Dispose();
        cut.Dispose();
    }

    private async Task RelayAsync(IPEndPoint address, string text, string answer)
    {
        await using var client = new NetworkStream(await listener.AcceptAsync(cut.Token), ownsSocket: true);
        using var server = new TcpClient();
        await server.ConnectAsync(address, cut.Token);
        _ = server.GetStream().CopyToAsync(client, cut.Token);
        var (buffer, sent) = (new byte[8192], "");
        while (await client.ReadAsync(buffer, cut.Token) is > 0 and var count)
        {
            sent += Encoding.Latin1.GetString(buffer, 0, count);
            holds = sent.Contains(text, StringComparison.Ordinal);
            if (holds) await client.WriteAsync(Encoding.UTF8.GetBytes(answer), cut.Token);
            else await server.GetStream().WriteAsync(buffer.AsMemory(0, count), cut.Token);
        }
    }
}

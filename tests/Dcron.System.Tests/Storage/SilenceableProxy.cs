using System.Net;
using System.Net.Sockets;

namespace Dcron.SystemTests.Storage;

/// <summary>A TCP proxy on loopback that can stop responding without closing its connections.</summary>
internal sealed class SilenceableProxy : IAsyncDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource stop = new();
    private readonly List<Task> relays = [];
    private readonly Task accepting;
    private int accepted;
    private volatile int lastSilent;

    public SilenceableProxy(int serverPort)
    {
        listener.Start();
        accepting = AcceptAsync(serverPort);
    }

    public string Address => $"{listener.LocalEndpoint}";

    public int AcceptedConnections => Volatile.Read(ref accepted);

    /// <summary>Acts as a frozen server.</summary>
    public void SilenceAll() => lastSilent = int.MaxValue;

    /// <summary>Acts as an address that has moved from a dead server to a live one.</summary>
    public void SilenceExisting() => lastSilent = AcceptedConnections;

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(relays).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        listener.Dispose();
        stop.Dispose();
    }

    private async Task AcceptAsync(int serverPort)
    {
        while (!stop.IsCancellationRequested)
            relays.Add(RelayAsync(await listener.AcceptSocketAsync(stop.Token), serverPort));
    }

    private async Task RelayAsync(Socket socket, int serverPort)
    {
        var number = Interlocked.Increment(ref accepted);
        await using var client = new NetworkStream(socket, ownsSocket: true);
        using var server = new TcpClient();
        await server.ConnectAsync(IPAddress.Loopback, serverPort, stop.Token);
        await Task.WhenAny(CopyAsync(client, server.GetStream()), CopyAsync(server.GetStream(), client));

        async Task CopyAsync(Stream from, Stream to)
        {
            var buffer = new byte[8192];
            while (await from.ReadAsync(buffer, stop.Token) is > 0 and var count)
            {
                if (number > lastSilent)
                    await to.WriteAsync(buffer.AsMemory(0, count), stop.Token);
            }
        }
    }
}

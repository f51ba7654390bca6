using System.Net;
using System.Net.Sockets;

namespace Akka.Persistence.Etcd.Tests.Servers;

/// <summary>Implements just enough HTTP/2 to accept one byte of each connection's first request and then close the
/// connection.</summary>
internal sealed class BreakingServer : IDisposable
{
    private const int PrefaceLength = 24;
    private const int FrameHeaderLength = 9;
    private const byte DataFrame = 0;

    // A frame of type SETTINGS (4) that sets INITIAL_WINDOW_SIZE (4) to 1.
    private static readonly byte[] OneByteWindowSettings = [0, 0, 6, 4, 0, 0, 0, 0, 0, 0, 4, 0, 0, 0, 1];

    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private int broken;

    public BreakingServer()
    {
        listener.Start();
        _ = AcceptAsync();
    }

    public string Endpoint => $"http://{listener.LocalEndpoint}";

    public int BrokenRequestCount => Volatile.Read(ref broken);

    public void Dispose() => listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
                _ = BreakAsync(await listener.AcceptTcpClientAsync());
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The listener was disposed.
        }
    }

    private async Task BreakAsync(TcpClient client)
    {
        using var _ = client;
        var stream = client.GetStream();
        await stream.WriteAsync(OneByteWindowSettings);
        await stream.ReadExactlyAsync(new byte[PrefaceLength]);
        var header = new byte[FrameHeaderLength];
        do
        {
            await stream.ReadExactlyAsync(header);
            await stream.ReadExactlyAsync(new byte[(header[0] << 16) | (header[1] << 8) | header[2]]);
        } while (header[3] != DataFrame);
        Interlocked.Increment(ref broken);
    }
}

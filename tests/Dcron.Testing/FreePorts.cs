using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Dcron.Testing;

/// <summary>Hands out each loopback port once, for servers that a test may restart. The range is below the ephemeral
/// ports (32768 and up on Linux), so no client takes a port while its server is down.</summary>
public static class FreePorts
{
    private const int First = 10_000;
    private const int Count = 20_000;

    // Concurrent test runs start at different offsets.
    private static int offset = Random.Shared.Next(Count);

    // Other test processes use the same range, so each process reserves a port by binding the UDP port of the same
    // number until it exits.
    private static readonly ConcurrentBag<UdpClient> Claims = [];

    public static int Next()
    {
        while (true)
        {
            var port = First + (Interlocked.Increment(ref offset) % Count);
            if (TryClaim(port))
                return port;
        }
    }

    public static int[] Next(int count) => [.. Enumerable.Range(0, count).Select(_ => Next())];

    private static bool TryClaim(int port)
    {
        try
        {
            Claims.Add(new UdpClient(new IPEndPoint(IPAddress.Loopback, port)));
            using var listener = new TcpListener(IPAddress.Loopback, port);
            listener.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}

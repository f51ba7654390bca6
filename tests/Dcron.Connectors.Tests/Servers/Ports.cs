using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Dcron.Connectors.Tests.Servers;

internal static class Ports
{
    // Above those of the other test projects, which run at the same time, and below those that Linux gives to clients.
    private static int given = Random.Shared.Next(32_000, 32_700);

    public static int Free()
    {
        var port = Interlocked.Increment(ref given);
        return IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(used => used.Port == port) ? Free() : port;
    }

    /// <summary>One that refuses connections until it is told to listen, and that nobody else gets meanwhile.</summary>
    public static Socket Closed()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }
}

using System.Net;
using System.Net.Sockets;

namespace Dcron.Connectors.Tests.Servers;

internal static class Ports
{
    /// <summary>Reserves a port, which refuses connections until the socket starts listening.</summary>
    public static Socket Reserve()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }
}

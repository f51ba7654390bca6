using System.Net;
using System.Net.Sockets;

namespace Dcron.Connectors.Tests.Servers;

internal static class Ports
{
    /// <summary>One that refuses connections until it is told to listen, and that nobody else gets meanwhile.</summary>
    public static Socket Closed()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }
}

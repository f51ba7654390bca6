using System.Net;
using System.Net.Sockets;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Remoting;

/// <summary>A connected socket, which it owns: with TLS where the node has a certificate, else in plain text.</summary>
internal sealed class PeerSocket : IDisposable
{
    private readonly Socket socket;

    public PeerSocket(Socket socket, NodeTrust? trust)
    {
        this.socket = socket;
        socket.NoDelay = true;
        var address = ((IPEndPoint)socket.RemoteEndPoint!).Address;
        Host = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        Tls = trust is null ? null : new TlsSession(socket, trust);
        Stream = (Stream?)Tls?.Stream ?? new NetworkStream(socket, ownsSocket: true);
    }

    public IPAddress Host { get; }

    /// <summary>Null: the cluster is open.</summary>
    public TlsSession? Tls { get; }

    public Stream Stream { get; }

    /// <summary>The peer reads all that was sent, and then the end.</summary>
    public void EndSending() => socket.Shutdown(SocketShutdown.Send);

    public void Dispose() => Stream.Dispose();
}

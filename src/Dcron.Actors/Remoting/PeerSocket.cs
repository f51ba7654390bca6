using Dcron.Actors.Trust;

namespace Dcron.Actors.Remoting;

/// <summary>Owns a connected socket. Uses TLS if the node has a certificate, and plain text otherwise.</summary>
internal sealed class PeerSocket : IDisposable
{
    private readonly Socket socket;

    public PeerSocket(Socket socket, NodeTrust? trust)
    {
        this.socket = socket;
        socket.NoDelay = true;
        var address = ((IPEndPoint)socket.RemoteEndPoint!).Address;
        RemoteIpAddress = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        Tls = trust is null ? null : new TlsSession(socket, trust);
        Stream = (Stream?)Tls?.Stream ?? new NetworkStream(socket, ownsSocket: true);
    }

    public IPAddress RemoteIpAddress { get; }

    /// <summary>Null if the cluster has no certificates.</summary>
    public TlsSession? Tls { get; }

    public Stream Stream { get; }

    /// <summary>Null for an outbound connection.</summary>
    public ConnectionLimit.Slot? Slot { get; set; }

    /// <summary>The bytes that have arrived and wait to be read. Zero once the socket is closed.</summary>
    public int CountUnreadBytes()
    {
        try
        {
            return socket.Available;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return 0;
        }
    }

    /// <summary>Half-closes the socket: the peer reads all sent data and then end-of-stream.</summary>
    public void ShutdownSend() => socket.Shutdown(SocketShutdown.Send);

    public void Dispose()
    {
        Slot?.Dispose();
        Stream.Dispose();
    }
}

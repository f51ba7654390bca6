namespace Dcron.Runners.Platform;

public static class PeerCredentials
{
    /// <summary>The user id of a Unix socket's peer, as recorded by the kernel. Linux only.</summary>
    public static uint GetUserId(Socket connected)
    {
        const int socketLevel = 1,
            peerCredentials = 17; // SOL_SOCKET, SO_PEERCRED
        Span<byte> credentials = stackalloc byte[12];
        connected.GetRawSocketOption(socketLevel, peerCredentials, credentials);
        return BitConverter.ToUInt32(credentials[4..]);
    }
}

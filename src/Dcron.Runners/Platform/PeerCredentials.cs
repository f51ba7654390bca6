using System.Net.Sockets;

namespace Dcron.Runners.Platform;

public static class PeerCredentials
{
    /// <summary>
    /// On Linux: the user id of the process at the other end of a Unix socket, as the kernel recorded it.
    /// </summary>
    public static uint GetUserId(Socket connected)
    {
        const int socketLevel = 1,
            peerCredentials = 17; // SOL_SOCKET, SO_PEERCRED
        Span<byte> credentials = stackalloc byte[12];
        connected.GetRawSocketOption(socketLevel, peerCredentials, credentials);
        return BitConverter.ToUInt32(credentials[4..]);
    }
}

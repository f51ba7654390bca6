namespace Dcron.Actors.Links;

/// <summary>A port that a linked executor keeps open, so that a closed port proves a crash. It reads nothing and only
/// sends its process's signature. A gateway verifies the port first, because behind NAT or a firewall it may always
/// refuse connections.</summary>
internal sealed class LivenessPort : IDisposable
{
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly TcpListener listener;

    public LivenessPort(IPEndPoint bound, Incarnation process, TimeProvider clock)
    {
        listener = new TcpListener(bound);
        listener.Start();
        _ = AcceptConnectionsAsync(GetIdentityBytes(process), clock);
    }

    public int PortNumber => ((IPEndPoint)listener.LocalEndpoint).Port;

    /// <summary>Whether the given process answers on that port. Nothing is sent.</summary>
    public static async Task<bool> IsOwnedByAsync(Incarnation process, IPEndPoint port, TimeProvider clock)
    {
        using var timeout = new CancellationTokenSource(ReplyTimeout, clock);
        try
        {
            using var client = new TcpClient(port.AddressFamily);
            await client.ConnectAsync(port, timeout.Token);
            var received = new byte[sizeof(int)];
            await client.GetStream().ReadExactlyAsync(received, timeout.Token);
            return received.SequenceEqual(GetIdentityBytes(process));
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return false;
        }
    }

    public void Dispose() => listener.Dispose();

    // Reveals only half of the incarnation number. With all of it, a peer could claim this process as its predecessor.
    private static byte[] GetIdentityBytes(Incarnation process)
    {
        var sign = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(sign, (int)(process.Value >> 32));
        return sign;
    }

    private async Task AcceptConnectionsAsync(byte[] sign, TimeProvider clock)
    {
        while (true)
        {
            try
            {
                using var caller = await listener.AcceptSocketAsync();
                await caller.SendAsync(sign);
            }
            catch (SocketException)
            {
                await Task.Delay(AcceptRetryDelay, clock);
            }
            catch (InvalidOperationException)
            {
                return;
            }
        }
    }
}

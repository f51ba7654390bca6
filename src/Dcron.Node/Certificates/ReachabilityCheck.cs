namespace Dcron.Node.Certificates;

/// <summary>Detects an unreachable remoting address during the join, rather than at the first start. The joining
/// machine briefly listens on that address, and the node that handles the join connects to it.</summary>
internal sealed class ReachabilityCheck : IDisposable
{
    private const int NonceLength = 32;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    private readonly TcpListener listener;

    public ReachabilityCheck(IPEndPoint bound)
    {
        listener = new TcpListener(bound);
        listener.Start();
        _ = ServeNonceAsync();
    }

    public string Nonce { get; } = RandomNumberGenerator.GetHexString(NonceLength);

    /// <summary>Returns why the joining machine is unreachable, as a clause, or null. Sends no data.</summary>
    public static async Task<string?> ProbeAsync(DnsEndPoint address, string nonce, TimeProvider clock)
    {
        const string otherProgram = "another program is listening on that port";
        using var timeout = new CancellationTokenSource(ProbeTimeout, clock);
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(address.Host, address.Port, timeout.Token);
            var received = new byte[NonceLength];
            await client.GetStream().ReadExactlyAsync(received, timeout.Token);
            return Encoding.ASCII.GetString(received) == nonce ? null : otherProgram;
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return e switch
            {
                SocketException => e.Message,
                IOException => otherProgram,
                _ => $"no response within {ProbeTimeout.TotalSeconds:0} s",
            };
        }
    }

    public void Dispose() => listener.Dispose();

    private async Task ServeNonceAsync()
    {
        while (true)
        {
            try
            {
                using var caller = await listener.AcceptSocketAsync();
                await caller.SendAsync(Encoding.ASCII.GetBytes(Nonce));
            }
            catch (SocketException)
            {
                // Ignore a caller that disconnects immediately, such as a cluster member that probes for a previous
                // node at this address.
            }
            catch (InvalidOperationException)
            {
                return;
            }
        }
    }
}

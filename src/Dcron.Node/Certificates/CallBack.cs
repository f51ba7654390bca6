using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace Dcron.Node.Certificates;

/// <summary>Detects an unreachable remoting address during the join, rather than at the first start. The joining machine briefly listens on that address, and the node that handles the join connects to it.</summary>
internal sealed class CallBack : IDisposable
{
    private const int NonceLength = 32;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly TcpListener listener;

    public CallBack(IPEndPoint bound)
    {
        listener = new TcpListener(bound);
        listener.Start();
        _ = AnswerAsync();
    }

    public string Nonce { get; } = RandomNumberGenerator.GetHexString(NonceLength);

    /// <summary>Returns why the joining machine is not reachable at this address, as a clause, or null if it is. It sends no data.</summary>
    public static async Task<string?> TryAsync(DnsEndPoint address, string nonce, TimeProvider clock)
    {
        const string stranger = "another program is listening on that port";
        using var patience = new CancellationTokenSource(Patience, clock);
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(address.Host, address.Port, patience.Token);
            var said = new byte[NonceLength];
            await client.GetStream().ReadExactlyAsync(said, patience.Token);
            return Encoding.ASCII.GetString(said) == nonce ? null : stranger;
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return e switch { SocketException => e.Message, IOException => stranger, _ => $"no response within {Patience.TotalSeconds:0} s" };
        }
    }

    public void Dispose() => listener.Dispose();

    private async Task AnswerAsync()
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
                // Members that probe for a previous node at this address disconnect immediately.
            }
            catch (InvalidOperationException)
            {
                return;
            }
        }
    }
}

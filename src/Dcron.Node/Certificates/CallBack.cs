using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace Dcron.Node.Certificates;

/// <summary>
/// Finds an address that nobody reaches during the join, and not at the first start: the machine that joins listens at its remoting address for that
/// moment, and the node that answers calls it there.
/// </summary>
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

    /// <summary>Why that is not where the machine is, as a clause; null: it is. Nothing is sent there.</summary>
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
                // Members that look for an earlier node of this address hang up at once.
            }
            catch (InvalidOperationException)
            {
                return;
            }
        }
    }
}

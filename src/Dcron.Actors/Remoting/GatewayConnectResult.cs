using Dcron.Actors.Trust;

namespace Dcron.Actors.Remoting;

internal abstract record GatewayConnectResult(string Address)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    public sealed record Answered(string Address, LinkConnection Connection, GatewayView GatewayView)
        : GatewayConnectResult(Address);

    /// <param name="WasClosedByPeer">True if the peer accepted the connection but did not accept this node's link.</param>
    public sealed record Failed(string Address, string Reason, bool WasClosedByPeer) : GatewayConnectResult(Address);

    /// <param name="address">As host:port.</param>
    public static async Task<GatewayConnectResult> ConnectAsync(
        string address,
        NodeTrust? trust,
        TimeProvider clock,
        CancellationToken stop
    )
    {
        using var timeout = new CancellationTokenSource(ConnectTimeout, clock);
        await using var stopping = stop.Register(timeout.Cancel);
        IDisposable? opened = null;
        try
        {
            var colon = address.LastIndexOf(':');
            var host = address[..colon].Trim('[', ']');
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            opened = socket;
            var port = int.Parse(address.AsSpan(colon + 1), CultureInfo.InvariantCulture);
            await socket.ConnectAsync(host, port, timeout.Token);
            timeout.CancelAfter(HandshakeTimeout);
            var peer = new PeerSocket(socket, trust);
            opened = peer;
            if (peer.Tls is { } tls)
                await tls.AuthenticateAsClientAsync(host, timeout.Token);
            var line = new LinkConnection(peer);
            opened = line;
            if (peer.Tls?.PeerIdentity.HasRole(NodeRoles.Scheduler) == false)
                throw new AuthenticationException("its certificate lacks the scheduler role");
            await peer.Stream.WriteAsync(LinkConnection.Preamble.ToArray(), timeout.Token);
            var (greeting, _) = await line.ReadAsync(cancel: timeout.Token);
            var view = greeting as GatewayView ?? throw new InvalidDataException("it sent no handshake");
            return view.Self != address || peer.Tls?.PeerCertificateMatchesHost(host) != false
                ? new Answered(address, line, view)
                : throw new AuthenticationException($"its certificate does not include its host name {host}");
        }
        catch (Exception e)
        {
            opened?.Dispose();
            var hungUp = opened is LinkConnection && e is not OperationCanceledException;
            var why =
                e is OperationCanceledException ? "no response"
                : hungUp && e is IOException
                    ? "it closed the connection: "
                        + "either it is not a scheduler node that accepts links, or it rejected this node (see its log)"
                : e.Message;
            return new Failed(address, why, hungUp);
        }
    }
}

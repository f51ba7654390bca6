using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Core.Trust;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Tests.Remoting;

/// <summary>A peer without a valid cluster certificate can neither join nor send, and does not disturb the
/// node.</summary>
public sealed class BadPeersSpec : TlsTest
{
    /// <summary>A truncated TLS record.</summary>
    private static readonly byte[] TruncatedHello = [0x16, 0x03, 0x03, 0x02, 0x00, 0x01];

    [Fact]
    public async Task Rejects_plaintext_peers_and_foreign_or_expired_certificates()
    {
        var first = await BootstrapClusterAsync();
        (NodeCredentials? Credentials, string Why)[] strangers =
        [
            (null, "If that node has no certificate, add it with dcrond join"),
            (
                IssueCredentials("foreign", "scheduler", by: CertificateAuthority.Create("other", Now)),
                ": its certificate was issued by an untrusted CA"
            ),
            (IssueCredentials("old", "scheduler", daysAgo: 100), ": the certificate of old expired"),
        ];
        foreach (var (credentials, why) in strangers)
        {
            var stranger = Start(credentials);
            stranger.Cluster.Join(first.Address);
            await first.UntilRefusedAsync(why, () => stranger.Send(first, new AskNodes()));
            await first.UntilRefusedAsync($"The peer at 127.0.0.1:{stranger.Port}", () =>
                first.Send(stranger, new AskNodes())
            );
            Assert.Empty(stranger.Received);
            await stranger.System.Terminate();
        }

        await Start("second", "executor").JoinAsync(first);
        Assert.Equal(2, first.Cluster.State.Members.Count);
        Assert.Empty(first.Received);
    }

    [Fact]
    public async Task Disconnects_callers_with_no_certificate_or_invalid_frames()
    {
        var first = await BootstrapClusterAsync();
        var member = IssueCredentials("web", "executor").Certificate;

        await SendAndExpectDisconnectAsync(first, null, [0, 0, 0, 0]);
        await first.UntilRefusedAsync("Rejected a connection from 127.0.0.1: it presented no certificate.");
        await SendAndExpectDisconnectAsync(first, member, [255, 255, 255, 255]);
        await first.UntilRefusedAsync("Rejected node web (127.0.0.1): it sent a frame of 4294967295 bytes");
        await SendAndExpectDisconnectAsync(first, member, [2, 0, 0, 0, 255, 255]);
        await first.UntilRefusedAsync("it sent data that is not an Akka remoting frame");
        // A well-formed frame with a delivery, an envelope and an empty message.
        await SendAndExpectDisconnectAsync(first, member, [6, 0, 0, 0, 0x0a, 4, 0x12, 2, 0x12, 0]);
        await first.UntilRefusedAsync("it sent a message before identifying itself");

        await Start("second", "executor").JoinAsync(first);
    }

    [Fact]
    public async Task Does_not_log_port_probes_aborted_handshakes_or_idle_connections()
    {
        var first = Start("first", "scheduler", "akka.remote.dot-netty.tcp.connection-timeout = 10m");
        Assert.Null(await new PortProbe(TimeProvider.System).ProbeForRefusalTimeAsync("127.0.0.1", first.Port));
        using (var dying = await ConnectAsync(first))
            await AbortHandshakeAsync(dying);
        List<Socket> silent = [];
        while (silent.Count <= ConnectionShares.Handshakes(FileDescriptors.GetLimit()))
            silent.Add(await ConnectAsync(first));

        await ExpectDisconnectAsync(new NetworkStream(silent[0]));
        await Start("second", "executor").PingAsync(first);

        Assert.Empty(first.Log);
        silent.ForEach(socket => socket.Dispose());
    }

    [Fact]
    public async Task Keeps_working_when_another_program_listens_on_a_dead_members_port()
    {
        var first = await BootstrapClusterAsync();
        var dead = Start("second", "scheduler");
        await dead.JoinAsync(first);
        await dead.System.Terminate();
        var there = $"akka.remote.dot-netty.tcp.port = {dead.Port}";

        using (var stranger = new TcpListener(IPAddress.Loopback, dead.Port))
        {
            stranger.Start();
            using (var dying = await AcceptClientHelloAsync(stranger))
                await AbortHandshakeAsync(dying);
            await first.UntilRefusedAsync($"{dead.Port} did not complete the TLS handshake");
            using var web = await AcceptClientHelloAsync(stranger);
            await web.SendAsync("HTTP/1.1 400 Bad Request\r\n\r\n"u8.ToArray());
            await first.UntilRefusedAsync($"{dead.Port} was rejected: TLS failed");
        }

        var other = Start("web", "executor", there);
        await first.UntilRefusedAsync("Rejected node web (127.0.0.1): it would replace node second", () =>
            first.Send(dead, new AskNodes())
        );
        Assert.Empty(other.Received);
        await other.System.Terminate();

        await first.PingAsync(Start("second", "scheduler", there));
        Assert.Null(CoordinatedShutdown.Get(first.System).ShutdownReason);
    }

    private static async Task<Socket> ConnectAsync(TlsNode node)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, node.Port);
        return socket;
    }

    private static async Task<Socket> AcceptClientHelloAsync(TcpListener listener)
    {
        var socket = await listener.AcceptSocketAsync().WaitAsync(Patience, TimeProvider.System);
        await socket.ReceiveAsync(new byte[1]);
        return socket;
    }

    private static async Task AbortHandshakeAsync(Socket socket)
    {
        await socket.SendAsync(TruncatedHello);
        socket.LingerState = new LingerOption(enable: true, seconds: 0);
    }

    private static async Task SendAndExpectDisconnectAsync(TlsNode node, X509Certificate2? certificate, byte[] bytes)
    {
        await using var tls = new SslStream(new NetworkStream(await ConnectAsync(node), ownsSocket: true));
        try
        {
            await tls.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    ClientCertificateContext = certificate is null
                        ? null
                        : SslStreamCertificateContext.Create(certificate, null, offline: true),
                    RemoteCertificateValidationCallback = (_, shown, _, _) => node.Trust.Certificate.Equals(shown),
                }
            );
            await tls.WriteAsync(bytes);
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            return; // the node has already disconnected
        }

        await ExpectDisconnectAsync(tls);
    }

    private static async Task ExpectDisconnectAsync(Stream stream) =>
        await Assert.ThrowsAnyAsync<IOException>(() =>
            stream.ReadExactlyAsync(new byte[1]).AsTask().WaitAsync(Patience, TimeProvider.System)
        );
}

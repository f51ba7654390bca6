using Akka.Remote.Transport;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Remoting;

/// <summary>Replaces Akka's TCP transport (see <see cref="RemotingSetup"/>), with the same addresses, settings and
/// frames. Akka's own transport does not expose a message's peer certificate, stops the node when a handshake fails,
/// cannot share its port, and accepts any number of connections.</summary>
internal sealed class SocketTransport : Transport
{
    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly NodeTrust? trust;
    private readonly Task<IActorRef>? gateway;
    private readonly TimeSpan connectTimeout;
    private readonly TaskCompletionSource<IAssociationEventListener> associationListener = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly ConcurrentDictionary<RemotingConnection, bool> connections = [];
    private readonly ConnectionLimit handshakeLimit = new(ConnectionShares.Handshakes);
    private readonly ConnectionLimit nodeLimit = new(ConnectionShares.Nodes);
    private readonly CancellationTokenSource shutdownSource = new();
    private Task acceptLoopTask = Task.CompletedTask;

    public SocketTransport(ActorSystem system, Config config)
    {
        var setup = system.Settings.Setup.Get<RemotingSetup>().Value;
        System = system;
        Config = config;
        trust = setup.Trust;
        gateway = setup.Gateway;
        Clock = setup.Clock;
        SchemeIdentifier = "tcp";
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size") ?? 0;
        connectTimeout = config.GetTimeSpan("connection-timeout");
        Log = Logging.GetLogger(system.EventStream, typeof(SocketTransport));
        RefusalLog = new RefusalLog(Log, Clock);
    }

    public TimeProvider Clock { get; }

    public ILoggingAdapter Log { get; }

    public RefusalLog RefusalLog { get; }

    /// <summary>This node's advertised address. Set once it listens.</summary>
    public Address Address { get; private set; } = Address.AllSystems;

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var host = Config.GetString("hostname") is { Length: > 0 } named ? named : IPAddress.Any.ToString();
        var local = await ResolveHostAsync(host, shutdownSource.Token).ConfigureAwait(false);
        var listener = new TcpListener(local, Config.GetInt("port"));
        if (local.Equals(IPAddress.IPv6Any))
            listener.Server.DualMode = true;
        listener.Start(Config.GetInt("backlog"));
        var advertisedHost = Config.GetString("public-hostname") is { Length: > 0 } publicHost ? publicHost : host;
        var publicPort = Config.GetInt("public-port");
        Address = CreateAddress(
            advertisedHost,
            publicPort > 0 ? publicPort : ((IPEndPoint)listener.LocalEndpoint).Port
        );
        trust?.Changed += CloseRevokedConnections;
        acceptLoopTask = Task.Run(() => RunAcceptLoopAsync(listener), CancellationToken.None);
        return (Address, associationListener);
    }

    public override Task<AssociationHandle> Associate(Address remoteAddress) =>
        Task.Run(() => ConnectAsync(remoteAddress), CancellationToken.None);

    public override async Task<bool> Shutdown()
    {
        trust?.Changed -= CloseRevokedConnections;
        await shutdownSource.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll([acceptLoopTask, .. connections.Keys.Select(c => c.CloseAsync())])
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return true;
    }

    private async Task<AssociationHandle> ConnectAsync(Address remote)
    {
        using var timeout = new CancellationTokenSource(connectTimeout, Clock);
        await using var stopping = shutdownSource.Token.Register(timeout.Cancel);
        Socket? socket = null;
        PeerSocket? peer = null;
        try
        {
            var host = remote.Host!.Trim('[', ']');
            socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(await ResolveHostAsync(host, timeout.Token), remote.Port!.Value, timeout.Token);
            peer = new PeerSocket(socket, trust);
            if (peer.Tls is { } tls)
                await tls.AuthenticateAsClientAsync(host, timeout.Token);
            return StartConnection(peer, remote, opening: null);
        }
        catch (Exception e)
        {
            peer?.Dispose();
            socket?.Dispose();
            var who = $"The peer at {remote.Host}:{remote.Port}";
            if (e is AuthenticationException)
                RefusalLog.Warn($"{who} was rejected: {e.Message}");
            else if (peer is not null && !shutdownSource.IsCancellationRequested)
                RefusalLog.Warn(
                    $"{who} did not complete the TLS handshake: it is not a Dcron node, has no certificate, or is stalled or shutting down"
                );

            // Akka treats this like a closed port: it gates the address briefly and retries.
            throw new InvalidAssociationException($"Cannot connect to {remote}: {e.Message}");
        }
    }

    // Keep listening after any error: other nodes take a closed port as proof that this process is dead.
    private async Task RunAcceptLoopAsync(TcpListener listener)
    {
        using var owned = listener;
        while (true)
        {
            try
            {
                var socket = await listener.AcceptSocketAsync(shutdownSource.Token);
                if (handshakeLimit.TryAdmit(socket, socket.Dispose) is not { } handshake)
                    socket.Dispose();
                else if (trust is null)
                    _ = HandleInboundAsync(socket, handshake);
                else
                    _ = Task.Run(() => HandleInboundAsync(socket, handshake), CancellationToken.None);
            }
            catch (Exception e) when (!shutdownSource.IsCancellationRequested)
            {
                RefusalLog.Warn($"Remoting could not accept a connection; retrying: {e.Message}");
                await Task.Delay(AcceptRetryDelay, Clock, shutdownSource.Token);
            }
        }
    }

    private async Task HandleInboundAsync(Socket socket, ConnectionLimit.Slot handshake)
    {
        using var timeout = new CancellationTokenSource(connectTimeout, Clock);
        await using var stopping = shutdownSource.Token.Register(timeout.Cancel);
        IPEndPoint? from = null;
        PeerSocket? peer = null;
        try
        {
            from = (IPEndPoint)socket.RemoteEndPoint!;
            peer = new PeerSocket(socket, trust);
            if (peer.Tls is { } tls)
                await tls.AuthenticateAsServerAsync(timeout.Token);
            // A completed TLS handshake authenticates the peer, so the connection is no longer pending. Without TLS, it
            // stays pending until the peer sends its first bytes.
            if (peer.Tls is not null)
                peer.Slot = AdmitNode(socket, handshake);
            var opening = new byte[sizeof(uint)];
            await peer.Stream.ReadExactlyAsync(opening, timeout.Token);
            peer.Slot ??= AdmitNode(socket, handshake);
            if (LinkConnection.Preamble.SequenceEqual(opening))
            {
                if (gateway is null)
                    peer.Dispose();
                else
                    (await gateway.WaitAsync(timeout.Token)).Tell(peer, ActorRefs.NoSender);
                return;
            }

            var listener = await associationListener.Task.WaitAsync(timeout.Token);
            var remote = CreateAddress(from.Address.ToString(), from.Port);
            listener.Notify(new InboundAssociation(StartConnection(peer, remote, opening)));
        }
        catch (Exception e)
        {
            // Clients that just disconnect are normal: the crash detector and load balancers do that.
            if (e is IOException or SocketException or OperationCanceledException or ObjectDisposedException)
                Log.Debug("A client at {0} did not complete the handshake: {1}", from, e.Message);
            else
                RefusalLog.Warn($"Rejected a connection from {from?.Address}: {e.Message}");
            peer?.Dispose();
            socket.Dispose();
            handshake.Dispose();
        }
    }

    private ConnectionLimit.Slot AdmitNode(Socket socket, ConnectionLimit.Slot handshake)
    {
        handshake.Dispose();
        return nodeLimit.TryAdmit(socket)
            ?? throw new InvalidOperationException(
                $"the open file limit of {FileDescriptors.GetLimit()} allows no more nodes. Raise it with LimitNOFILE or ulimit -n"
            );
    }

    /// <param name="opening">The first bytes of an inbound connection. Null for an outbound one.</param>
    private RemotingConnection StartConnection(PeerSocket peer, Address remote, byte[]? opening)
    {
        var admission = peer.Tls is { } tls
            ? new ConnectionGuard(System, tls, Address, outboundAddress: opening is null ? remote : null, RefusalLog)
            : null;
        var connection = new RemotingConnection(this, peer, admission, remote);
        connections[connection] = true;
        // The certificate may have been revoked since the handshake.
        connection.CloseIfCertificateRevoked();
        _ = connection
            .RunAsync(opening)
            .ContinueWith(ended => connections.TryRemove(connection, out _), TaskScheduler.Default);
        if (shutdownSource.IsCancellationRequested)
            _ = connection.CloseAsync();
        return connection;
    }

    private void CloseRevokedConnections(object? sender, EventArgs e)
    {
        foreach (var connection in connections.Keys)
            connection.CloseIfCertificateRevoked();
    }

    private async Task<IPAddress> ResolveHostAsync(string host, CancellationToken cancel)
    {
        if (IPAddress.TryParse(host, out var address))
            return address;
        var preferred = Config.GetBoolean("dns-use-ipv6") ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;
        var found = await Dns.GetHostAddressesAsync(host, cancel).ConfigureAwait(false);
        return found.FirstOrDefault(a => a.AddressFamily == preferred) ?? found[0];
    }

    private Address CreateAddress(string host, int port) =>
        new(SchemeIdentifier, System.Name, host.Contains(':') ? $"[{host.Trim('[', ']')}]" : host, port);
}

using Akka;
using Dcron.Actors.Executor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;

namespace Dcron.Actors.Links.Uplinks;

/// <summary>The executor's side of a link. It keeps a connection to every scheduler node and passes incoming messages
/// to the executor. Only this actor holds the ticket that proves the process's admission to the cluster, so the node
/// shuts down if the actor crashes.</summary>
internal sealed class UplinkActor : UntypedActor
{
    private const int WarnEverySeconds = 30;

    /// <summary>After this many connections are closed without a greeting, the node shuts down, because the cluster may
    /// have rolled back to a release without links.</summary>
    private const int MaxConsecutiveDisconnects = 60;

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly LinkTimeouts timeouts = LinkDefaults.GetTimeouts(Context.System);
    private readonly Dictionary<string, GatewayEndpoint> gateways = [];
    private readonly GatewayViews gatewayViews = new();
    private readonly CancellationTokenSource stopSource = new();
    private readonly ClusterContact contact;
    private readonly Uplink uplink;
    private readonly TimeProvider clock;
    private readonly WakeTimer tickTimer;
    private LinkCall linkRequest;
    private ImmutableArray<string> lastAdvertisedGateways = [];
    private (GatewayEndpoint? By, long Term, long Session) currentSchedulerSession;
    private (IActorRef? Asker, long Version) trustRequest;
    private int secondsDisconnected;
    private int consecutiveDisconnects;
    private bool isShuttingDown;

    public UplinkActor(ClusterContact contact, LinkCall call, Uplink uplink, TimeProvider clock)
    {
        this.contact = contact;
        linkRequest = call;
        this.uplink = uplink;
        this.clock = clock;
        tickTimer = new WakeTimer(clock, Self);
    }

    protected override void PreStart() => Tick();

    protected override void PostRestart(Exception reason) => ShutDownNode($"its link failed: {reason.Message}");

    protected override void PostStop()
    {
        stopSource.Cancel();
        tickTimer.Dispose();
        foreach (var hub in gateways.Values)
            hub.Connection?.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case MessageReceived m:
                if (m.Gateway.Connection == m.Connection)
                    OnMessageReceived(m.Gateway, m.Message, m.Lane);
                break;
            case ConnectionLost m:
                if (m.Gateway.Connection == m.Connection)
                    CloseConnection(m.Gateway, m.Reason);
                break;
            case Wake:
                Tick();
                break;
            case GatewayConnectResult m:
                OnConnectCompleted(gateways[m.Address], m);
                break;
            case TrustReport m:
                trustRequest = (Sender, m.Version);
                currentSchedulerSession.By?.Gateway.Tell(m);
                break;
            case LinkShutdown m:
                SendShutdownNotice(m);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Tick()
    {
        if (isShuttingDown)
            return;
        foreach (var hub in gateways.Values)
            hub.Connection?.CheckLivenessAndSendHeartbeat(timeouts.CloseAfterSeconds);
        ConnectToMissingGateways();
        secondsDisconnected = gateways.Values.Any(hub => hub.IsAdmitted) ? 0 : secondsDisconnected + 1;
        var isWarningDue = secondsDisconnected % WarnEverySeconds == timeouts.CloseAfterSeconds % WarnEverySeconds;
        if (isWarningDue && secondsDisconnected > 0)
            log.Warning(
                "Not connected to any scheduler node; retrying. {0}. {1}",
                string.Join("; ", gateways.Values.Select(DescribeProblem)),
                LinkDefaults.AddressChangeAdvice
            );
        tickTimer.WakeAt(clock.Now().AddSeconds(1));

        static string DescribeProblem(GatewayEndpoint hub) =>
            $"{hub.Address}: {(hub.Connection is null ? hub.LastError?.TrimEnd('.') ?? "no response" : "it is waiting for the scheduler")}";
    }

    private void ConnectToMissingGateways()
    {
        HashSet<string> wanted =
        [
            .. gatewayViews.Gateways,
            .. gatewayViews.JoiningGateways,
            .. gateways.Values.Any(hub => hub.Connection is not null)
                ? []
                : contact.FindSeeds().Concat(lastAdvertisedGateways),
        ];
        foreach (var (address, hub) in gateways)
            if (hub is { Connection: null, IsConnecting: false } && !wanted.Contains(address))
                gateways.Remove(address);
        var endpoints = wanted.Select(GetOrAddGateway);
        foreach (var hub in endpoints.Where(hub => hub is { Connection: null, IsConnecting: false }))
        {
            hub.IsConnecting = true;
            // A new node connects immediately. Reconnects are jittered, as all executors lost the connection together.
            var isNewNode = linkRequest.Node.Ticket == 0;
            var delay = isNewNode ? TimeSpan.Zero : gatewayViews.ReconnectWindow * Random.Shared.NextDouble();
            _ = ConnectAfterDelayAsync(hub.Address, delay, stopSource.Token).PipeTo(Self);
        }
    }

    private async Task<GatewayConnectResult> ConnectAfterDelayAsync(
        string address,
        TimeSpan after,
        CancellationToken cancel
    )
    {
        await Task.Delay(after, clock, cancel)
            .ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.SuppressThrowing);
        return await GatewayConnectResult.ConnectAsync(address, contact.Trust, clock, cancel);
    }

    private GatewayEndpoint GetOrAddGateway(string address) =>
        gateways.TryGetValue(address, out var hub)
            ? hub
            : gateways[address] = new GatewayEndpoint(Context.System, address);

    private void OnConnectCompleted(GatewayEndpoint hub, GatewayConnectResult dial)
    {
        hub.IsConnecting = false;
        if (dial is GatewayConnectResult.Failed failed)
        {
            hub.LastError = failed.Reason;
            var wasDropped = failed.WasClosedByPeer && secondsDisconnected > 0 && linkRequest.Node.Ticket != 0;
            if (wasDropped && ++consecutiveDisconnects == MaxConsecutiveDisconnects)
                ShutDownNode("no scheduler node accepts its link any more");
        }

        if (dial is not GatewayConnectResult.Answered { Connection: var line, GatewayView: var view })
            return;
        consecutiveDisconnects = 0;
        lastAdvertisedGateways = view.Hubs;
        // A seed address may be an alias or a load balancer. Keep only a connection to a scheduler node's advertised
        // address, so that each node is counted once.
        if (isShuttingDown || view.Self != hub.Address)
        {
            hub.LastError = $"its advertised address is {view.Self}";
            line.Dispose();
            return;
        }

        var actor = Self;
        line.PulseIntervalSeconds = LeaseRenewalPacer.GetIntervalSeconds(linkRequest.Node.Lease);
        line.Send(linkRequest);
        hub.Connection = line;
        _ = Task.Run(() => ListenAsync(hub, line, actor));
        OnGatewayView(hub, view);
    }

    private async Task ListenAsync(GatewayEndpoint hub, LinkConnection line, IActorRef actor)
    {
        NodeCredentials? checkedBy = null;
        try
        {
            while (true)
            {
                var (message, lane) = await line.ReadAsync();
                if (contact.Trust?.Current is { } present && !ReferenceEquals(present, checkedBy))
                    checkedBy = line.Peer.Tls!.IsTrusted
                        ? present
                        : throw new InvalidDataException("its certificate is no longer trusted");
                // Apply a trust update before the next read: if it revokes this node, the connection ends.
                if (message is ClusterTrust told)
                    uplink.ApplyTrust(told);
                actor.Tell(new MessageReceived(hub, line, message, lane), ActorRefs.NoSender);
            }
        }
        catch (Exception e)
        {
            line.Dispose();
            var reason = e is InvalidDataException ? e.Message : "the connection was lost";
            actor.Tell(new ConnectionLost(hub, line, reason), ActorRefs.NoSender);
        }
    }

    private void OnMessageReceived(GatewayEndpoint hub, object message, Lane lane)
    {
        switch (message)
        {
            case GatewayView m:
                OnGatewayView(hub, m);
                break;
            case LinkAdmitted m:
                OnAdmitted(hub, m.Ticket);
                break;
            case LinkRefused { IsFinal: true } m:
                ShutDownNode(m.Why);
                break;
            case LinkRefused m:
                CloseConnection(hub, $"it rejected this node: {m.Why}");
                break;
            case ClusterTrust m:
                if (m.Version > trustRequest.Version)
                    trustRequest.Asker?.Tell(m);
                break;
            case Hello m:
                OnHello(hub, m);
                break;
            case OrderBatch when hub != currentSchedulerSession.By:
                break; // Superseded by a hello through another gateway.
            case AskOutput:
                var liveOutput = Context.ActorSelection(uplink.Executor.Path / LiveOutputActor.Name);
                liveOutput.Tell(message, hub.GetLaneActorRef(lane));
                break;
            case LeaveCluster m:
                OnLeaveCluster(m, hub.GetLaneActorRef(lane));
                break;
            default:
                uplink.Executor.Tell(message, hub.GetLaneActorRef(lane));
                break;
        }
    }

    private void OnGatewayView(GatewayEndpoint hub, GatewayView view)
    {
        const string membersOnly = "a scheduler node does not accept links (it may run an earlier release)";
        if (view.Offer == LinkOffer.Later)
            CloseConnection(hub, "it is not currently in a cluster");
        else if (view.Offer == LinkOffer.MembersOnly)
            ShutDownNode(membersOnly);
        else
        {
            gatewayViews.RecordView(view);
            var advertised = gatewayViews.Gateways.Concat(gatewayViews.JoiningGateways);
            var hasNewGateway = advertised.Any(address => !gateways.ContainsKey(address));
            SetPeers();
            if (hasNewGateway)
                ConnectToMissingGateways();
        }
    }

    private void OnAdmitted(GatewayEndpoint hub, long ticket)
    {
        // The ticket identifies one admission to the cluster. A different ticket means that this node was downed since
        // its first admission, so its attempts may have run elsewhere.
        if (linkRequest.Node.Ticket != 0 && linkRequest.Node.Ticket != ticket)
        {
            ShutDownNode("it was removed from the cluster");
            return;
        }

        if (secondsDisconnected >= timeouts.CloseAfterSeconds)
            log.Info("Connected to scheduler node {0}.", hub.Address);
        linkRequest = linkRequest with { Node = linkRequest.Node with { Ticket = ticket } };
        hub.IsAdmitted = true;
        secondsDisconnected = 0;
        SetPeers();
    }

    // Each session uses one gateway, so that its orders arrive in sequence.
    private void OnHello(GatewayEndpoint hub, Hello message)
    {
        var current = (currentSchedulerSession.Term, currentSchedulerSession.Session);
        if ((message.Term, message.Session).CompareTo(current) < 0)
            return;
        currentSchedulerSession = (hub, message.Term, message.Session);
        linkRequest = linkRequest with { Term = message.Term };
        uplink.Executor.Tell(message, hub.GetLaneActorRef(Lane.Scheduler));
        uplink.OnReady();
    }

    private void SetPeers()
    {
        // The hash spreads executors over the history nodes.
        var histories = gateways
            .Values.Where(hub => hub.IsAdmitted)
            .OrderBy(hub => StableHash.Compute($"{hub.Address} {linkRequest.Node.Name}"));
        uplink.Peers.SetPeers(
            [.. gatewayViews.Gateways.Select(a => GetOrAddGateway(a).Gateway)],
            [.. gatewayViews.JoiningGateways.Select(a => GetOrAddGateway(a).Gateway)],
            [.. histories.Select(hub => hub.History)]
        );
    }

    private void CloseConnection(GatewayEndpoint hub, string why)
    {
        hub.Connection?.Dispose();
        hub.Connection = null;
        hub.IsAdmitted = false;
        hub.LastError = why;
        gatewayViews.OnConnectionClosed(hub.Address);
        SetPeers();
    }

    private void OnLeaveCluster(LeaveCluster asked, IActorRef asker)
    {
        log.Info("Leaving the cluster: {0}.", asked.Why);
        asker.Tell(new Departing());
        uplink.ShutDown(asked.Rejoin ? Rejoining.Instance : CoordinatedShutdown.ClusterLeavingReason.Instance);
    }

    private void SendShutdownNotice(LinkShutdown farewell)
    {
        isShuttingDown = true;
        var open = gateways.Values.Select(hub => hub.Connection).OfType<LinkConnection>().ToList();
        foreach (var line in open)
            line.Send(farewell);
        _ = Task.WhenAll(open.Select(line => line.CloseAsync(clock))).PipeTo(Sender, success: () => Done.Instance);
    }

    private void ShutDownNode(string why)
    {
        if (isShuttingDown)
            return;
        isShuttingDown = true;
        log.Error("This node is shutting down: {0}.", why);
        foreach (var hub in gateways.Values.ToList())
            CloseConnection(hub, why);
        uplink.ShutDown(CoordinatedShutdown.ClusterDowningReason.Instance);
    }

    private sealed record MessageReceived(
        GatewayEndpoint Gateway,
        LinkConnection Connection,
        object Message,
        Lane Lane
    );

    private sealed record ConnectionLost(GatewayEndpoint Gateway, LinkConnection Connection, string Reason);
}

/// <summary>The executor and callbacks that a link serves.</summary>
/// <param name="OnReady">Called when a scheduler connects.</param>
/// <param name="ShutDown">Shuts the node down.</param>
/// <param name="ApplyTrust">Applies a trust update. It may write files.</param>
internal sealed record Uplink(
    IActorRef Executor,
    LinkedPeers Peers,
    Action OnReady,
    Action<CoordinatedShutdown.Reason> ShutDown,
    Action<ClusterTrust> ApplyTrust
);

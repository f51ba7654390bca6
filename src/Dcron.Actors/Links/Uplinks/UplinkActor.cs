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
    private const int StartupGraceSeconds = 60;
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
    private readonly UplinkDependencies dependencies;
    private readonly TimeProvider clock;
    private readonly WakeTimer tickTimer;
    private readonly ResendBackoff trustBackoff = new(maxBackoff: TimeSpan.FromMinutes(1), Random.Shared);
    private TrustReport? lastTrustReport;
    private LinkCall linkRequest;
    private ImmutableArray<string> lastAdvertisedGateways = [];
    private (GatewayEndpoint? By, long Term, long Session) currentSchedulerSession;
    private (IActorRef? Asker, long Version) trustRequest;
    private int secondsDisconnected;
    private bool hasBeenAdmitted;
    private int consecutiveDisconnects;
    private bool isShuttingDown;

    public UplinkActor(ClusterContact contact, LinkCall call, UplinkDependencies uplink, TimeProvider clock)
    {
        this.contact = contact;
        linkRequest = call;
        this.dependencies = uplink;
        this.clock = clock;
        tickTimer = new WakeTimer(clock, Self);
    }

    protected override void PreStart() => Tick();

    protected override void PostRestart(Exception reason) => ShutDownNode($"its link failed: {reason.Message}");

    protected override void PostStop()
    {
        stopSource.Cancel();
        tickTimer.Dispose();
        foreach (var gateway in gateways.Values)
            gateway.Connection?.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case MessageReceived m:
                if (m.Gateway.Connection == m.Connection)
                    OnMessageReceived(m.Gateway, m.Message, m.StreamId);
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
                SendTrustReportIfDue(m);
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
        foreach (var gateway in gateways.Values)
            gateway.Connection?.CheckLivenessAndSendHeartbeat(timeouts.CloseAfterSeconds);
        ConnectToMissingGateways();
        secondsDisconnected = gateways.Values.Any(gateway => gateway.IsAdmitted) ? 0 : secondsDisconnected + 1;
        var isWarningDue = secondsDisconnected % WarnEverySeconds == timeouts.CloseAfterSeconds % WarnEverySeconds;
        if (isWarningDue && secondsDisconnected > 0)
            LogDisconnection();
        tickTimer.WakeAtNextTick();
    }

    // Gateways push trust updates, so an unchanged report only makes up for one that the scheduler has lost.
    private void SendTrustReportIfDue(TrustReport report)
    {
        var isRepeat = report == lastTrustReport;
        if (currentSchedulerSession.By is not { } gateway || (isRepeat && !trustBackoff.IsDue(clock.Now())))
            return;
        lastTrustReport = report;
        trustBackoff.ScheduleNext(isRepeat, clock.Now());
        gateway.Gateway.Tell(report);
    }

    private void LogDisconnection()
    {
        var problems = string.Join("; ", gateways.Values.Select(DescribeProblem));
        // In a new deployment, executors normally start before the scheduler nodes are ready.
        if (!hasBeenAdmitted && secondsDisconnected <= StartupGraceSeconds)
            log.Info("Waiting for a scheduler node. {0}.", problems);
        else
            log.Warning(
                "Not connected to any scheduler node; retrying. {0}. {1}",
                problems,
                LinkDefaults.AddressChangeAdvice
            );

        static string DescribeProblem(GatewayEndpoint gateway) =>
            $"{gateway.Address}: {(gateway.Connection is null ? gateway.LastError?.TrimEnd('.') ?? "no response" : "it is waiting for the scheduler")}";
    }

    private void ConnectToMissingGateways()
    {
        HashSet<string> wanted =
        [
            .. gatewayViews.Gateways,
            .. gatewayViews.JoiningGateways,
            .. gateways.Values.Any(gateway => gateway.Connection is not null)
                ? []
                : contact.RefreshSeeds().Concat(lastAdvertisedGateways),
        ];
        foreach (var (address, gateway) in gateways)
            if (gateway is { Connection: null, IsConnecting: false } && !wanted.Contains(address))
                gateways.Remove(address);
        var isNewNode = linkRequest.Node.Ticket == 0;
        foreach (var gateway in wanted.Select(GetOrAddGateway))
        {
            if (!gateway.TryBeginConnect(isNewNode, clock.Now()))
                continue;
            // A new node connects immediately. Reconnects are jittered, as all executors lost the connection together.
            var delay = isNewNode ? TimeSpan.Zero : gatewayViews.ReconnectWindow * Random.Shared.NextDouble();
            _ = ConnectAfterDelayAsync(gateway.Address, delay, stopSource.Token).PipeTo(Self);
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
        gateways.TryGetValue(address, out var gateway)
            ? gateway
            : gateways[address] = new GatewayEndpoint(Context.System, address);

    private void OnConnectCompleted(GatewayEndpoint gateway, GatewayConnectResult dial)
    {
        gateway.IsConnecting = false;
        if (dial is GatewayConnectResult.Failed failed)
        {
            gateway.LastError = failed.Reason;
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
        if (isShuttingDown || view.Self != gateway.Address)
        {
            gateway.LastError = $"its advertised address is {view.Self}";
            line.Dispose();
            return;
        }

        var actor = Self;
        line.LeaseRenewalSeconds = LeaseRenewalPacer.GetIntervalSeconds(linkRequest.Node.Lease);
        line.Send(linkRequest);
        gateway.Connection = line;
        _ = Task.Run(() => ListenAsync(gateway, line, actor));
        OnGatewayView(gateway, view);
    }

    private async Task ListenAsync(GatewayEndpoint gateway, LinkConnection line, IActorRef actor)
    {
        NodeCredentials? checkedBy = null;
        try
        {
            while (true)
            {
                var (message, streamId) = await line.ReadAsync();
                if (contact.Trust?.Current is { } present && !ReferenceEquals(present, checkedBy))
                    checkedBy = line.Peer.Tls!.IsPeerTrusted
                        ? present
                        : throw new InvalidDataException("its certificate is no longer trusted");
                // Apply a trust update before the next read: if it revokes this node, the connection ends.
                if (message is ClusterTrust told)
                    dependencies.ApplyTrust(told);
                actor.Tell(new MessageReceived(gateway, line, message, streamId), ActorRefs.NoSender);
            }
        }
        catch (Exception e)
        {
            line.Dispose();
            var reason = e is InvalidDataException ? e.Message : "the connection was lost";
            actor.Tell(new ConnectionLost(gateway, line, reason), ActorRefs.NoSender);
        }
    }

    private void OnMessageReceived(GatewayEndpoint gateway, object message, LinkStreamId streamId)
    {
        switch (message)
        {
            case GatewayView m:
                OnGatewayView(gateway, m);
                break;
            case LinkAdmitted m:
                OnAdmitted(gateway, m.Ticket);
                break;
            case LinkRefused { IsFinal: true } m:
                ShutDownNode(m.Why);
                break;
            case LinkRefused m:
                CloseConnection(gateway, $"it rejected this node: {m.Why}");
                break;
            case ClusterTrust m:
                if (m.Version > trustRequest.Version)
                    trustRequest.Asker?.Tell(m);
                break;
            case Hello m:
                OnHello(gateway, m);
                break;
            case OrderBatch when gateway != currentSchedulerSession.By:
                break; // Superseded by a hello through another gateway.
            case AskOutput:
                var liveOutput = Context.ActorSelection(dependencies.Executor.Path / LiveOutputActor.Name);
                liveOutput.Tell(message, gateway.GetStreamActorRef(streamId));
                break;
            case LeaveCluster m:
                OnLeaveCluster(m, gateway.GetStreamActorRef(streamId));
                break;
            default:
                dependencies.Executor.Tell(message, gateway.GetStreamActorRef(streamId));
                break;
        }
    }

    private void OnGatewayView(GatewayEndpoint gateway, GatewayView view)
    {
        const string membersOnly = "a scheduler node does not accept links (it may run an earlier release)";
        if (view.Offer == LinkOffer.Later)
            CloseConnection(gateway, "it is not currently in a cluster");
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

    private void OnAdmitted(GatewayEndpoint gateway, long ticket)
    {
        // The ticket identifies one admission to the cluster. A different ticket means that this node was downed since
        // its first admission, so its attempts may have run elsewhere.
        if (linkRequest.Node.Ticket != 0 && linkRequest.Node.Ticket != ticket)
        {
            ShutDownNode("it was removed from the cluster");
            return;
        }

        if (secondsDisconnected >= timeouts.CloseAfterSeconds)
            log.Info("Connected to scheduler node {0}.", gateway.Address);
        linkRequest = linkRequest with { Node = linkRequest.Node with { Ticket = ticket } };
        gateway.IsAdmitted = true;
        hasBeenAdmitted = true;
        secondsDisconnected = 0;
        SetPeers();
    }

    // Each session uses one gateway, so that its orders arrive in sequence.
    private void OnHello(GatewayEndpoint gateway, Hello message)
    {
        var current = (currentSchedulerSession.Term, currentSchedulerSession.Session);
        if ((message.Term, message.Session).CompareTo(current) < 0)
            return;
        currentSchedulerSession = (gateway, message.Term, message.Session);
        lastTrustReport = null;
        linkRequest = linkRequest with { Term = message.Term };
        dependencies.Executor.Tell(message, gateway.GetStreamActorRef(LinkStreamId.Scheduler));
        dependencies.OnReady();
    }

    private void SetPeers()
    {
        // The hash spreads executors over the history nodes.
        var histories = gateways
            .Values.Where(gateway => gateway.IsAdmitted)
            .OrderBy(gateway => StableHash.Compute($"{gateway.Address} {linkRequest.Node.Name}"));
        dependencies.Peers.SetPeers(
            [.. gatewayViews.Gateways.Select(a => GetOrAddGateway(a).Gateway)],
            [.. gatewayViews.JoiningGateways.Select(a => GetOrAddGateway(a).Gateway)],
            [.. histories.Select(gateway => gateway.History)]
        );
    }

    private void CloseConnection(GatewayEndpoint gateway, string why)
    {
        gateway.Connection?.Dispose();
        gateway.Connection = null;
        gateway.IsAdmitted = false;
        gateway.LastError = why;
        gatewayViews.OnConnectionClosed(gateway.Address);
        SetPeers();
    }

    private void OnLeaveCluster(LeaveCluster asked, IActorRef asker)
    {
        log.Info("Leaving the cluster: {0}.", asked.Why);
        asker.Tell(new Departing());
        dependencies.ShutDown(
            asked.Rejoin ? RejoinShutdownReason.Instance : CoordinatedShutdown.ClusterLeavingReason.Instance
        );
    }

    private void SendShutdownNotice(LinkShutdown farewell)
    {
        isShuttingDown = true;
        var open = gateways.Values.Select(gateway => gateway.Connection).OfType<LinkConnection>().ToList();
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
        foreach (var gateway in gateways.Values.ToList())
            CloseConnection(gateway, why);
        dependencies.ShutDown(CoordinatedShutdown.ClusterDowningReason.Instance);
    }

    private sealed record MessageReceived(
        GatewayEndpoint Gateway,
        LinkConnection Connection,
        object Message,
        LinkStreamId StreamId
    );

    private sealed record ConnectionLost(GatewayEndpoint Gateway, LinkConnection Connection, string Reason);
}

/// <summary>The executor and callbacks that a link serves.</summary>
/// <param name="OnReady">Called when a scheduler connects.</param>
/// <param name="ShutDown">Shuts the node down.</param>
/// <param name="ApplyTrust">Applies a trust update. It may write files.</param>
internal sealed record UplinkDependencies(
    IActorRef Executor,
    LinkedPeers Peers,
    Action OnReady,
    Action<CoordinatedShutdown.Reason> ShutDown,
    Action<ClusterTrust> ApplyTrust
);

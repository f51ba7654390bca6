using Dcron.Actors.Nodes;
using Dcron.Actors.Remoting;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Links.Gateway;

/// <summary>Owns a gateway's executor sessions and their connections, from greeting to close.</summary>
internal sealed class ExecutorConnections(
    ActorSystem system,
    IActorRef self,
    DcronSettings settings,
    RegistryReplica replica,
    MessageRelay relay,
    TrustRelay trustRelay,
    RefusalLog refusalLog,
    Action scheduleReport,
    TimeProvider clock,
    IBootClock bootClock
)
{
    private readonly Cluster cluster = Cluster.Get(system);
    private readonly LinkTimeouts timeouts = LinkDefaults.GetTimeouts(system);
    private readonly Dictionary<Incarnation, ExecutorSession> sessions = [];

    /// <summary>Each connection's session, which is null until the executor identifies itself.</summary>
    private readonly Dictionary<LinkConnection, ExecutorSession?> connections = [];

    private long restartedAt;
    private HashSet<string?> memberNames = [];
    private GatewayView gatewayView = GatewayViewBuilder.Build(Cluster.Get(system), replica.Term, replica.Registry);

    public NameClashes NameClashes => field ??= new NameClashes(timeouts);

    public IEnumerable<LinkConnection> OpenConnections => connections.Keys;

    /// <summary>The link requests of connected executors that have not been admitted yet.</summary>
    public IEnumerable<LinkCall> PendingLinkRequests =>
        sessions.Values.Where(s => s is { Connection: not null, IsAdmitted: false }).Select(s => s.LinkRequest);

    private Func<Incarnation, string?> NodeNameLookup =>
        field ??= process =>
            replica.Registry.Nodes.GetValueOrDefault(process)?.Name
            ?? cluster
                .State.Members.Where(m => m.UniqueAddress.Uid == process.Value)
                .Select(m => NodeRoles.DecodeName(m.Roles) ?? "")
                .FirstOrDefault();

    private Func<string, bool> IsNameInUse =>
        field ??= name =>
            memberNames.Contains(name)
            || (
                replica.Registry.AdmittedByName.TryGetValue(name, out var node)
                && FindResponsiveSession(node.Process) is not null
            );

    public void AcceptConnection(PeerSocket peer)
    {
        var line = new LinkConnection(peer);
        connections[line] = null;
        trustRelay.Add(line);
        _ = Task.Run(() => ListenAsync(line));
        SendGatewayView(line);
        // The certificate may have been revoked since the handshake.
        if (peer.Tls is { IsPeerTrusted: false })
            CloseConnection(line);
    }

    // Runs outside the gateway actor, so it must not use the dictionaries above.
    private async Task ListenAsync(LinkConnection line)
    {
        try
        {
            while (true)
            {
                var (message, streamId) = await line.ReadAsync(NodeRoles.Executor);
                if (
                    relay.FindSession(line) is not { } caller
                    || !IsValid(caller.LinkRequest.Node, message)
                    || !relay.TryRelayFromExecutor(caller, message, streamId)
                )
                    self.Tell(new MessageReceived(line, message, streamId), ActorRefs.NoSender);
            }
        }
        catch (Exception e)
        {
            line.Dispose();
            self.Tell(new ConnectionLost(line, (e as InvalidDataException)?.Message), ActorRefs.NoSender);
        }
    }

    private void SendGatewayView(LinkConnection line)
    {
        line.Send(gatewayView);
        if (gatewayView.Offer is LinkOffer.Later or LinkOffer.MembersOnly)
            CloseConnection(line);
    }

    /// <summary>Handles a link request, and validates any other message.</summary>
    /// <returns>The sender's session if the message should be dispatched, otherwise null.</returns>
    public ExecutorSession? ScreenIncomingMessage(LinkConnection line, object message)
    {
        if (!connections.TryGetValue(line, out var caller))
            return null;
        if (caller is null && message is LinkCall call)
            HandleLinkRequest(line, call);
        if (caller is not { IsAdmitted: true, LinkRequest.Node: var node })
            return null;
        if (IsValid(node, message))
            return caller;
        if (WhyInvalidTags(message) is { } why)
            RefuseLink(line, new LinkRefused(why, IsFinal: false));
        else
            refusalLog.Warn(
                $"Rejected a message from node {node.Name} ({message.GetType().Name}): it impersonates another node"
            );
        return null;
    }

    private bool IsValid(LinkedNode sender, object message) =>
        PeerAuthorization.RefersOnlyToSender(message, sender.Name, sender.Process, NodeNameLookup)
        && WhyInvalidTags(message) is null;

    private static string? WhyInvalidTags(object message) =>
        ((message as PulseRequest)?.Profile ?? (message as LedgerReport)?.Profile) is { } reloaded
            ? LinkAdmissionRules.WhyInvalidTags(reloaded.Tags)
            : null;

    public void OnExecutorShutdown(LinkConnection line, ExecutorSession caller, LinkShutdown shutdown)
    {
        var absence = new Absence(caller.LinkRequest.Node.Process, shutdown.StoppedBy, HasLeft: true);
        caller.TerminationProof = (absence, bootClock.ElapsedMilliseconds);
        CloseConnection(line);
    }

    private void HandleLinkRequest(LinkConnection line, LinkCall call)
    {
        // Use the connection's source address, not the claimed one, so that this node never probes another machine.
        var port = new IPEndPoint(line.Peer.RemoteIpAddress, call.Port);
        var node = call.Node with { Address = port.ToString() };
        var caller = sessions.GetValueOrDefault(node.Process);
        var known = replica.Registry.Nodes.GetValueOrDefault(node.Process) ?? caller?.LinkRequest.Node ?? node;
        var isAnother = known.Name != node.Name;
        var why = isAnother
            ? "it impersonates another node"
            : LinkAdmissionRules.WhyInvalidNode(node, line.Peer.Tls?.PeerIdentity);
        if (why is not null)
        {
            RefuseLink(line, new LinkRefused(why, IsFinal: false));
            return;
        }

        if (caller?.Connection is { } earlier)
            CloseConnection(earlier);
        line.LeaseRenewalSeconds = LeaseRenewalPacer.GetIntervalSeconds(node.Lease);
        connections[line] = sessions[node.Process] = caller ??= new ExecutorSession(system, self.Path, call);
        caller.LinkRequest = call with { Node = node };
        caller.Connection = line;
        caller.LastRequestAt = bootClock.ElapsedMilliseconds;
        caller.TerminationProof = null;
        caller.VerifiedLivenessPort = null;
        AdmitOrRefuse(caller);
        scheduleReport();
        if (settings.FastCrashDetection && call.Port != 0 && caller.Connection is not null)
            _ = LivenessPort
                .IsOwnedByAsync(node.Process, port, clock)
                .PipeTo(self, success: isIts => new PortVerified(caller, isIts ? port : null));
    }

    public void AdmitOrRefuseSessions()
    {
        foreach (var caller in sessions.Values)
            AdmitOrRefuse(caller);
    }

    private void AdmitOrRefuse(ExecutorSession caller)
    {
        if (caller.Connection is not { } line)
            return;
        var node = caller.LinkRequest.Node;
        if (
            LinkAdmissionRules.CheckAgainstRegistry(node, replica.Registry, caller.IsAdmitted, IsNameInUse) is
            { } refusal
        )
        {
            if (refusal == LinkAdmissionRules.CreateNameTakenRefusal(node.Name))
                NameClashes.RecordRefusal(node.Name, line.Peer.RemoteIpAddress.ToString());
            RefuseLink(line, refusal);
            return;
        }

        var mayAdmit = !caller.IsAdmitted && caller.LinkRequest.Term <= replica.Term;
        if (mayAdmit && replica.Registry.Nodes.TryGetValue(node.Process, out var listed))
        {
            caller.IsAdmitted = true;
            relay.Admit(line, caller, new LinkAdmitted(listed.Ticket));
        }
    }

    private void RefuseLink(LinkConnection line, LinkRefused refusal)
    {
        if (!refusal.IsFinal)
            LogRejection(line, refusal.Why);
        // Send the trust data, so that a revoked node knows that restarting will not help.
        trustRelay.SendTrustExcerpt(line);
        line.Send(refusal);
        CloseConnection(line);
    }

    private void LogRejection(LinkConnection line, string why)
    {
        var name = line.Peer.Tls?.PeerIdentity.Name
            ?? connections.GetValueOrDefault(line)?.LinkRequest.Node.Name
            ?? "a node";
        refusalLog.Warn($"Rejected a link from {name} ({line.Peer.RemoteIpAddress}): {why}");
    }

    private void CloseConnection(LinkConnection line)
    {
        relay.Remove(line);
        trustRelay.Remove(line);
        _ = line.CloseAsync(clock);
        if (!connections.Remove(line, out var caller) || caller is null)
            return;
        caller.Connection = null;
        caller.IsAdmitted = false;
        scheduleReport();
    }

    public void OnConnectionLost(ConnectionLost broken)
    {
        if (!connections.TryGetValue(broken.Connection, out var caller))
            return;
        if (broken.ProtocolViolation is { } fault)
            LogRejection(broken.Connection, fault);
        CloseConnection(broken.Connection);
        if (caller is not { VerifiedLivenessPort: { } port, LinkRequest: var call })
            return;
        _ = new PortProbe(clock)
            .ProbeForRefusalTimeAsync(port.Address.ToString(), port.Port)
            .PipeTo(
                self,
                success: since => new PortProbed(caller, call, since),
                failure: _ => new PortProbed(caller, call, null)
            );
    }

    public void OnLivenessPortProbed(PortProbed probed)
    {
        // Ignore the probe if the port was not refused, or if the executor has reconnected since the probe began, which
        // proves that it is alive.
        var caller = probed.Session;
        if (probed.RefusedSince is not { } since || !ReferenceEquals(caller.LinkRequest, probed.LinkRequest))
            return;
        var process = caller.LinkRequest.Node.Process;
        var measured = caller.ClockOffset is { } offset
            ? new ClockOffsetMeasured(process, offset, caller.LastLeaseRequest?.RoundTrip)
            : null;
        var absence = new Absence(process, CrashDetector.EstimateStopTime(since, measured));
        caller.TerminationProof = (absence, bootClock.ElapsedMilliseconds);
        scheduleReport();
    }

    public Absence GetAbsenceReport(Incarnation process) =>
        sessions.GetValueOrDefault(process)?.TerminationProof is var (proof, at)
        && (proof.HasLeft || bootClock.ElapsedMilliseconds - at < CrashVotes.VoteLifetime.TotalMilliseconds)
            ? proof
            : new Absence(process)
            {
                LeaseAge = GetLeaseAge(process),
                ExecutorClock = FindSession(process)?.ClockAtBoot?.AddMilliseconds(bootClock.ElapsedMilliseconds),
            };

    /// <summary>An earlier instance of the gateway may have confirmed any lease until now.</summary>
    public void RecordRestart() => restartedAt = bootClock.ElapsedMilliseconds;

    // Without a session or a restart, this process has confirmed no lease since the machine booted.
    private TimeSpan GetLeaseAge(Incarnation process) =>
        TimeSpan.FromMilliseconds(bootClock.ElapsedMilliseconds - (FindSession(process)?.LastRequestAt ?? restartedAt));

    public ExecutorSession? FindSession(Incarnation process) => sessions.GetValueOrDefault(process);

    public ExecutorSession? FindResponsiveSession(Incarnation process) =>
        sessions.TryGetValue(process, out var caller)
        && caller.IsAdmitted
        && caller.Connection?.HeartbeatOverdueSeconds <= timeouts.UnavailableAfterSeconds
            ? caller
            : null;

    // Sends executors the current scheduler nodes from gossip, whose confirmations their leases need.
    public void RefreshGatewayView()
    {
        memberNames = [.. cluster.State.Members.Select(m => NodeRoles.DecodeName(m.Roles))];
        var seen = GatewayViewBuilder.Build(cluster, replica.Term, replica.Registry);
        if (GatewayViewBuilder.AreEquivalent(seen, gatewayView))
            return;
        gatewayView = seen;
        foreach (var line in connections.Keys.ToList())
            SendGatewayView(line);
    }

    public void CheckConnectionsAndPruneSessions(Action<Incarnation> onSessionRemoved)
    {
        foreach (var line in connections.Keys)
            line.CheckLivenessAndSendHeartbeat(timeouts.CloseAfterSeconds);
        foreach (var (process, caller) in sessions)
        {
            if (caller.Connection is not null || replica.Registry.Nodes.ContainsKey(process))
                continue;
            sessions.Remove(process);
            onSessionRemoved(process);
        }

        NameClashes.Tick();
    }

    internal sealed record MessageReceived(LinkConnection Connection, object Message, LinkStreamId StreamId);

    /// <param name="ProtocolViolation">Null if the connection just ended.</param>
    internal sealed record ConnectionLost(LinkConnection Connection, string? ProtocolViolation);

    internal sealed record PortVerified(ExecutorSession Session, IPEndPoint? LivenessEndpoint);

    internal sealed record PortProbed(ExecutorSession Session, LinkCall LinkRequest, DateTimeOffset? RefusedSince);
}

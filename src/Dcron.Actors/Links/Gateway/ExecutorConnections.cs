using System.Net;
using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Settings;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Links.Gateway;

/// <summary>Owns a gateway's executor sessions and their connections, from greeting to close.</summary>
internal sealed class ExecutorConnections(
    ActorSystem system,
    IActorRef self,
    DcronSettings settings,
    RegistryReplica replica,
    TrustRelay trust,
    RefusalLog refusals,
    Action scheduleReport,
    TimeProvider clock,
    IBootClock boot
)
{
    private readonly Cluster cluster = Cluster.Get(system);
    private readonly LinkTimeouts timeouts = LinkDefaults.GetTimeouts(system);
    private readonly Dictionary<Incarnation, ExecutorSession> sessions = [];

    /// <summary>Each connection's session, which is null until the executor identifies itself.</summary>
    private readonly Dictionary<LinkConnection, ExecutorSession?> connections = [];

    private HashSet<string?> memberNames = [];
    private GatewayView view = GatewayViewBuilder.Build(Cluster.Get(system), replica.Term, replica.Registry);

    public NameClashes NameClashes => field ??= new NameClashes(timeouts);

    public IEnumerable<LinkConnection> Open => connections.Keys;

    /// <summary>The link requests of connected executors that have not been admitted yet.</summary>
    public IEnumerable<LinkCall> PendingCalls =>
        sessions
            .Values.Where(caller => caller is { Connection: not null, IsAdmitted: false })
            .Select(caller => caller.Call);

    private Func<Incarnation, string?> NodeNameLookup =>
        field ??= process =>
            replica.Registry.Nodes.GetValueOrDefault(process)?.Name
            ?? cluster
                .State.Members.Where(m => m.UniqueAddress.Uid == process.Value)
                .Select(m => NodeRoles.NameOf(m.Roles) ?? "")
                .FirstOrDefault();

    private Func<string, bool> IsNameInUse =>
        field ??= name =>
            memberNames.Contains(name)
            || (
                replica.Registry.Admitted.TryGetValue(name, out var node)
                && FindResponsiveSession(node.Process) is not null
            );

    public void AcceptConnection(PeerSocket peer)
    {
        var line = new LinkConnection(peer);
        connections[line] = null;
        _ = Task.Run(() => ListenAsync(line, self));
        Greet(line);
        // The certificate may have been revoked since the handshake.
        if (peer.Tls is { IsTrusted: false })
            Close(line);
    }

    private static async Task ListenAsync(LinkConnection line, IActorRef hub)
    {
        try
        {
            while (true)
            {
                var (message, lane) = await line.ReadAsync(NodeRoles.Executor);
                hub.Tell(new MessageReceived(line, message, lane), ActorRefs.NoSender);
            }
        }
        catch (Exception e)
        {
            line.Dispose();
            hub.Tell(new ConnectionLost(line, (e as InvalidDataException)?.Message), ActorRefs.NoSender);
        }
    }

    private void Greet(LinkConnection line)
    {
        line.Send(view);
        if (view.Offer is LinkOffer.Later or LinkOffer.MembersOnly)
            Close(line);
    }

    /// <summary>Handles a link request, and validates any other message.</summary>
    /// <returns>The sender's session if the message should be dispatched, otherwise null.</returns>
    public ExecutorSession? Receive(LinkConnection line, object message)
    {
        if (!connections.TryGetValue(line, out var caller))
            return null;
        if (caller is null && message is LinkCall call)
            HandleLinkCall(line, call);
        if (caller is not { IsAdmitted: true, Call.Node: var node })
            return null;
        if (!PeerAuthorization.RefersOnlyToSender(message, node.Name, node.Process, NodeNameLookup))
        {
            refusals.Warn(
                $"Rejected a message from node {node.Name} ({message.GetType().Name}): it impersonates another node"
            );
            return null;
        }

        if (
            ((message as PulseRequest)?.Profile ?? (message as LedgerReport)?.Profile) is { } reloaded
            && LinkAdmissionRules.WhyInvalidTags(reloaded.Tags) is { } why
        )
        {
            Refuse(line, new LinkRefused(why, IsFinal: false));
            return null;
        }

        return caller;
    }

    public void OnShutdown(LinkConnection line, ExecutorSession caller, LinkShutdown shutdown)
    {
        caller.Termination = (
            new Absence(caller.Call.Node.Process, shutdown.StoppedBy, HasLeft: true),
            boot.Milliseconds
        );
        Close(line);
    }

    private void HandleLinkCall(LinkConnection line, LinkCall call)
    {
        // Use the connection's source address, not the claimed one, so that this node never probes another machine.
        var port = new IPEndPoint(line.Peer.Host, call.Port);
        var node = call.Node with { Address = port.ToString() };
        var caller = sessions.GetValueOrDefault(node.Process);
        var isAnother =
            (replica.Registry.Nodes.GetValueOrDefault(node.Process) ?? caller?.Call.Node ?? node).Name != node.Name;
        if (
            (
                isAnother
                    ? "it impersonates another node"
                    : LinkAdmissionRules.WhyInvalidNode(node, line.Peer.Tls?.Peer)
            ) is
            { } why
        )
        {
            Refuse(line, new LinkRefused(why, IsFinal: false));
            return;
        }

        if (caller?.Connection is { } earlier)
            Close(earlier);
        line.PulseIntervalSeconds = LeaseRenewalPacer.GetIntervalSeconds(node.Lease);
        connections[line] = sessions[node.Process] = caller ??= new ExecutorSession(system, self.Path, call);
        caller.Call = call with { Node = node };
        caller.Connection = line;
        caller.Termination = null;
        caller.VerifiedPort = null;
        AdmitOrRefuse(caller);
        scheduleReport();
        if (settings.FastCrashDetection && call.Port != 0 && caller.Connection is not null)
            _ = LivenessPort
                .IsOwnedByAsync(node.Process, port, clock)
                .PipeTo(self, success: isIts => new PortVerified(caller, isIts ? port : null));
    }

    public void ReviewAdmissions()
    {
        foreach (var caller in sessions.Values)
            AdmitOrRefuse(caller);
    }

    private void AdmitOrRefuse(ExecutorSession caller)
    {
        if (caller.Connection is not { } line)
            return;
        if (
            LinkAdmissionRules.CheckAgainstRegistry(
                caller.Call.Node,
                replica.Registry,
                caller.IsAdmitted,
                IsNameInUse
            ) is
            { } refusal
        )
        {
            if (refusal == LinkAdmissionRules.CreateNameTakenRefusal(caller.Call.Node.Name))
                NameClashes.RecordRefusal(caller.Call.Node.Name, line.Peer.Host.ToString());
            Refuse(line, refusal);
        }
        else if (
            !caller.IsAdmitted
            && caller.Call.Term <= replica.Term
            && replica.Registry.Nodes.TryGetValue(caller.Call.Node.Process, out var listed)
        )
        {
            caller.IsAdmitted = true;
            line.Send(new LinkAdmitted(listed.Ticket));
        }
    }

    private void Refuse(LinkConnection line, LinkRefused refusal)
    {
        if (!refusal.IsFinal)
            LogRejection(line, refusal.Why);
        // Send the trust data, so that a revoked node knows that restarting will not help.
        trust.SendExcerpt(line);
        line.Send(refusal);
        Close(line);
    }

    private void LogRejection(LinkConnection line, string why)
    {
        var name = line.Peer.Tls?.Peer.Name ?? connections.GetValueOrDefault(line)?.Call.Node.Name ?? "a node";
        refusals.Warn($"Rejected a link from {name} ({line.Peer.Host}): {why}");
    }

    private void Close(LinkConnection line)
    {
        _ = line.CloseAsync(clock);
        if (!connections.Remove(line, out var caller) || caller is null)
            return;
        caller.Connection = null;
        caller.IsAdmitted = false;
        scheduleReport();
    }

    public void OnConnectionLost(ConnectionLost broken)
    {
        if (!connections.TryGetValue(broken.Line, out var caller))
            return;
        if (broken.Fault is { } fault)
            LogRejection(broken.Line, fault);
        Close(broken.Line);
        if (caller is not { VerifiedPort: { } port, Call: var call })
            return;
        _ = new PortProbe(clock)
            .RefusedSinceAsync(port.Address.ToString(), port.Port)
            .PipeTo(
                self,
                success: since => new PortProbed(caller, call, since),
                failure: _ => new PortProbed(caller, call, null)
            );
    }

    public void OnProbed(PortProbed probed)
    {
        // If the executor has reconnected since the probe began, it was still alive.
        if (probed is not { RefusedSince: { } since, Caller: var caller } || !ReferenceEquals(caller.Call, probed.Call))
            return;
        var process = caller.Call.Node.Process;
        var measured = caller.ClockOffset is { } offset
            ? new NodeClock(process, offset, caller.LastPulse?.RoundTrip)
            : null;
        caller.Termination = (new Absence(process, CrashDetector.EstimateStopTime(since, measured)), boot.Milliseconds);
        scheduleReport();
    }

    public Absence GetAbsence(Incarnation process) =>
        sessions.GetValueOrDefault(process)?.Termination is var (proof, at)
        && (proof.HasLeft || boot.Milliseconds - at < CrashVotes.VoteLifetime.TotalMilliseconds)
            ? proof
            : new Absence(process);

    public ExecutorSession? FindSession(Incarnation process) => sessions.GetValueOrDefault(process);

    public ExecutorSession? FindResponsiveSession(Incarnation process) =>
        sessions.TryGetValue(process, out var caller)
        && caller.IsAdmitted
        && caller.Connection?.SilentSeconds <= timeouts.Silent
            ? caller
            : null;

    public void ForwardToExecutor(Incarnation to, long ofTerm, object order, IActorRef sender)
    {
        if (ofTerm != replica.Term || !sessions.TryGetValue(to, out var caller) || !caller.IsAdmitted)
            return;
        caller.Scheduler = sender;
        try
        {
            caller.Connection?.Send(order, Lane.Scheduler);
        }
        catch (Exception e)
        {
            // One bad message must not crash the gateway and close all other connections.
            refusals.Warn($"{order.GetType().Name} for node {caller.Call.Node.Name} cannot be serialized: {e.Message}");
        }
    }

    // Sends executors the current scheduler nodes from gossip, whose confirmations their leases need.
    public void RefreshView()
    {
        memberNames = [.. cluster.State.Members.Select(m => NodeRoles.NameOf(m.Roles))];
        var seen = GatewayViewBuilder.Build(cluster, replica.Term, replica.Registry);
        if (GatewayViewBuilder.AreEquivalent(seen, view))
            return;
        view = seen;
        foreach (var line in connections.Keys.ToList())
            Greet(line);
    }

    public void Tick(Action<Incarnation> onSessionRemoved)
    {
        foreach (var line in connections.Keys)
            line.Tick(timeouts.Broken);
        foreach (var (process, caller) in sessions)
        {
            if (caller.Connection is not null || replica.Registry.Nodes.ContainsKey(process))
                continue;
            sessions.Remove(process);
            onSessionRemoved(process);
        }

        NameClashes.Tick();
    }

    internal sealed record MessageReceived(LinkConnection Line, object Message, Lane Lane);

    /// <param name="Fault">Null if the connection just ended.</param>
    internal sealed record ConnectionLost(LinkConnection Line, string? Fault);

    internal sealed record PortVerified(ExecutorSession Caller, IPEndPoint? Port);

    internal sealed record PortProbed(ExecutorSession Caller, LinkCall Call, DateTimeOffset? RefusedSince);
}

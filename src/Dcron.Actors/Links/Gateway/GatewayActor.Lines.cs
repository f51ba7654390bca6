using System.Net;
using Akka.Actor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;

namespace Dcron.Actors.Links.Gateway;

// The lifecycle of a connection, from greeting to close.
internal sealed partial class GatewayActor
{
    /// <summary>Each connection's session, which is null until the executor identifies itself.</summary>
    private readonly Dictionary<LinkConnection, ExecutorSession?> connections = [];

    private Func<Incarnation, string?> NodeNameLookup =>
        field ??= process =>
            registry.Nodes.GetValueOrDefault(process)?.Name
            ?? cluster
                .State.Members.Where(m => m.UniqueAddress.Uid == process.Value)
                .Select(m => NodeRoles.NameOf(m.Roles) ?? "")
                .FirstOrDefault();

    private Func<string, bool> IsNameInUse =>
        field ??= name =>
            memberNames.Contains(name)
            || (registry.Admitted.TryGetValue(name, out var node) && FindResponsiveSession(node.Process) is not null);

    private void AcceptConnection(PeerSocket peer)
    {
        var line = new LinkConnection(peer);
        var hub = Self;
        connections[line] = null;
        _ = Task.Run(() => ListenAsync(line, hub));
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

    private void OnMessageReceived(MessageReceived heard)
    {
        var (line, message, lane) = heard;
        if (!connections.TryGetValue(line, out var caller))
            return;
        if (caller is null && message is LinkCall call)
            HandleLinkCall(line, call);
        if (caller is not { IsAdmitted: true, Call.Node: var node })
            return;
        if (!PeerAuthorization.RefersOnlyToSender(message, node.Name, node.Process, NodeNameLookup))
        {
            refusals.Warn(
                $"Rejected a message from node {node.Name} ({message.GetType().Name}): it impersonates another node"
            );
            return;
        }

        if (
            ((message as PulseRequest)?.Profile ?? (message as LedgerReport)?.Profile) is { } reloaded
            && LinkAdmissionRules.WhyInvalidTags(reloaded.Tags) is { } why
        )
        {
            Refuse(line, new LinkRefused(why, IsFinal: false));
            return;
        }

        switch (lane, message)
        {
            case (Lane.Scheduler, ExecutorMessage):
                caller.Scheduler.Tell(message);
                break;
            case (Lane.History, _):
                dependencies.History.Tell(message, caller.HistoryReplyTo);
                break;
            case (Lane.Hub, PulseRequest m):
                HandleLeaseRequest(caller, m);
                break;
            case (Lane.Hub, TrustReport m):
                OnTrustReport(line, m);
                break;
            case (Lane.Hub, LinkShutdown m):
                caller.Termination = (new Absence(node.Process, m.StoppedBy, HasLeft: true), boot.Milliseconds);
                Close(line);
                break;
            default:
                caller.TakeAsker(lane)?.Tell(message);
                break;
        }
    }

    private void HandleLinkCall(LinkConnection line, LinkCall call)
    {
        // Use the connection's source address, not the claimed one, so that this node never probes another machine.
        var port = new IPEndPoint(line.Peer.Host, call.Port);
        var node = call.Node with { Address = port.ToString() };
        var caller = sessions.GetValueOrDefault(node.Process);
        var isAnother = (registry.Nodes.GetValueOrDefault(node.Process) ?? caller?.Call.Node ?? node).Name != node.Name;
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
        connections[line] = sessions[node.Process] = caller ??= new ExecutorSession(Context.System, Self.Path, call);
        caller.Call = call with { Node = node };
        caller.Connection = line;
        caller.Termination = null;
        caller.VerifiedPort = null;
        AdmitOrRefuse(caller);
        ScheduleReport();
        if (settings.FastCrashDetection && call.Port != 0 && caller.Connection is not null)
            _ = LivenessPort
                .IsOwnedByAsync(node.Process, port, clock)
                .PipeTo(Self, success: isIts => new PortVerified(caller, isIts ? port : null));
    }

    private void AdmitOrRefuse(ExecutorSession caller)
    {
        if (caller.Connection is not { } line)
            return;
        if (
            LinkAdmissionRules.CheckAgainstRegistry(caller.Call.Node, registry, caller.IsAdmitted, IsNameInUse) is
            { } refusal
        )
        {
            if (refusal == LinkAdmissionRules.CreateNameTakenRefusal(caller.Call.Node.Name))
                clashes.RecordRefusal(caller.Call.Node.Name, line.Peer.Host.ToString());
            Refuse(line, refusal);
        }
        else if (
            !caller.IsAdmitted
            && caller.Call.Term <= term
            && registry.Nodes.TryGetValue(caller.Call.Node.Process, out var listed)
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
        if (dependencies.Trust is { } trust)
            line.Send(GetExcerpts(trust).ForNode(line.Peer.Tls!.Peer.Name));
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
        ScheduleReport();
    }

    private void OnConnectionLost(ConnectionLost broken)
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
                Self,
                success: since => new PortProbed(caller, call, since),
                failure: _ => new PortProbed(caller, call, null)
            );
    }

    private void OnProbed(PortProbed probed)
    {
        // If the executor has reconnected since the probe began, it was still alive.
        if (probed is not { RefusedSince: { } since, Caller: var caller } || !ReferenceEquals(caller.Call, probed.Call))
            return;
        var process = caller.Call.Node.Process;
        var measured = caller.ClockOffset is { } offset
            ? new NodeClock(process, offset, caller.LastPulse?.RoundTrip)
            : null;
        caller.Termination = (new Absence(process, CrashDetector.EstimateStopTime(since, measured)), boot.Milliseconds);
        ScheduleReport();
    }

    private Absence GetAbsence(Incarnation process) =>
        sessions.GetValueOrDefault(process)?.Termination is var (proof, at)
        && (proof.HasLeft || boot.Milliseconds - at < CrashVotes.VoteLifetime.TotalMilliseconds)
            ? proof
            : new Absence(process);

    private sealed record MessageReceived(LinkConnection Line, object Message, Lane Lane);

    /// <param name="Fault">The peer's protocol violation, or null if the connection just ended.</param>
    private sealed record ConnectionLost(LinkConnection Line, string? Fault);

    private sealed record PortVerified(ExecutorSession Caller, IPEndPoint? Port);

    private sealed record PortProbed(ExecutorSession Caller, LinkCall Call, DateTimeOffset? RefusedSince);
}

using System.Net;
using Akka.Actor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Core.Executor;
using Dcron.Core.Links;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Links.Gateway;

// The lifecycle of a connection, from greeting to close.
internal sealed partial class GatewayActor
{
    /// <summary>Each connection's session, which is null until the executor identifies itself.</summary>
    private readonly Dictionary<LinkConnection, ExecutorSession?> lines = [];

    private Func<Incarnation, string?> NameOf => field ??= process => roll.Nodes.GetValueOrDefault(process)?.Name
        ?? cluster.State.Members.Where(m => m.UniqueAddress.Uid == process.Value).Select(m => NodeRoles.NameOf(m.Roles) ?? "").FirstOrDefault();

    private Func<string, bool> IsThere => field ??= name =>
        memberNames.Contains(name) || (roll.Admitted.TryGetValue(name, out var node) && HeardOf(node.Process) is not null);

    private void Open(PeerSocket peer)
    {
        var (line, hub) = (new LinkConnection(peer), Self);
        lines[line] = null;
        _ = Task.Run(() => ListenAsync(line, hub));
        Greet(line);
        // The certificate may have been revoked since the handshake.
        if (peer.Tls is { IsTrusted: false }) Close(line);
    }

    private static async Task ListenAsync(LinkConnection line, IActorRef hub)
    {
        try
        {
            while (true)
            {
                var (message, lane) = await line.ReadAsync(NodeRoles.Executor);
                hub.Tell(new Heard(line, message, lane), ActorRefs.NoSender);
            }
        }
        catch (Exception e)
        {
            line.Dispose();
            hub.Tell(new Broken(line, (e as InvalidDataException)?.Message), ActorRefs.NoSender);
        }
    }

    private void Greet(LinkConnection line)
    {
        line.Send(view);
        if (view.Offer is LinkOffer.Later or LinkOffer.MembersOnly) Close(line);
    }

    private void OnHeard(Heard heard)
    {
        var (line, message, lane) = heard;
        if (!lines.TryGetValue(line, out var caller)) return;
        if (caller is null && message is LinkCall call) Meet(line, call);
        if (caller is not { IsAdmitted: true, Call.Node: var node }) return;
        if (!PeerAuthorization.IsOfItself(message, node.Name, node.Process, NameOf))
        {
            refusals.Warn($"Rejected a message from node {node.Name} ({message.GetType().Name}): it impersonates another node");
            return;
        }

        if (((message as PulseRequest)?.Profile ?? (message as LedgerReport)?.Profile) is { } reloaded && CallRules.RefuseTags(reloaded.Tags) is { } why)
        {
            Refuse(line, new LinkRefused(why, IsFinal: false));
            return;
        }

        switch (lane, message)
        {
            case (Lane.Scheduler, ExecutorMessage): caller.Scheduler.Tell(message); break;
            case (Lane.History, _): neighbours.History.Tell(message, caller.ForHistory); break;
            case (Lane.Hub, PulseRequest m): Confirm(caller, m); break;
            case (Lane.Hub, TrustReport m): OnTrustReport(line, m); break;
            case (Lane.Hub, LinkShutdown m): caller.End = (new Absence(node.Process, m.StoppedBy, HasLeft: true), boot.Milliseconds); Close(line); break;
            default: caller.TakeAsker(lane)?.Tell(message); break;
        }
    }

    private void Meet(LinkConnection line, LinkCall call)
    {
        // Use the connection's source address, not the claimed one, so that this node never probes another machine.
        var port = new IPEndPoint(line.Peer.Host, call.Port);
        var node = call.Node with { Address = port.ToString() };
        var caller = callers.GetValueOrDefault(node.Process);
        var isAnother = (roll.Nodes.GetValueOrDefault(node.Process) ?? caller?.Call.Node ?? node).Name != node.Name;
        if ((isAnother ? "it impersonates another node" : CallRules.RefuseCaller(node, line.Peer.Tls?.Peer)) is { } why)
        {
            Refuse(line, new LinkRefused(why, IsFinal: false));
            return;
        }

        if (caller?.Line is { } earlier) Close(earlier);
        line.Pace = PulsePace.SecondsFor(node.Warrant);
        lines[line] = callers[node.Process] = caller ??= new ExecutorSession(Context.System, Self.Path, call);
        (caller.Call, caller.Line, caller.End, caller.Port) = (call with { Node = node }, line, null, null);
        Judge(caller);
        NoteNews();
        if (settings.DeathCertificate && call.Port != 0 && caller.Line is not null)
            _ = LivenessPort.IsOfAsync(node.Process, port, clock).PipeTo(Self, success: isIts => new PortShown(caller, isIts ? port : null));
    }

    private void Judge(ExecutorSession caller)
    {
        if (caller.Line is not { } line) return;
        if (CallRules.Refuse(caller.Call.Node, roll, caller.IsAdmitted, IsThere) is { } refusal)
        {
            if (refusal == CallRules.NameTaken(caller.Call.Node.Name)) clashes.NoteRefusal(caller.Call.Node.Name, line.Peer.Host.ToString());
            Refuse(line, refusal);
        }
        else if (!caller.IsAdmitted && caller.Call.Term <= term && roll.Nodes.TryGetValue(caller.Call.Node.Process, out var listed))
        {
            caller.IsAdmitted = true;
            line.Send(new LinkAdmitted(listed.Ticket));
        }
    }

    private void Refuse(LinkConnection line, LinkRefused refusal)
    {
        if (!refusal.IsFinal) Warn(line, refusal.Why);
        // Send the trust data, so that a revoked node knows that restarting will not help.
        if (neighbours.Trust is { } trust) line.Send(ExcerptsOf(trust).For(line.Peer.Tls!.Peer.Name));
        line.Send(refusal);
        Close(line);
    }

    private void Warn(LinkConnection line, string why)
    {
        var name = line.Peer.Tls?.Peer.Name ?? lines.GetValueOrDefault(line)?.Call.Node.Name ?? "a node";
        refusals.Warn($"Rejected a link from {name} ({line.Peer.Host}): {why}");
    }

    private void Close(LinkConnection line)
    {
        _ = line.CloseAsync(clock);
        if (!lines.Remove(line, out var caller) || caller is null) return;
        (caller.Line, caller.IsAdmitted) = (null, false);
        NoteNews();
    }

    private void OnBroken(Broken broken)
    {
        if (!lines.TryGetValue(broken.Line, out var caller)) return;
        if (broken.Fault is { } fault) Warn(broken.Line, fault);
        Close(broken.Line);
        if (caller is not { Port: { } port, Call: var call }) return;
        _ = new PortProbe(clock).RefusedSinceAsync(port.Address.ToString(), port.Port)
            .PipeTo(Self, success: since => new PortProbed(caller, call, since), failure: _ => new PortProbed(caller, call, null));
    }

    private void OnProbed(PortProbed probed)
    {
        // If the executor has reconnected since the probe began, it was still alive.
        if (probed is not { RefusedSince: { } since, Caller: var caller } || !ReferenceEquals(caller.Call, probed.Call)) return;
        var process = caller.Call.Node.Process;
        var measured = caller.ClockOffset is { } offset ? new NodeClock(process, offset, caller.LastPulse?.RoundTrip) : null;
        caller.End = (new Absence(process, CrashDetector.StoppedBy(since, measured)), boot.Milliseconds);
        NoteNews();
    }

    private Absence AbsenceOf(Incarnation process) =>
        callers.GetValueOrDefault(process)?.End is var (proof, at) && (proof.HasLeft || boot.Milliseconds - at < CrashVotes.Counts.TotalMilliseconds)
            ? proof
            : new Absence(process);

    private sealed record Heard(LinkConnection Line, object Message, Lane Lane);

    /// <param name="Fault">The peer's protocol violation, or null if the connection just ended.</param>
    private sealed record Broken(LinkConnection Line, string? Fault);

    private sealed record PortShown(ExecutorSession Caller, IPEndPoint? Port);

    private sealed record PortProbed(ExecutorSession Caller, LinkCall Call, DateTimeOffset? RefusedSince);
}

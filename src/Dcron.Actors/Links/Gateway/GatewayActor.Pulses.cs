using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Links.Gateway;

// Execution leases. The registry confirms the executor, and the membership table confirms this node, so one verdict
// serves all executors.
internal sealed partial class GatewayActor
{
    private const long VerdictCacheMilliseconds = 50;

    /// <summary>A larger clock offset or round trip is invalid, and would overflow.</summary>
    private static readonly TimeSpan Century = TimeSpan.FromDays(36_500);

    private readonly ClockOffsets clocks = new();
    private readonly HashSet<ExecutorSession> unanswered = [];

    /// <summary>The membership table's verdict on this node, with the boot clock time of the request.</summary>
    private Pulse? ownVerdict;

    private void HandleLeaseRequest(ExecutorSession caller, PulseRequest request)
    {
        var ahead = request.Clock - clock.Now();
        if (ahead.Duration() > Century || request.RoundTrip > Century || request.RoundTrip < TimeSpan.Zero)
            return;
        var offset = clocks.Add(request.From, ahead);
        if (clocks.ShouldWarn(request.From, offset))
            log.Warning("Node {0}: {1}.", request.Node, NodeView.ClockWarning(offset));
        caller.LastPulse = request;
        caller.ClockOffset = offset;
        if (dependencies.Membership is null || boot.Milliseconds - ownVerdict?.Stamp < VerdictCacheMilliseconds)
            SendLeaseResponse(caller);
        else if (unanswered.Add(caller) && unanswered.Count == 1)
            RequestVerdict();
    }

    private void RequestVerdict() =>
        dependencies.Membership.Tell(new CompleteLeaseConfirmation(new Pulse(term, self, boot.Milliseconds)));

    private void OnVerdict(Pulse verdict)
    {
        ownVerdict = verdict;
        foreach (var caller in unanswered)
            SendLeaseResponse(caller);
        unanswered.Clear();
    }

    private void SendLeaseResponse(ExecutorSession caller)
    {
        if (caller is not { IsAdmitted: true, Connection: { } line, LastPulse: { } request })
            return;
        var verdict = ownVerdict is null
            ? MembershipVerdict.NoList
            : ownVerdict.Verdict with
            {
                ObservationAge =
                    ownVerdict.Verdict.ObservationAge + TimeSpan.FromMilliseconds(boot.Milliseconds - ownVerdict.Stamp),
            };
        line.Send(new Pulse(term, request.From, request.Stamp) { Verdict = verdict });
    }
}

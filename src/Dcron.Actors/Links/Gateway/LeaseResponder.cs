using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Links.Gateway;

/// <summary>Confirms the execution leases of linked executors.</summary>
/// <remarks>
/// The registry confirms the executor, and the membership table confirms this node, so one verdict serves all
/// executors.
/// </remarks>
internal sealed class LeaseResponder(
    Incarnation self,
    RegistryReplica replica,
    IActorRef? membership,
    ILoggingAdapter log,
    TimeProvider clock,
    IBootClock boot
)
{
    private const long VerdictCacheMilliseconds = 50;

    /// <summary>A larger clock offset or round trip is invalid, and would overflow.</summary>
    private static readonly TimeSpan Century = TimeSpan.FromDays(36_500);

    private readonly ClockOffsets clocks = new();
    private readonly HashSet<ExecutorSession> unanswered = [];

    /// <summary>The membership table's verdict on this node, with the boot clock time of the request.</summary>
    private Pulse? ownVerdict;

    public void HandleLeaseRequest(ExecutorSession caller, PulseRequest request)
    {
        var ahead = request.Clock - clock.Now();
        if (ahead.Duration() > Century || request.RoundTrip > Century || request.RoundTrip < TimeSpan.Zero)
            return;
        var offset = clocks.Add(request.From, ahead);
        if (clocks.ShouldWarn(request.From, offset))
            log.Warning("Node {0}: {1}.", request.Node, NodeView.ClockWarning(offset));
        caller.LastPulse = request;
        caller.ClockOffset = offset;
        if (membership is null || boot.Milliseconds - ownVerdict?.Stamp < VerdictCacheMilliseconds)
            SendLeaseResponse(caller);
        else if (unanswered.Add(caller) && unanswered.Count == 1)
            RequestVerdict();
    }

    public void RepeatVerdictRequest()
    {
        if (unanswered.Count > 0)
            RequestVerdict();
    }

    public void Forget(Incarnation process) => clocks.Forget(process);

    private void RequestVerdict() =>
        membership.Tell(new CompleteLeaseConfirmation(new Pulse(replica.Term, self, boot.Milliseconds)));

    public void OnVerdict(Pulse verdict)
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
        line.Send(new Pulse(replica.Term, request.From, request.Stamp) { Verdict = verdict });
    }
}

using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Links.Gateway;

/// <summary>Confirms the execution leases of linked executors.</summary>
/// <remarks>A lease requires the executor to be in the executor registry, and this node to be in the membership table.
/// The second check is the same for all executors, so they share its result.</remarks>
internal sealed class LeaseResponder(
    Incarnation ownIncarnation,
    RegistryReplica replica,
    IActorRef? membership,
    ClockLeads clockLeads,
    ILoggingAdapter log,
    TimeProvider clock,
    IBootClock bootClock
)
{
    private const long MembershipCacheMilliseconds = 50;

    /// <summary>A larger clock offset or round trip is invalid, and would overflow.</summary>
    private static readonly TimeSpan MaxPlausibleDuration = TimeSpan.FromDays(36_500);

    private readonly ClockOffsets clockOffsets = new();
    private readonly HashSet<ExecutorSession> sessionsAwaitingMembershipCheck = [];

    /// <summary>The membership table's verdict on this node, with the boot clock time of the request.</summary>
    private Pulse? lastMembershipCheck;

    public void HandleLeaseRequest(ExecutorSession caller, PulseRequest request)
    {
        var ahead = request.Clock - clock.Now();
        var isRoundTripInvalid = request.RoundTrip > MaxPlausibleDuration || request.RoundTrip < TimeSpan.Zero;
        if (ahead.Duration() > MaxPlausibleDuration || isRoundTripInvalid)
            return;
        var offset = clockOffsets.AddSampleAndEstimate(request.From, ahead);
        if (clockOffsets.ShouldWarn(request.From, offset))
            log.Warning("Node {0}: {1}.", request.Node, NodeView.FormatClockWarning(offset));
        caller.LastLeaseRequest = request;
        caller.LastRequestAt = bootClock.ElapsedMilliseconds;
        caller.ClockAtBoot = Instants.Later(request.Clock, clock.Now() + offset).AddMilliseconds(-caller.LastRequestAt);
        caller.ClockOffset = offset;
        clockLeads.Record(request.From, offset);
        var verdictAgeMs = bootClock.ElapsedMilliseconds - lastMembershipCheck?.RequestBootClockMs;
        if (membership is null || verdictAgeMs < MembershipCacheMilliseconds)
            SendLeaseResponse(caller);
        else if (sessionsAwaitingMembershipCheck.Add(caller) && sessionsAwaitingMembershipCheck.Count == 1)
            RequestMembershipCheck();
    }

    public void RetryMembershipCheck()
    {
        if (sessionsAwaitingMembershipCheck.Count > 0)
            RequestMembershipCheck();
    }

    public void ForgetClockOffset(Incarnation process) => clockOffsets.RemoveNode(process);

    private void RequestMembershipCheck() =>
        membership.Tell(
            new CompleteLeaseConfirmation(new Pulse(replica.Term, ownIncarnation, bootClock.ElapsedMilliseconds))
        );

    public void OnMembershipChecked(Pulse verdict)
    {
        lastMembershipCheck = verdict;
        foreach (var caller in sessionsAwaitingMembershipCheck)
            SendLeaseResponse(caller);
        sessionsAwaitingMembershipCheck.Clear();
    }

    private void SendLeaseResponse(ExecutorSession caller)
    {
        if (caller is not { IsAdmitted: true, Connection: { } line, LastLeaseRequest: { } request })
            return;
        var verdict = MembershipVerdict.NoMembershipTable;
        if (lastMembershipCheck is { MembershipStatus: var status })
        {
            var age = TimeSpan.FromMilliseconds(bootClock.ElapsedMilliseconds - lastMembershipCheck.RequestBootClockMs);
            verdict = status with { ObservationAge = status.ObservationAge + age };
        }
        line.Send(new Pulse(replica.Term, request.From, request.Stamp) { MembershipStatus = verdict });
    }
}

using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Core.Executor;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Links.Gateway;

// Execution leases. The registry confirms the executor, and the membership table confirms this node, so one verdict serves all executors.
internal sealed partial class GatewayActor
{
    private const long WordServesMilliseconds = 50;

    /// <summary>A larger clock offset or round trip is invalid, and would overflow.</summary>
    private static readonly TimeSpan Century = TimeSpan.FromDays(36_500);

    private readonly ClockOffsets clocks = new();
    private readonly HashSet<ExecutorSession> unanswered = [];

    /// <summary>The membership table's verdict on this node, with the boot clock time of the request.</summary>
    private Pulse? own;

    private void Confirm(ExecutorSession caller, PulseRequest request)
    {
        var ahead = request.Clock - clock.Now();
        if (ahead.Duration() > Century || request.RoundTrip > Century || request.RoundTrip < TimeSpan.Zero) return;
        var offset = clocks.Add(request.From, ahead);
        if (clocks.IsNewsOf(request.From, offset)) log.Warning("Node {0}: {1}.", request.Node, NodeView.ClockWarning(offset));
        (caller.LastPulse, caller.ClockOffset) = (request, offset);
        if (neighbours.Membership is null || boot.Milliseconds - own?.Stamp < WordServesMilliseconds) Answer(caller);
        else if (unanswered.Add(caller) && unanswered.Count == 1) AskWord();
    }

    private void AskWord() => neighbours.Membership.Tell(new Confirming(new Pulse(term, self, boot.Milliseconds)));

    private void OnWord(Pulse word)
    {
        own = word;
        foreach (var caller in unanswered) Answer(caller);
        unanswered.Clear();
    }

    private void Answer(ExecutorSession caller)
    {
        if (caller is not { IsAdmitted: true, Line: { } line, LastPulse: { } request }) return;
        var word = own is null ? MembershipVerdict.NoList
            : own.Word with { LookAge = own.Word.LookAge + TimeSpan.FromMilliseconds(boot.Milliseconds - own.Stamp) };
        line.Send(new Pulse(term, request.From, request.Stamp) { Word = word });
    }
}

using Akka.Actor;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.Scheduler;

// Release 0.2.0 cannot read the event of a mark, so the store gets format 3 before a partition gets the command.
internal sealed partial class SchedulerActor
{
    private void AwaitFormat(JobCommand.MarkSucceeded mark, FormatGate gate)
    {
        var asked = new RoutedCommand(mark, Sender);
        _ = gate.EnableAsync(StoreFormat.V3)
            .PipeTo(Self, success: passed => new MarkFormatDecided(
                asked,
                passed ? null : FormatGate.ExplainMarkRefusal(gate.GetBlockingNodes(StoreFormat.V3))
            ));
    }

    private void OnMarkFormatDecided(MarkFormatDecided mark)
    {
        if (mark.Refusal is { } refusal)
            mark.Asked.Asker.Tell(new JobReply.Refused(refusal));
        else
            Route(mark.Asked.Command.Job, mark.Asked);
    }

    private sealed record MarkFormatDecided(RoutedCommand Asked, string? Refusal) : INoSerializationVerificationNeeded;
}

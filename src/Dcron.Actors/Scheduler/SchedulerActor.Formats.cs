using Akka.Actor;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Scheduler;

// A job that release 0.2.0 cannot read is saved only after the store has format 3.
internal sealed partial class SchedulerActor
{
    /// <summary>True: the request is refused, or waits for the store's upgrade.</summary>
    /// <param name="mayWait">False: it has waited for one attempt to upgrade the store, and its client would not wait for more.</param>
    private bool HoldForFormat(JobCommand.Put put, IActorRef asker, bool mayWait)
    {
        if (settings.Formats is not { } gate || JobFormats.Format3Feature(put.Definition) is not { } feature) return false;
        var passing = gate.PassAsync(StoreFormat.V3);
        if (mayWait && !passing.IsCompleted)
        {
            puts.Add(put, asker, clock.Now());
            _ = passing.PipeTo(Self, success: _ => new FormatDecided());
            return true;
        }

        if (passing is { IsCompletedSuccessfully: true, Result: true }) return false;
        var remedy = gate.HoldersOf(StoreFormat.V3) is { Count: > 0 } holders
            ? $"That format is held back by {NameList.Some([.. holders.Order(StringComparer.Ordinal)])}. "
                + "Upgrade all nodes and turn dcron.cluster.keep-way-back off. Saving the job then rules out a rollback to 0.2.0"
            : "The store could not be upgraded to it. Check the active scheduler's log, and try again";
        asker.Tell(new JobReply.Refused($"job '{put.Job}' uses {feature}, which needs storage format 3. {remedy}"));
        return true;
    }

    private sealed record FormatDecided;
}

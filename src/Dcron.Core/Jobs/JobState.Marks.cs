using Dcron.Core.Primitives;

namespace Dcron.Core.Jobs;

public sealed partial record JobState
{
    // Alerts, health and deadlines read Last, so they treat a mark like a successful rerun. Counters and Recent are
    // statistics and do not change.
    private static JobState ApplyMarked(JobState state, JobEvent.MarkedSucceeded e)
    {
        var due = e.Execution.Due;
        var suffix = e.BackfillId.Length > 0 ? e.BackfillId : e.InPlaceOf;
        var marked = state.RecordOutcome(new LastOutcome(e.Execution, Outcome.Succeeded, e.Reason, e.At)) with
        {
            Recent = state.Recent,
        };
        return marked
            .SettleJoinManually(due, suffix, e.At)
            .EnqueueForDependents(
                e.Dependents,
                e.At,
                new UndeliveredEnd(0, due, suffix, Outcome.Succeeded, e.At, e.Dependents) { Again = true }
            );
    }
}

using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>The end of a run, which the scheduler records later if there is an outage.</summary>
public readonly record struct RecordedEnd(DateTimeOffset EndedAt, DateTimeOffset RecordedAt);

/// <summary>Finds the end of an attempt's intended delay, from which its lateness counts. An outage is not
/// intended.</summary>
public static class Turns
{
    /// <summary>Null if the attempt, which is being armed, waited for nothing.</summary>
    /// <param name="waitedForOwnNode">Whether it was bound to its node, and could not be armed there at once.</param>
    /// <param name="runEnd">A recent run of the job, or of an independent job on the attempt's node.</param>
    public static DateTimeOffset? GetTurn(
        JobState job,
        PlanningContext context,
        OpenAttempt armed,
        bool waitedForOwnNode,
        RecordedEnd? runEnd
    )
    {
        if (context.Slots.HasConcurrencyLimit(job.Definition))
        {
            var asked = waitedForOwnNode ? armed.PlannedAt : context.Slots.GetLastRequestTime(armed.Id);
            return PendingPlacement.GetUnblockedTime(job.Definition, job.Last, asked, armed.StartAt);
        }

        var arrival = waitedForOwnNode ? Targeting.FindNode(context.Nodes, armed.Id.Node)?.AvailableSince : null;
        var turn = Instants.Latest(arrival, GetEndOfRunAhead(job, armed, runEnd));
        return turn > armed.StartAt ? turn : null;
    }

    private static DateTimeOffset? GetEndOfRunAhead(JobState job, OpenAttempt armed, RecordedEnd? runEnd)
    {
        if (job.Definition.Target.Independent)
            return NodeQueues.GetMaxConcurrentRuns(job, armed.Id.Node) is null ? null : runEnd?.EndedAt;
        var recorded = PendingPlacement.GetUnblockedTime(job.Definition, job.Last, asked: null, armed.StartAt);
        return runEnd?.RecordedAt == recorded ? runEnd?.EndedAt : recorded;
    }
}

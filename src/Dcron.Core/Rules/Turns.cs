using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>Finds the end of an attempt's intended delay, from which its lateness counts.</summary>
public static class Turns
{
    /// <summary>When the run that the event closes really ended. Null if the event closes none.</summary>
    /// <param name="job">The job before the event.</param>
    public static DateTimeOffset? GetRunEnd(JobState? job, JobEvent e) =>
        e switch
        {
            JobEvent.AttemptFinished x when job is { Definition.Target.Independent: true } => GetEnd(x.Result),
            JobEvent.ExecutionEnded x when job is { Definition.Target.Independent: false } => job.FindOpenExecution(
                    x.Execution
                )
                ?.Attempts.Max(attempt => GetEnd(attempt.Result)),
            _ => null,
        };

    /// <summary>Null if the attempt, which is being armed, waited for nothing.</summary>
    /// <param name="waitedForOwnNode">Whether it was bound to its node, and could not be armed there at once.</param>
    /// <param name="runEnd">The end of the run whose result the same decision has recorded, if any.</param>
    public static DateTimeOffset? GetTurn(
        JobState job,
        PlanningContext context,
        OpenAttempt armed,
        bool waitedForOwnNode,
        DateTimeOffset? runEnd
    )
    {
        // The executor must not take the wait for a node's turn or return for a misfire.
        var asked = waitedForOwnNode ? armed.PlannedAt : context.Slots.GetLastRequestTime(armed.Id);
        var turn = PendingPlacement.GetUnblockedTime(job.Definition, job.Last, asked, armed.StartAt);
        if (turn is not { } recorded || armed.StartAt >= context.SchedulerActiveSince)
            return turn;
        if (context.Slots.HasConcurrencyLimit(job.Definition))
            return turn;

        // An outage is no intended delay, but results and nodes are known to the scheduler only after it.
        var actual = Instants.Latest(
            runEnd ?? PendingPlacement.GetUnblockedTime(job.Definition, job.Last, asked: null, armed.StartAt),
            waitedForOwnNode ? Targeting.FindNode(context.Nodes, armed.Id.Node)?.AvailableSince : null
        );
        return actual > armed.StartAt ? Instants.Earlier(actual.Value, recorded) : null;
    }

    private static DateTimeOffset? GetEnd(AttemptResult? result) =>
        result is { Outcome: not Outcome.Skipped } ? result.FinishedAt : null;
}

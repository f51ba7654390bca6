using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Queries over the events that the simulated schedulers have persisted so far.</summary>
internal sealed class JournalReader(List<PartitionEvents> entries)
{
    public IEnumerable<JobEvent> Events => entries.SelectMany(entry => entry.Events);

    /// <summary>Whether the journal has a result for the attempt. A lost attempt counts as finished, although it may
    /// still run on an unreachable node.</summary>
    public bool HasFinished(AttemptId id) => Events.Any(e => e is JobEvent.AttemptFinished x && x.Attempt == id);

    public JobDefinition GetDefinition(ArmedAttempt attempt) =>
        Events
            .OfType<JobEvent.Put>()
            .Last(e => e.Job == attempt.Id.Execution.Job && e.Revision == attempt.Revision)
            .Definition;

    /// <summary>The definition that the execution was planned with, and all later ones.</summary>
    public IEnumerable<JobDefinition> GetDefinitionsSincePlanning(ExecutionId id)
    {
        JobDefinition? current = null;
        var planned = false;
        foreach (var e in Events.Where(e => e.Job == id.Job))
        {
            if (e is JobEvent.Put put)
                current = put.Definition;
            planned |= e is JobEvent.ExecutionPlanned x && x.Execution == id;
            if (planned && e is JobEvent.Put or JobEvent.ExecutionPlanned)
                yield return current!;
        }
    }

    public string DescribeEvents(ExecutionId id) =>
        string.Join('\n', Events.Where(e => e.Job == id.Job && ConcernsDueTime(e, id.Due)));

    private static bool ConcernsDueTime(JobEvent e, DateTimeOffset due) =>
        e switch
        {
            JobEvent.ExecutionPlanned x => x.Execution.Due == due,
            JobEvent.ExecutionEnded x => x.Execution.Due == due,
            JobEvent.AttemptFinished x => x.Attempt.Execution.Due == due,
            JobEvent.AttemptDisarmed x => x.Attempt.Execution.Due == due,
            JobEvent.RevocationRefused x => x.Attempt.Execution.Due == due,
            JobEvent.DueTimesSkipped x => x.After < due && due <= x.Through,
            JobEvent.AttemptPlanned x => x.Execution.Due == due,
            JobEvent.ExecutionKilled x => x.Execution.Due == due,
            JobEvent.AttemptMoved x => x.OriginalAttempt.Execution.Due == due,
            JobEvent.AttemptsRevoked x => x.Attempts.Any(a => a.Execution.Due == due),
            JobEvent.ParentEnded x => x.Parent.Due == due,
            JobEvent.JoinSkipped x => x.Due == due,
            JobEvent.DependentNotified => false,
            _ => true,
        };
}

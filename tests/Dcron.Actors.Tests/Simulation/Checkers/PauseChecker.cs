using Dcron.Actors.Scheduler;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Simulation.Guarantee;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Guarantee: once all nodes have confirmed a pause or a pause rule, no scheduled attempt of a paused job
/// starts.</summary>
internal sealed class PauseChecker(JournalReader journal)
{
    private readonly HashSet<JobId> pausedJobs = [];
    private readonly HashSet<JobCommand> pendingPauses = new(ReferenceEqualityComparer.Instance);
    private PauseRules rules = PauseRules.None;
    private bool areRulesConfirmed;

    public void RecordCommand(JobCommand command)
    {
        if (command is JobCommand.Pause)
            pendingPauses.Add(command);
        if (command is not (JobCommand.Resume or JobCommand.Delete))
            return;
        // Forget the job's pauses, including unconfirmed ones: once a resume or delete has been sent, their
        // confirmation no longer guarantees that the job is paused.
        pausedJobs.Remove(command.Job);
        pendingPauses.RemoveWhere(p => p.Job == command.Job);
    }

    public void RecordConfirmation(JobCommand command)
    {
        if (pendingPauses.Contains(command))
            pausedJobs.Add(command.Job);
    }

    public void RecordRulesUpdate(PauseRules update)
    {
        rules = update;
        areRulesConfirmed = false;
    }

    public void RecordRulesReply(PausesApplied reply) =>
        areRulesConfirmed |= reply.RulesVersion == rules.Version && reply.UnresponsiveNodes.Count == 0;

    public void CheckStart(ArmedAttempt attempt, DateTimeOffset now)
    {
        var isManual = attempt.Trigger == Trigger.Manual || attempt.Request?.InPlaceOf is not null;
        if (isManual)
            return;
        Require(
            !pausedJobs.Contains(attempt.Id.Execution.Job),
            $"{attempt.Id} started at {now:O}, though the job is paused"
        );
        Require(
            !areRulesConfirmed || rules.FindFor(journal.GetDefinition(attempt)) is null,
            $"{attempt.Id} started at {now:O}, though a pause of many holds the job:\n{journal.DescribeEvents(attempt.Id.Execution)}"
        );
    }
}

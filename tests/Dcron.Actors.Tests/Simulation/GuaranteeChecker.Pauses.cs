using Dcron.Actors.Scheduler;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Tests.Simulation;

internal sealed partial class GuaranteeChecker
{
    private PauseRules rules = PauseRules.None;
    private bool areRulesConfirmed;

    public void RecordPauseUpdate(PauseRules asked)
    {
        rules = asked;
        areRulesConfirmed = false;
    }

    // Once all nodes have confirmed the update, no scheduled attempt of a paused job may start.
    public void RecordPauseReply(PausesApplied answer) =>
        areRulesConfirmed |= answer.Version == rules.Version && answer.Unreached.Count == 0;

    private void CheckPauses(ArmedAttempt attempt, DateTimeOffset now) =>
        Require(
            IsManual(attempt) || !areRulesConfirmed || rules.FindFor(GetDefinition(attempt)) is null,
            $"{attempt.Id} started at {now:O}, though a pause of many holds the job:\n{DescribeEvents(attempt.Id.Execution)}"
        );
}

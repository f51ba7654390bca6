using Dcron.Actors.Scheduler;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Tests.Simulation;

internal sealed partial class Promises
{
    private PauseRules rules = PauseRules.None;
    private bool rulesFollowed;

    public void PausesAsked(PauseRules asked) => (rules, rulesFollowed) = (asked, false);

    // Once all nodes have confirmed the update, no scheduled attempt of a paused job may start.
    public void PausesAnswered(PausesFollowed answer) => rulesFollowed |= answer.Version == rules.Version && answer.Unreached.Count == 0;

    private void CheckPauses(ArmedAttempt attempt, DateTimeOffset now) =>
        Require(IsByHand(attempt) || !rulesFollowed || rules.For(Definition(attempt)) is null, $"{attempt.Id} started at {now:O}, though a pause of many holds the job:\n{Story(attempt.Id.Execution)}");
}

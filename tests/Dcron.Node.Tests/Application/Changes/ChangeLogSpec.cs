using Dcron.Application.Changes;
using Dcron.Core.Changes;
using Dcron.Core.Identity;

namespace Dcron.Node.Tests.Application.Changes;

public sealed class ChangeLogSpec
{
    [Theory]
    [InlineData(2 * ChangeLog.MaxChanges, 1)]
    [InlineData(4, ChangeLog.MaxSteps / 2)]
    public async Task A_busy_caller_displaces_only_their_own_changes(int changes, int steps)
    {
        var (log, quiet, busy) = (new ChangeLog(), await MakeAsync("b", 1), await MakeAsync("a", steps));
        log.Add(quiet);

        for (var i = 0; i < changes; i++) log.Add(busy);

        Assert.Same(quiet, log.All[^1]);
        Assert.InRange(log.All.Length, 2, ChangeLog.MaxChanges);
        Assert.InRange(log.All.Skip(1).Sum(change => change.Doing.Count), 1, ChangeLog.MaxSteps);
    }

    private static async Task<MadeChange> MakeAsync(string caller, int steps)
    {
        var proposal = new Proposal("Undrain", [.. Enumerable.Repeat<ChangeStep>(new ChangeStep.NodeDrain("a", null), steps)]);
        var run = new ChangeRun(proposal.Steps, _ => Task.FromResult(StepResult.Needless));
        await run.Ended;
        return new MadeChange(proposal, new Caller(CallerKind.Person, caller, Role.Operator, []), "", default, run);
    }
}

using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Tests.Runs;

public sealed class RunFormatterSpec
{
    private static readonly ExecutionId Id = ExecutionId.Parse("backup.20261124T070000Z");

    [Theory]
    [InlineData(AttemptState.Running, AttemptState.Armed, AttemptState.Running, AttemptState.Queued)]
    [InlineData(AttemptState.Armed, AttemptState.Ended, AttemptState.Armed)]
    [InlineData(AttemptState.Ended, AttemptState.Ended)]
    [InlineData(AttemptState.Ended)]
    public void An_execution_has_the_state_of_its_most_active_attempt(
        AttemptState expected,
        params AttemptState[] attempts
    )
    {
        var shown = attempts.Select(
            (state, i) => new AttemptView(new AttemptId(Id, "n1", i + 1), state, null, null, null)
        );

        Assert.Equal(
            expected,
            RunFormatter.GetMostAdvancedState(new ExecutionView(Id, Trigger.Schedule, 1, [.. shown]))
        );
    }

    [Theory]
    [InlineData(AttemptState.Armed, 999, false)]
    [InlineData(AttemptState.Armed, 1_000, true)]
    [InlineData(AttemptState.Running, 0, true)]
    [InlineData(AttemptState.Queued, 0, true)]
    public void An_armed_run_is_listed_only_once_it_is_a_second_late(AttemptState state, int lateMs, bool isListed)
    {
        var attempt = new AttemptView(new AttemptId(Id, "n1", 1), state, Id.Due, null, null);
        var run = new ExecutionView(Id, Trigger.Schedule, 1, [attempt]);

        Assert.Equal(isListed, RunFormatter.IsListed(run, Id.Due.AddMilliseconds(lateMs)));
    }
}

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
}

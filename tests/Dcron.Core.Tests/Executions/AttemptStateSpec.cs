using Dcron.Core.Executions;

namespace Dcron.Core.Tests.Executions;

public sealed class AttemptStateSpec
{
    /// <summary>The state names that clients and nodes of earlier releases expect.</summary>
    private static readonly (AttemptState, string)[] Released =
    [
        (AttemptState.Armed, "armed"),
        (AttemptState.Queued, "queued"),
        (AttemptState.Running, "running"),
        (AttemptState.Waiting, "waiting"),
        (AttemptState.Revoking, "revoking"),
        (AttemptState.Unplaced, "unplaced"),
        (AttemptState.Ended, "ended"),
    ];

    [Fact]
    public void Every_state_keeps_its_released_name() =>
        Assert.Equal(Released, Enum.GetValues<AttemptState>().Select(state => (state, state.Word())));

    [Fact]
    public void Parses_only_the_released_names()
    {
        Assert.All(Released, state => Assert.Equal(state.Item1, AttemptStates.Of(state.Item2)));
        Assert.All(["", "Running", "0", "paused"], word => Assert.Null(AttemptStates.Of(word)));
    }
}

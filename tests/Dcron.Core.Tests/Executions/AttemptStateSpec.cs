using Dcron.Core.Executions;

namespace Dcron.Core.Tests.Executions;

public sealed class AttemptStateSpec
{
    /// <summary>The state names that clients and nodes of earlier releases expect.</summary>
    private static readonly (AttemptState, string)[] ReleasedNames =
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
        Assert.Equal(ReleasedNames, Enum.GetValues<AttemptState>().Select(state => (state, state.ToWireName())));

    [Fact]
    public void Parses_only_the_released_names()
    {
        Assert.All(ReleasedNames, state => Assert.Equal(state.Item1, AttemptStates.Parse(state.Item2)));
        Assert.All(["", "Running", "0", "paused"], word => Assert.Null(AttemptStates.Parse(word)));
    }
}

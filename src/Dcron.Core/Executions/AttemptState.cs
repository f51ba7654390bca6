namespace Dcron.Core.Executions;

/// <summary>The state of an attempt, as shown to users.</summary>
public enum AttemptState
{
    /// <summary>Its executor holds it and will start it on time.</summary>
    Armed,

    /// <summary>It is due, and is waiting for a free slot on its node.</summary>
    Queued,

    Running,

    /// <summary>It is waiting for another execution of the job to end.</summary>
    Waiting,

    /// <summary>The scheduler is revoking it from its node.</summary>
    Revoking,

    /// <summary>It has no node yet.</summary>
    Unplaced,

    Ended,
}

/// <summary>Maps <see cref="AttemptState"/> to its names in the API and between nodes. Released names must not
/// change.</summary>
public static class AttemptStates
{
    private static readonly AttemptState[] All = Enum.GetValues<AttemptState>();

    /// <exception cref="ArgumentOutOfRangeException">The state is not a defined value.</exception>
    public static string ToWireName(this AttemptState state) =>
        state switch
        {
            AttemptState.Armed => "armed",
            AttemptState.Queued => "queued",
            AttemptState.Running => "running",
            AttemptState.Waiting => "waiting",
            AttemptState.Revoking => "revoking",
            AttemptState.Unplaced => "unplaced",
            AttemptState.Ended => "ended",
            _ => throw new ArgumentOutOfRangeException(nameof(state), state, "This state has no word."),
        };

    /// <summary>Null if the name is unknown.</summary>
    public static AttemptState? Parse(string word)
    {
        foreach (var state in All)
            if (state.ToWireName() == word)
                return state;
        return null;
    }
}

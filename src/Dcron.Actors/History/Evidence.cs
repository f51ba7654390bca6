namespace Dcron.Actors.History;

/// <summary>Ranks records of the same attempt by reliability. Records can arrive late, twice and out of order: a node
/// that was presumed lost may report after all, or a sender may resend a record after dropping its output.</summary>
public static class Evidence
{
    /// <summary>Scores a record. The higher score wins, and the later record wins a tie. An observed result beats an
    /// inferred one (Lost), then a known start time beats none, then output beats none. Deleted output beats output, so
    /// that a resent record cannot restore it.</summary>
    public static int ScoreReliability(AttemptRecord record) =>
        ScoreReliability(record.Result)
        + record.Output switch
        {
            "" => 0,
            OutputNotes.DeletedNote => 2,
            _ => 1,
        };

    /// <summary>Scores a result without its output.</summary>
    public static int ScoreReliability(AttemptResult result)
    {
        var observed = result.Outcome == Outcome.Lost ? 0 : 4;
        var hasStart = result.StartedAt is null ? 0 : 2;
        return observed + hasStart;
    }

    public static AttemptRecord ChooseMoreReliable(AttemptRecord earlier, AttemptRecord later) =>
        ScoreReliability(later) >= ScoreReliability(earlier) ? later : earlier;
}

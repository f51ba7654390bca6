namespace Dcron.Chaos.Checker;

/// <summary>Checks the evidence of a run against Dcron's guarantees, without side effects. Only <see cref="IsolationRules"/> have a time limit.</summary>
internal static class Verdict
{
    /// <summary>The time resolution of the ledger, the kernel and the clocks.</summary>
    public static readonly TimeSpan Grain = TimeSpan.FromMilliseconds(50);

    private static readonly Func<CaseFile, IEnumerable<Violation>>[] Rules =
    [
        LaunchRules.StartedTwice,
        LaunchRules.TooEarly,
        OverlapRules.Overlapped,
        OverlapRules.SkippedInsteadOfQueued,
        OverlapRules.NotEnded,
        OverlapRules.OverLimit,
        StopRules.CancelledByNobody,
        SurvivalRules.NotSurvived,
        DueRules.StartedThoughExcluded,
        DueRules.SkippedForAnotherReason,
        DueRules.OutsideJitter,
        FollowRules.NotFollowed,
        FollowRules.FollowedNothing,
        ClientRules.StartedAfterReply,
        ClientRules.StartedAfterKill,
        ClientRules.RunForgotten,
        ClientRules.RunDoubled,
        ClientRules.BackfilledTwice,
        HistoryRules.NotAccountedFor,
        HistoryRules.NotFinal,
        HistoryRules.StartedWithoutRecord,
        HistoryRules.RecordedWithoutStart,
        CrontabRules.Broken,
        IsolationRules.HealthyJobStarved,
        IsolationRules.StallNotReported,
    ];

    /// <summary>Returns all violations in chronological order.</summary>
    public static IReadOnlyList<Violation> Of(Evidence evidence)
    {
        var file = new CaseFile(evidence);
        return [.. Rules.SelectMany(r => r(file)).OrderBy(v => v.At)];
    }
}

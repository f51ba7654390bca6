namespace Dcron.Chaos.Checker;

/// <summary>Checks the evidence of a run against Dcron's guarantees, without side effects. Only
/// <see cref="IsolationRules"/> have a time limit.</summary>
internal static class Verdict
{
    /// <summary>The time resolution of the ledger, the kernel and the clocks.</summary>
    public static readonly TimeSpan TimeTolerance = TimeSpan.FromMilliseconds(50);

    private static readonly Func<EvidenceIndex, IEnumerable<Violation>>[] Rules =
    [
        LaunchRules.StartedTwice,
        LaunchRules.TooEarly,
        GroupRules.RepeatedWithoutOwnFailure,
        GroupRules.NodeNotAccountedFor,
        OverlapRules.Overlapped,
        OverlapRules.SkippedInsteadOfQueued,
        OverlapRules.NotEnded,
        OverlapRules.OverLimit,
        StopRules.CancelledWithoutRequest,
        SurvivalRules.NotSurvived,
        DueRules.StartedThoughExcluded,
        DueRules.SkippedForAnotherReason,
        DueRules.OutsideJitter,
        FollowRules.DependentRunMissing,
        FollowRules.StartedWithoutUpstreamResult,
        ClientRules.StartedAfterReply,
        ClientRules.StartedAfterKill,
        ClientRules.AcknowledgedRunMissing,
        ClientRules.RunDuplicated,
        ClientRules.BackfilledTwice,
        HistoryRules.NotAccountedFor,
        HistoryRules.NotFinal,
        HistoryRules.StartedWithoutRecord,
        HistoryRules.RecordedWithoutStart,
        CrontabRules.Check,
        IsolationRules.HealthyJobStarved,
        IsolationRules.StallNotReported,
    ];

    /// <summary>Returns all violations in chronological order.</summary>
    public static IReadOnlyList<Violation> FindViolations(Evidence evidence)
    {
        var file = new EvidenceIndex(evidence);
        return [.. Rules.SelectMany(r => r(file)).OrderBy(v => v.At)];
    }
}

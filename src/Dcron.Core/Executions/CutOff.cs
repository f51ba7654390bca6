namespace Dcron.Core.Executions;

/// <summary>
/// Work that its node ended because the node itself stops. Nobody wanted that of the job, so it is what it would be had the node crashed:
/// Lost, and all that the job says of that applies.
/// </summary>
public static class CutOff
{
    public static string Reason(string node) => $"node {node} was stopped while it ran";

    /// <summary>The same result as it is told now: the first release called it Cancelled, and its nodes may report to later schedulers.</summary>
    public static AttemptResult Correct(AttemptId attempt, AttemptResult result) =>
        result.Outcome == Outcome.Cancelled && StoredReason.IsLegacyCutOff(result.Reason)
            ? result with { Outcome = Outcome.Lost, Reason = Reason(attempt.Node) }
            : result;
}

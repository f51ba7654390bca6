namespace Dcron.Core.Executions;

/// <summary>Describes work that was stopped because its node shut down. As after a crash, the outcome is Lost and the
/// job's <c>onLost</c> policy applies.</summary>
public static class CutOff
{
    public static string FormatReason(string node) => $"node {node}{StoredReason.NodeShutdownSuffix}";

    /// <summary>Converts the first release's Cancelled outcome to Lost. Nodes of that release may still report to newer
    /// schedulers.</summary>
    public static AttemptResult UpgradeLegacyResult(AttemptId attempt, AttemptResult result) =>
        result.Outcome == Outcome.Cancelled && StoredReason.IsLegacyNodeShutdown(result.Reason)
            ? result with
            {
                Outcome = Outcome.Lost,
                Reason = FormatReason(attempt.Node),
            }
            : result;
}

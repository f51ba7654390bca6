using Dcron.Core.Executions;

namespace Dcron.Core.Health;

/// <summary>Recognizes attempts that failed to start because of their node, not their job. Like
/// <see cref="NotAllowedResults"/>, it parses the reason text, which executors of every release report.</summary>
public static class NodeFaults
{
    public static bool IsNodeFault(AttemptResult result) =>
        result is { Outcome: Outcome.Failed, ExitCode: null } && StoredReason.IsNodeFault(result.Reason);

    /// <summary>The reason of a node fault, without its prefix.</summary>
    internal static string FormatFaultReason(AttemptResult result) =>
        StoredReason.ToDisplayText(StoredReason.WithoutNotStartedPrefix(result.Reason)).TrimEnd('.');
}

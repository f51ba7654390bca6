namespace Dcron.Core.Executions;

/// <summary>Describes an attempt that its node's settings forbid. It is a failure with a special reason, because older
/// stores, clients and nodes could not read a new outcome.</summary>
public static class NotAllowedResults
{
    public static string FormatReason(string node, string rule) => $"{StoredReason.NotAllowedPrefix}{node}: {rule}";

    public static bool IsNotAllowedResult(AttemptResult? result) =>
        result is { Outcome: Outcome.Failed, ExitCode: null } && StoredReason.IsForbiddenByPolicy(result.Reason);
}

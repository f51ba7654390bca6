namespace Dcron.Core.Executions;

/// <summary>
/// An attempt that its node's own settings forbid. It is a failure whose reason says so, and no outcome of its own, which stores, clients and
/// nodes of earlier releases could not read.
/// </summary>
public static class NotAllowed
{
    public static string Reason(string node, string rule) => $"{StoredReason.NotAllowedPrefix}{node}: {rule}";

    public static bool Is(AttemptResult? result) =>
        result is { Outcome: Outcome.Failed, ExitCode: null } && StoredReason.IsNotAllowed(result.Reason);
}

namespace Dcron.Core.Executions;

/// <summary>
/// An attempt that its node's own settings forbid. It is a failure whose reason says so, and no outcome of its own, which stores, clients and
/// nodes of earlier releases could not read.
/// </summary>
public static class NotAllowed
{
    private const string Opening = "not allowed on node ";

    public static string Reason(string node, string rule) => $"{Opening}{node}: {rule}";

    public static bool Is(AttemptResult? result) =>
        result is { Outcome: Outcome.Failed, ExitCode: null } && result.Reason.StartsWith(Opening, StringComparison.Ordinal);
}

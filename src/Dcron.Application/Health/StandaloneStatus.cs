using Dcron.Application.Alerts;

namespace Dcron.Application.Health;

/// <summary>Reports why a node runs without its cluster. Thread-safe.</summary>
public sealed class StandaloneStatus(string nodeName, bool runsCrontabs = true) : IOutageProbe
{
    private volatile Failure latestFailure = new(NodeExitCode.InternalError, "");

    /// <summary>Always true, because no other node knows the cause.</summary>
    public bool IsNotifyingNode => true;

    /// <param name="code">The exit code that a node without crontabs would have used.</param>
    public void SetFailure(NodeExitCode code, string cause) =>
        latestFailure = new(code, NodeProblems.TruncateAndSanitize(Redaction.RedactText(cause)));

    /// <param name="hasDetails">False for an unauthenticated caller, who learns only the kind of failure.</param>
    public HealthReport CreateHealthReport(bool hasDetails)
    {
        var (code, cause) = latestFailure;
        var (name, summary) = code switch
        {
            NodeExitCode.StoreUnavailable => (FindingCode.StoreUnusable, "cannot use its store or data directory"),
            NodeExitCode.ConfigurationError => (
                FindingCode.ConfigurationInvalid,
                "has an invalid configuration or certificate"
            ),
            _ => (FindingCode.CannotJoin, "cannot join its cluster"),
        };
        var retry = runsCrontabs
            ? " Per-node crontab lines keep running, and the node retries at least once a minute."
            : "";
        var remedy = hasDetails
            ? $"Fix the cause, and restart the node if you change the address of a port or store.{retry}"
            : $"Read the cause in the node's log (journalctl -u dcrond), because it cannot verify your credentials now.{retry}";
        var state = runsCrontabs ? "runs only its per-node crontab lines" : "cannot start";
        var root = hasDetails
            ? new Finding(name, $"Node {nodeName} {state}. {cause}", remedy).ForNodes(nodeName)
            : new Finding(name, $"This node {summary}, so it runs no cluster jobs", remedy);
        var effect = new Finding(FindingCode.CannotJoin, "This node has not joined its cluster").ForNodes(root.Nodes);
        return new(code == NodeExitCode.StoreUnavailable ? [root, effect] : [root]);
    }

    public Task<HealthReport> CheckAsync(CancellationToken cancel) =>
        Task.FromResult(CreateHealthReport(hasDetails: true));

    private sealed record Failure(NodeExitCode Code, string Cause);
}

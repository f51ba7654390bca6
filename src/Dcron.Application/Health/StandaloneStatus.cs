using Dcron.Application.Alerts;

namespace Dcron.Application.Health;

/// <summary>Reports why a node runs only its per-node crontab lines, as findings and as an outage.
/// Thread-safe.</summary>
public sealed class StandaloneStatus(string nodeName) : IOutageProbe
{
    private const string RetryNotice =
        "Per-node crontab lines keep running, and the node retries at least once a minute.";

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
            NodeExitCode.StoreUnavailable => ("store-unusable", "cannot use its store or data directory"),
            NodeExitCode.ConfigurationError => ("configuration-invalid", "has an invalid configuration or certificate"),
            _ => ("not-joined", "cannot join its cluster"),
        };
        var remedy = hasDetails
            ? $"Fix the cause, and restart the node if you change the address of a port or store. {RetryNotice}"
            : $"Read the cause in the node's log (journalctl -u dcrond), because it cannot verify your credentials now. {RetryNotice}";
        var description = hasDetails ? DescribeFailure(cause) : $"This node {summary}, so it runs no cluster jobs";
        var root = new Finding("scheduler", name, Severity.Critical, description, remedy);
        if (hasDetails)
            root = root.ForNodes(nodeName);
        var effect = root with { Code = "not-joined", Cause = "This node has not joined its cluster", Remedy = "" };
        return new(code == NodeExitCode.StoreUnavailable ? [root with { CheckName = "store" }, effect] : [root]);
    }

    public Task<Outage> CheckAsync(CancellationToken cancel)
    {
        var (code, cause) = latestFailure;
        var description = DescribeFailure(cause);
        var storeFailure = code == NodeExitCode.StoreUnavailable ? description : null;
        return Task.FromResult(new Outage(description, storeFailure, null) { HasReportedError = true });
    }

    private string DescribeFailure(string cause) => $"Node {nodeName} runs only its per-node crontab lines. {cause}";

    private sealed record Failure(NodeExitCode Code, string Cause);
}

using Dcron.Application.Alerts;

namespace Dcron.Application.Health;

/// <summary>
/// Reports why a node runs only its per-node crontab lines, as findings and as an outage. Thread-safe.
/// </summary>
public sealed class StandaloneStatus(string node) : IOutageProbe
{
    private const string RetryNotice = "Plain crontab lines keep running, and the node retries at least once a minute.";

    private volatile Failure latest = new(NodeExitCode.Internal, "");

    /// <summary>Always true, because no other node knows the cause.</summary>
    public bool IsNotifyingNode => true;

    /// <param name="code">The exit code that a node without crontabs would have used.</param>
    public void SetFailure(NodeExitCode code, string cause) =>
        latest = new(code, NodeProblems.Shorten(Redaction.HideInText(cause)));

    /// <param name="hasDetails">False for an unauthenticated caller, who learns only the kind of failure.</param>
    public HealthReport Report(bool hasDetails)
    {
        var (code, cause) = latest;
        var (name, summary) = code switch
        {
            NodeExitCode.Store => ("store-unusable", "cannot use its store or data directory"),
            NodeExitCode.Configuration => ("configuration-invalid", "has an invalid configuration or certificate"),
            _ => ("not-joined", "cannot join its cluster"),
        };
        var remedy = hasDetails
            ? $"Fix the cause, and restart the node if you change the address of a port or store. {RetryNotice}"
            : $"Read the cause in the node's log (journalctl -u dcrond), because it cannot verify your credentials now. {RetryNotice}";
        var root = new Finding(
            "scheduler",
            name,
            Severity.Critical,
            hasDetails ? Describe(cause) : $"This node {summary}, so it runs no cluster jobs",
            remedy
        );
        if (hasDetails)
            root = root.ForNodes(node);
        var effect = root with { Code = "not-joined", Cause = "This node has not joined its cluster", Remedy = "" };
        return new HealthReport(code == NodeExitCode.Store ? [root with { Check = "store" }, effect] : [root]);
    }

    public Task<Outage> CheckAsync(CancellationToken cancel)
    {
        var (code, cause) = latest;
        return Task.FromResult(
            new Outage(Describe(cause), code == NodeExitCode.Store ? Describe(cause) : null, null)
            {
                IsConfirmed = true,
            }
        );
    }

    private string Describe(string cause) => $"Node {node} runs only its plain crontab lines. {cause}";

    private sealed record Failure(NodeExitCode Code, string Cause);
}

using Dcron.Core.Nodes;

namespace Dcron.Core.Links;

/// <summary>Tracks the names that a gateway keeps rejecting because a running node uses them, for example after a
/// machine was cloned.</summary>
public sealed class NameClashes(LinkTimeouts timeouts)
{
    /// <summary>A rejected executor retries every second, so a clash ends after this long without a retry.</summary>
    private const int ExpirySeconds = 10;

    private readonly Dictionary<string, Clash> clashesByName = [];
    private long elapsedSeconds;

    /// <summary>The problems by node name. Brief clashes are ignored, because a crashed process's successor is also
    /// rejected until the old connection times out.</summary>
    public ImmutableDictionary<string, string> ProblemsByNode =>
        clashesByName
            .Where(one => one.Value.LastRefusedAtSecond - one.Value.FirstRefusedAtSecond > timeouts.CloseAfterSeconds)
            .ToImmutableDictionary(
                one => one.Key,
                one =>
                    $"The machine at {one.Value.Host} is rejected, and runs only its per-node crontab lines, "
                    + "without history. Stop dcrond there. "
                    + "To add it as a node of its own, join it with an empty data directory and another name, or set dcron.node.name."
            );

    public void RecordRefusal(string name, string host)
    {
        if (clashesByName.TryGetValue(name, out var known))
            clashesByName[name] = known with { Host = host, LastRefusedAtSecond = elapsedSeconds };
        else if (clashesByName.Count < NodeProblems.MaxNodesWithDetails)
            clashesByName[name] = new Clash(host, elapsedSeconds, elapsedSeconds);
    }

    /// <summary>Called once per second.</summary>
    public void Tick()
    {
        elapsedSeconds++;
        foreach (var (name, clash) in clashesByName)
            if (elapsedSeconds - clash.LastRefusedAtSecond > ExpirySeconds)
                clashesByName.Remove(name);
    }

    private sealed record Clash(string Host, long FirstRefusedAtSecond, long LastRefusedAtSecond);
}

using Dcron.Core.Nodes;

namespace Dcron.Core.Links;

/// <summary>
/// Tracks the names that a gateway keeps rejecting because a running node uses them, for example after a machine was
/// cloned.
/// </summary>
public sealed class NameClashes(LinkTimeouts timeouts)
{
    /// <summary>A rejected executor retries every second, so a clash ends after this long without a retry.</summary>
    private const int ExpirySeconds = 10;

    private readonly Dictionary<string, Clash> byName = [];
    private long seconds;

    /// <summary>
    /// The problems by node name. Brief clashes are ignored, because a crashed process's successor is also rejected
    /// until the old connection times out.
    /// </summary>
    public ImmutableDictionary<string, string> Problems =>
        byName
            .Where(one => one.Value.Last - one.Value.First > timeouts.Broken)
            .ToImmutableDictionary(
                one => one.Key,
                one =>
                    $"The machine at {one.Value.Host} is rejected, and runs only its plain crontab lines, without history. Stop dcrond there. "
                    + "To add it as a node of its own, join it with an empty data directory and another name, or set dcron.node.name."
            );

    public void RecordRefusal(string name, string host)
    {
        if (byName.TryGetValue(name, out var known))
            byName[name] = known with { Host = host, Last = seconds };
        else if (byName.Count < NodeProblems.MaxCauses)
            byName[name] = new Clash(host, seconds, seconds);
    }

    /// <summary>Called once per second.</summary>
    public void Tick()
    {
        seconds++;
        foreach (var (name, clash) in byName)
            if (seconds - clash.Last > ExpirySeconds)
                byName.Remove(name);
    }

    private sealed record Clash(string Host, long First, long Last);
}

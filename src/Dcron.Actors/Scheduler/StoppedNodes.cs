namespace Dcron.Actors.Scheduler;

/// <summary>
/// Executors that are shutting down gracefully, or have done so. A stopping node takes no new work and cannot be
/// replaced yet, so that time does not count as an absence of the node.
/// </summary>
/// <param name="longestStop">A node that is still stopping after this time is no longer expected to return
/// soon.</param>
internal sealed class StoppedNodes(TimeSpan longestStop)
{
    private static readonly TimeSpan Retention = TimeSpan.FromDays(1);

    private readonly Dictionary<string, Stop> byName = new(StringComparer.Ordinal);

    /// <summary>The last result and its validity period. Cached because every scheduling round needs it.</summary>
    private (ImmutableArray<StoppedNode> Nodes, DateTimeOffset From, DateTimeOffset Through)? cached;

    public void MarkStopping(NodeInfo node, DateTimeOffset now)
    {
        if (byName.TryGetValue(node.Name, out var known) && known.Node.Incarnation == node.Incarnation)
            return;
        byName[node.Name] = new Stop(node, now + longestStop);
        cached = null;
    }

    public void MarkGone(Incarnation on, DateTimeOffset now)
    {
        foreach (var (name, stop) in byName)
            if (stop.Node.Incarnation == on && now < stop.Until)
                byName[name] = stop with { Until = now };
        cached = null;
    }

    /// <summary>Forgets the stop once a new process of the node is ready.</summary>
    public void MarkReady(NodeInfo node)
    {
        if (
            byName.TryGetValue(node.Name, out var known)
            && known.Node.Incarnation != node.Incarnation
            && byName.Remove(node.Name)
        )
            cached = null;
    }

    public ImmutableArray<StoppedNode> GetStoppedAt(DateTimeOffset now)
    {
        if (byName.Count == 0)
            return [];
        if (cached is { } last && now >= last.From && now <= last.Through)
            return last.Nodes;
        foreach (var (name, stop) in byName)
            if (now - stop.Until > Retention)
                byName.Remove(name);
        var through = byName.Values.Select(s => s.Until > now ? now : s.Until + Retention).DefaultIfEmpty(now).Min();
        cached = (
            [.. byName.Values.Select(s => new StoppedNode(s.Node, Instants.Earlier(now, s.Until)))],
            now,
            through
        );
        return cached.Value.Nodes;
    }

    private sealed record Stop(NodeInfo Node, DateTimeOffset Until);
}

namespace Dcron.Actors.Scheduler;

/// <summary>Executors that are shutting down gracefully, or have done so. A stopping node takes no new work and cannot
/// be replaced yet, so that time does not count as an absence of the node.</summary>
/// <param name="maxShutdownDuration">A node that is still stopping after this time is no longer expected to return
/// soon.</param>
internal sealed class StoppedNodes(TimeSpan maxShutdownDuration)
{
    private static readonly TimeSpan Retention = TimeSpan.FromDays(1);

    private readonly Dictionary<string, Stop> stopsByNodeName = new();
    private readonly Dictionary<Incarnation, string> namesOfStoppingProcesses = [];

    /// <summary>The stopped nodes as last computed, and the period in which they are valid. They are cached because the
    /// partition needs them for every batch of scheduling decisions.</summary>
    private (Dictionary<string, StoppedNode> Nodes, DateTimeOffset From, DateTimeOffset Through)? cachedStoppedNodes;

    public void MarkStopping(NodeInfo node, DateTimeOffset now)
    {
        if (stopsByNodeName.TryGetValue(node.Name, out var known) && known.Node.Incarnation == node.Incarnation)
            return;
        Forget(node.Name);
        namesOfStoppingProcesses[node.Incarnation] = node.Name;
        stopsByNodeName[node.Name] = new Stop(node, now + maxShutdownDuration);
        cachedStoppedNodes = null;
    }

    public void MarkStopped(Incarnation on, DateTimeOffset now)
    {
        if (!namesOfStoppingProcesses.Remove(on, out var name) || now >= stopsByNodeName[name].ShutdownEndsAt)
            return;
        stopsByNodeName[name] = stopsByNodeName[name] with { ShutdownEndsAt = now };
        cachedStoppedNodes = null;
    }

    /// <summary>Forgets the stop once a new process of the node is ready.</summary>
    public void MarkReady(NodeInfo node)
    {
        if (!stopsByNodeName.TryGetValue(node.Name, out var known) || known.Node.Incarnation == node.Incarnation)
            return;
        Forget(node.Name);
    }

    public void Forget(string name)
    {
        if (!stopsByNodeName.Remove(name, out var stop))
            return;
        namesOfStoppingProcesses.Remove(stop.Node.Incarnation);
        cachedStoppedNodes = null;
    }

    public IReadOnlyDictionary<string, StoppedNode> GetStoppedNodes(DateTimeOffset now)
    {
        if (stopsByNodeName.Count == 0)
            return ImmutableDictionary<string, StoppedNode>.Empty;
        if (cachedStoppedNodes is { } last && now >= last.From && now <= last.Through)
            return last.Nodes;
        foreach (var (name, stop) in stopsByNodeName)
            if (now - stop.ShutdownEndsAt > Retention)
                Forget(name);
        var through = stopsByNodeName
            .Values.Select(s => s.ShutdownEndsAt > now ? now : s.ShutdownEndsAt + Retention)
            .DefaultIfEmpty(now)
            .Min();
        var stopped = stopsByNodeName.Values.ToDictionary(
            s => s.Node.Name,
            s => new StoppedNode(s.Node, Instants.Earlier(now, s.ShutdownEndsAt))
        );
        cachedStoppedNodes = (stopped, now, through);
        return stopped;
    }

    private sealed record Stop(NodeInfo Node, DateTimeOffset ShutdownEndsAt);
}

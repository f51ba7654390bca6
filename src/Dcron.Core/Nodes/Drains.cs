namespace Dcron.Core.Nodes;

/// <summary>A node drain: the node accepts no new attempts and finishes its current ones.</summary>
/// <param name="Node">The node's name, so the drain survives a restart.</param>
/// <param name="By">The requester's self-reported name, or empty.</param>
public sealed record Drain(string Node, string Reason, string By, DateTimeOffset At)
{
    /// <summary>The reason of the pause that a drain puts on the node's own crontab lines.</summary>
    public const string LinePauseReason = "its node is drained";
}

/// <summary>All drained nodes at one moment.</summary>
/// <param name="Term">The term of the scheduler that published this list.</param>
public sealed record Drains(long Term, ImmutableArray<Drain> Nodes)
{
    public static readonly Drains None = new(0, []);

    /// <summary>Null if the node is not drained.</summary>
    public Drain? Find(string node) => Nodes.FirstOrDefault(d => d.Node == node);

    public Drains With(Drain drain) => this with { Nodes = [.. Nodes.Where(d => d.Node != drain.Node), drain] };

    public Drains Without(string node) => this with { Nodes = Nodes.RemoveAll(d => d.Node == node) };

    public ImmutableArray<NodeRecord> AddTo(ImmutableArray<NodeRecord> records)
    {
        var byNode = Nodes.ToDictionary(drain => drain.Node);
        return
        [
            .. records.Select(node =>
                byNode.TryGetValue(node.Name, out var drain) ? node with { Drain = drain } : node
            ),
        ];
    }
}

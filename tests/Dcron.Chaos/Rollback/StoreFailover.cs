namespace Dcron.Chaos.Rollback;

/// <summary>The state of all Dcron nodes during a store failover.</summary>
internal enum NodeState
{
    Running,
    Stopped,
    Killed,
}

/// <summary>One planned failover of the store.</summary>
/// <param name="Loss">The least time for which writes are lost, or zero if none are.</param>
internal sealed record StoreFailover(int Number, string Store, NodeState Nodes, TimeSpan Loss)
{
    // The stores take turns, and the odd length gives each of them every case. A short run covers the first cases.
    private static readonly (NodeState Nodes, int MaxLossSeconds)[] Cases =
    [
        (NodeState.Running, 0),
        (NodeState.Stopped, 10),
        (NodeState.Running, 1),
        (NodeState.Running, 10),
        (NodeState.Killed, 10),
        (NodeState.Stopped, 1),
        (NodeState.Killed, 0),
        (NodeState.Running, 3),
        (NodeState.Killed, 1),
    ];

    public bool LosesWrites => Loss > TimeSpan.Zero;

    public static IEnumerable<StoreFailover> Plan(RollbackOptions options)
    {
        var random = new Random(options.Seed);
        for (var i = 0; i < options.Failovers; i++)
        {
            var (nodes, maxLoss) = Cases[i % Cases.Length];
            var loss = TimeSpan.FromSeconds(maxLoss * random.Next(10, 101) / 100.0);
            yield return new StoreFailover(i + 1, options.Stores[i % options.Stores.Count], nodes, loss);
        }
    }

    public override string ToString() => $"failover {Number} ({Store}, nodes {Nodes.ToString().ToLowerInvariant()})";
}

namespace Dcron.Application.Options;

/// <summary>Information about the local node for the application services.</summary>
public sealed record ApplicationOptions(string NodeName, string DataDir, bool IsScheduler)
{
    /// <summary>Returns why the store still needs the named node, or null if the node can be revoked.</summary>
    public Func<string, CancellationToken, Task<string?>> FindRevocationBlockerAsync { get; init; } =
        (_, _) => Task.FromResult<string?>(null);

    public Func<LocalFacts> ReadLocalFacts { get; init; } = () => new(null, null, null, []);
}

/// <summary>What only this node's own files and store connection show.</summary>
/// <param name="StoreKind">Null on a node without the scheduler role.</param>
/// <param name="StoreTolerance">How many more members the managed etcd can lose.</param>
public sealed record LocalFacts(
    string? StoreKind,
    int? StoreTolerance,
    DateTimeOffset? LastSnapshotAt,
    IReadOnlyList<(string Name, DateTimeOffset At)> Expiries
);

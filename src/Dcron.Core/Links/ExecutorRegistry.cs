using Dcron.Core.Nodes;

namespace Dcron.Core.Links;

/// <summary>The linked executors that belong to the cluster. The scheduler keeps the registry in the journal, and each
/// scheduler node uses a copy to renew the leases of admitted executors. A downed executor stays listed as barred while
/// it may still start work.</summary>
public sealed class ExecutorRegistry
{
    /// <summary>The whole registry must fit into one message, and so must the list of nodes.</summary>
    public const int MaxBytes = 3_000_000;

    public static readonly ExecutorRegistry Empty = new(0, [], []);

    private readonly Dictionary<Incarnation, LinkedNode> nodes;
    private readonly Dictionary<Incarnation, string> barReasonsByProcess;

    private ExecutorRegistry(
        long version,
        Dictionary<Incarnation, LinkedNode> nodes,
        Dictionary<Incarnation, string> barred
    )
    {
        Version = version;
        this.nodes = nodes;
        barReasonsByProcess = barred;
    }

    public long Version { get; }

    /// <summary>All registered executors, including barred ones.</summary>
    public IReadOnlyDictionary<Incarnation, LinkedNode> Nodes => nodes;

    /// <summary>The barred executors, each with the reason why it was downed.</summary>
    public IReadOnlyDictionary<Incarnation, string> BarReasonsByProcess => barReasonsByProcess;

    public IReadOnlyDictionary<string, LinkedNode> AdmittedByName =>
        field ??= nodes.Values.Where(n => !barReasonsByProcess.ContainsKey(n.Process)).ToDictionary(n => n.Name);

    public int EstimatedBytes { get; private init; }

    /// <summary>The change that produced this version. Null for the empty registry.</summary>
    public RegistryChange? LastChange { get; private init; }

    /// <summary>The whole registry as a change from the empty one.</summary>
    public RegistryChange ToSnapshotChange()
    {
        var barred = barReasonsByProcess.Select(b => new BarredExecutor(b.Key, b.Value));
        return new(0, Version, [.. nodes.Values], [.. barred], []);
    }

    /// <summary>Applies a change. Returns this registry unchanged if the change is for another version.</summary>
    public ExecutorRegistry WithChange(RegistryChange change)
    {
        if (change.Version == Version || (change.Since != 0 && change.Since != Version))
            return this;
        var from = change.Since == 0 ? Empty : this;
        var next = from.nodes.ToDictionary();
        var nextBarred = from.barReasonsByProcess.ToDictionary();
        var bytes = from.EstimatedBytes + change.Added.Sum(n => n.EstimateSize());
        foreach (var node in change.Added)
            next[node.Process] = node;
        foreach (var bar in change.Barred)
            nextBarred[bar.Process] = bar.Why;
        foreach (var process in change.Gone)
        {
            if (next.Remove(process, out var gone))
                bytes -= gone.EstimateSize();
            nextBarred.Remove(process);
        }

        return new ExecutorRegistry(change.Version, next, nextBarred) { EstimatedBytes = bytes, LastChange = change };
    }
}

/// <summary>An entry in the registry's journal.</summary>
/// <param name="Since">The version that the change applies to, or 0 if it contains the whole registry.</param>
/// <param name="Gone">The executors to remove, which can no longer start work.</param>
public sealed record RegistryChange(
    long Since,
    long Version,
    ImmutableArray<LinkedNode> Added,
    ImmutableArray<BarredExecutor> Barred,
    ImmutableArray<Incarnation> Gone
);

/// <param name="Why">A clause, such as "it has crashed".</param>
public sealed record BarredExecutor(Incarnation Process, string Why);

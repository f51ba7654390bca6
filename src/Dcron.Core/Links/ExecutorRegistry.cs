using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Links;

/// <summary>
/// The linked executors that belong to the cluster. The scheduler keeps it in the journal; each scheduler node has a copy, and confirms the
/// warrants of those that it admits. One that is taken out stays on it, barred, for as long as it may still start work.
/// </summary>
public sealed class ExecutorRegistry
{
    /// <summary>The whole roll travels in one message, and so does the list of nodes.</summary>
    public const int MaxBytes = 3_000_000;

    public static readonly ExecutorRegistry Empty = new(0, [], []);

    private readonly Dictionary<Incarnation, LinkedNode> nodes;
    private readonly Dictionary<Incarnation, string> barred;

    private ExecutorRegistry(long version, Dictionary<Incarnation, LinkedNode> nodes, Dictionary<Incarnation, string> barred) =>
        (Version, this.nodes, this.barred) = (version, nodes, barred);

    public long Version { get; }

    /// <summary>The barred ones too.</summary>
    public IReadOnlyDictionary<Incarnation, LinkedNode> Nodes => nodes;

    /// <summary>Why each was taken out.</summary>
    public IReadOnlyDictionary<Incarnation, string> Barred => barred;

    /// <summary>Those that are not barred, by name.</summary>
    public IReadOnlyDictionary<string, LinkedNode> Admitted => field ??= nodes.Values.Where(n => !barred.ContainsKey(n.Process)).ToDictionary(n => n.Name);

    public int Bytes { get; private init; }

    /// <summary>What makes this roll of the empty one.</summary>
    public RegistryChange Whole() => new(0, Version, [.. nodes.Values], [.. barred.Select(b => new Bar(b.Key, b.Value))], []);

    /// <summary>The next roll; this one where the change is for another.</summary>
    public ExecutorRegistry With(RegistryChange change)
    {
        if (change.Version == Version || (change.Since != 0 && change.Since != Version)) return this;
        var from = change.Since == 0 ? Empty : this;
        var (next, nextBarred) = (from.nodes.ToDictionary(), from.barred.ToDictionary());
        var bytes = from.Bytes + change.Added.Sum(n => n.Bytes());
        foreach (var node in change.Added) next[node.Process] = node;
        foreach (var bar in change.Barred) nextBarred[bar.Process] = bar.Why;
        foreach (var process in change.Gone)
        {
            if (next.Remove(process, out var gone)) bytes -= gone.Bytes();
            nextBarred.Remove(process);
        }

        return new ExecutorRegistry(change.Version, next, nextBarred) { Bytes = bytes };
    }
}

/// <summary>An entry of the roll's journal.</summary>
/// <param name="Since">The version that it changes; 0: it is the whole roll.</param>
/// <param name="Gone">These can start nothing any more.</param>
public sealed record RegistryChange(long Since, long Version, ImmutableArray<LinkedNode> Added, ImmutableArray<Bar> Barred, ImmutableArray<Incarnation> Gone);

/// <param name="Why">A clause, such as "it has crashed".</param>
public sealed record Bar(Incarnation Process, string Why);

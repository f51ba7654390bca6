namespace Dcron.Core.Nodes;

/// <summary>Selects the nodes of a job: the required tags, and how many of the matching nodes to use.</summary>
/// <param name="Tags">All must be present on a node with exactly this value.</param>
/// <param name="Nodes">How many of the matching nodes to use, or null for all.</param>
[JobPart]
public sealed record Target(
    [property: JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true, AffectsWhatRuns = false)]
        ImmutableSortedDictionary<string, string> Tags,
    [property: JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true, AffectsWhatRuns = false)] int? Nodes
)
{
    /// <summary>How to choose when more nodes match than are needed.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm)]
    public PlacementPolicy Place { get; init; } = PlacementPolicy.Random;

    /// <summary>How long past its due time an execution waits for a matching node before it is skipped. Null uses the
    /// cluster's setting.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public TimeSpan? Wait { get; init; }

    /// <summary>For a job on all nodes: whether overlap, misfires and the failure limit apply to each node
    /// separately.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, AffectsWhatRuns = false, MinStorageFormat = 5)]
    public bool Independent { get; init; }

    /// <summary>For a watched crontab job, the names of the nodes that have its line. Null allows any node.</summary>
    public IReadOnlyList<string>? AllowedNodes { get; internal init; }

    public static readonly Target AnyOneNode = new(ImmutableSortedDictionary<string, string>.Empty, 1);

    // Written without reflection, because the CLI compares targets whenever it writes a document, and reading
    // attributes is slow.
    public bool Equals(Target? other) =>
        other is not null
        && Nodes == other.Nodes
        && Place == other.Place
        && Wait == other.Wait
        && Independent == other.Independent
        && Tags.SequenceEqual(other.Tags);

    public override int GetHashCode() => HashCode.Combine(Nodes, Tags.Count);
}

/// <summary>How a node is chosen among those that match. The numbers are a wire contract: append only.</summary>
public enum PlacementPolicy
{
    /// <summary>Chooses by a hash of the execution ID, which needs no state and spreads many executions
    /// evenly.</summary>
    Random = 0,

    /// <summary>The node that follows the job's previous node in name order.</summary>
    RoundRobin = 1,

    /// <summary>The less busy of two nodes drawn by hash, so that executions planned together do not all go to one idle
    /// node.</summary>
    LeastRunning = 2,
}

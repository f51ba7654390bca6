namespace Dcron.Core.Nodes;

/// <summary>
/// The history of executor availability in one partition, used to explain later which nodes were candidates. All jobs
/// share it: candidates are derived from it and the job's target, so nothing is stored per execution.
/// </summary>
/// <param name="Changes">Oldest first.</param>
/// <param name="KnownSince">The history before this instant has been discarded.</param>
public sealed record Roster(ImmutableArray<RosterChange> Changes, DateTimeOffset KnownSince)
{
    /// <summary>Above this many changes, the older half is compacted to each node's latest state.</summary>
    public const int MaxChanges = 1000;

    public static readonly Roster None = new([], DateTimeOffset.MinValue);

    public Roster Add(IEnumerable<RosterChange> changes)
    {
        var added = Changes.AddRange(changes);
        // With thousands of nodes, even the compacted state exceeds MaxChanges. Raise the threshold in that case, so
        // that the roster is not compacted again on every change.
        if (added.Length <= Math.Max(MaxChanges, CountChangesThrough(KnownSince) * 3 / 2))
            return this with { Changes = added };
        var kept = added.Length - MaxChanges / 2;
        var before = GetLatestStates(added.Take(kept))
            .Values.Where(c => c.Standing != NodeStanding.Gone)
            .OrderBy(c => c.At)
            .ThenBy(c => c.Node, StringComparer.Ordinal);
        return new Roster([.. before, .. added.Skip(kept)], added[kept - 1].At);
    }

    /// <summary>Each executor's state at an instant, by name. Null if the history does not cover the instant.</summary>
    public IReadOnlyDictionary<string, RosterChange>? GetStatesAt(DateTimeOffset instant) =>
        instant < KnownSince || CountChangesThrough(instant) == 0
            ? null
            : new SortedDictionary<string, RosterChange>(
                GetLatestStates(Changes.Take(CountChangesThrough(instant))),
                StringComparer.Ordinal
            );

    /// <summary>The number of changes up to and including the instant. Instants with equal counts have the same result
    /// in <see cref="GetStatesAt"/>.</summary>
    public int CountChangesThrough(DateTimeOffset instant)
    {
        var low = 0;
        var high = Changes.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (Changes[middle].At <= instant)
                low = middle + 1;
            else
                high = middle;
        }

        return low;
    }

    private static Dictionary<string, RosterChange> GetLatestStates(IEnumerable<RosterChange> changes)
    {
        var standing = new Dictionary<string, RosterChange>();
        foreach (var change in changes)
        {
            if (change.Standing != NodeStanding.Unheard || change.Node.Length > 0)
                standing[change.Node] = change;
            // After a failover, no executor has reported to the new scheduler yet.
            else
                foreach (var known in standing.Values.Where(c => c.Standing != NodeStanding.Gone).ToList())
                    standing[known.Node] = known with { At = change.At, Standing = NodeStanding.Unheard };
        }

        return standing;
    }
}

/// <summary>An executor's state from this time on.</summary>
/// <param name="Node">The node's name. An empty name with <see cref="NodeStanding.Unheard"/> applies to every
/// node.</param>
public sealed record RosterChange(
    DateTimeOffset At,
    string Node,
    NodeStanding Standing,
    ImmutableSortedDictionary<string, string> Tags
)
{
    /// <summary>The entry that marks a scheduler failover.</summary>
    public static RosterChange ForFailover(DateTimeOffset at) =>
        new(at, "", NodeStanding.Unheard, ImmutableSortedDictionary<string, string>.Empty);
}

/// <summary>Whether work can be planned on an executor. The numbers are a wire contract: append only.</summary>
public enum NodeStanding
{
    Able = 1,
    Draining = 2,
    Unreachable = 3,
    Gone = 4,

    /// <summary>The active scheduler had not yet received the executor's report of its attempts.</summary>
    Unheard = 5,
}

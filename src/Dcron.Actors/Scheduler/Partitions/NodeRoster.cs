namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Records which executors were available to a partition, for later queries. A change does not trigger a
/// journal write, but is saved with the next events, since earlier decisions did not depend on it. A successor observes
/// any lost change again.</summary>
internal sealed class NodeRoster
{
    private readonly Dictionary<string, RosterChange> lastChangeByNode = new();
    private readonly List<RosterChange> unsavedChanges = [];

    /// <summary>The changes that are persisted or being persisted.</summary>
    public Roster SavedRoster { get; private set; } = Roster.None;

    /// <summary>All changes, including unsaved ones.</summary>
    public Roster Current => unsavedChanges.Count == 0 ? SavedRoster : SavedRoster.Add(unsavedChanges);

    /// <summary>Restores from a snapshot.</summary>
    public void Recover(Roster roster) => SavedRoster = roster;

    /// <summary>Replays a journal entry.</summary>
    public void Recover(ImmutableArray<RosterChange> changes)
    {
        if (!changes.IsEmpty)
            SavedRoster = SavedRoster.Add(changes);
    }

    /// <summary>Records a new term, after which the availability of every node is unknown.</summary>
    public void BeginTerm(DateTimeOffset at)
    {
        if (!SavedRoster.Changes.IsEmpty)
            unsavedChanges.Add(RosterChange.ForFailover(at));
    }

    public void RecordChange(RosterChange change)
    {
        if (
            lastChangeByNode.TryGetValue(change.Node, out var known)
            && known.Standing == change.Standing
            && known.Tags.SequenceEqual(change.Tags)
        )
            return;
        lastChangeByNode[change.Node] = change;
        unsavedChanges.Add(change);
    }

    /// <summary>Returns the changes for the next journal entry.</summary>
    public ImmutableArray<RosterChange> TakeUnsavedChanges()
    {
        if (unsavedChanges.Count == 0)
            return [];
        ImmutableArray<RosterChange> taken = [.. unsavedChanges];
        unsavedChanges.Clear();
        var knownSince = SavedRoster.KnownSince;
        SavedRoster = SavedRoster.Add(taken);

        // Forget departed nodes when the roster is compacted, because a replaced machine never returns.
        if (SavedRoster.KnownSince != knownSince)
            foreach (var gone in lastChangeByNode.Values.Where(change => change.Standing == NodeStanding.Gone))
                lastChangeByNode.Remove(gone.Node);
        return taken;
    }
}

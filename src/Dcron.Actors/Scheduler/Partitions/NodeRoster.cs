namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// Records which executors were available to a partition, for later queries. A change does not trigger a journal write,
/// but is saved with the next events, since earlier decisions did not depend on it. A successor observes any lost
/// change again.
/// </summary>
internal sealed class NodeRoster
{
    private readonly Dictionary<string, RosterChange> last = new(StringComparer.Ordinal);
    private readonly List<RosterChange> unsaved = [];

    /// <summary>The changes that are persisted or being persisted.</summary>
    public Roster Saved { get; private set; } = Roster.None;

    /// <summary>All changes, including unsaved ones.</summary>
    public Roster Current => unsaved.Count == 0 ? Saved : Saved.Add(unsaved);

    /// <summary>Restores from a snapshot.</summary>
    public void Recover(Roster roster) => Saved = roster;

    /// <summary>Replays a journal entry.</summary>
    public void Recover(ImmutableArray<RosterChange> changes)
    {
        if (!changes.IsEmpty)
            Saved = Saved.Add(changes);
    }

    /// <summary>Records a new term, after which the availability of every node is unknown.</summary>
    public void BeginTerm(DateTimeOffset at)
    {
        if (!Saved.Changes.IsEmpty)
            unsaved.Add(RosterChange.ForFailover(at));
    }

    public void Record(RosterChange change)
    {
        if (
            last.TryGetValue(change.Node, out var known)
            && known.Standing == change.Standing
            && known.Tags.SequenceEqual(change.Tags)
        )
            return;
        last[change.Node] = change;
        unsaved.Add(change);
    }

    /// <summary>Returns the changes for the next journal entry.</summary>
    public ImmutableArray<RosterChange> TakeUnsaved()
    {
        if (unsaved.Count == 0)
            return [];
        ImmutableArray<RosterChange> taken = [.. unsaved];
        unsaved.Clear();
        Saved = Saved.Add(taken);
        return taken;
    }
}
